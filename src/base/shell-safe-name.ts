/**
 * Sanitises names in suggested commands. A peer may have chosen the name, and the user may paste the command
 * into any shell.
 */

/** Characters that sh, cmd or PowerShell interprets inside double quotes. */
const SPECIAL = /["“”„$`!%\p{Cc}]|\\$/u

/** `text` if it is safe inside double quotes, and otherwise `placeholder`. */
export function shellSafeName(text: string, placeholder: 'NAME' | 'PATH'): string {
  return SPECIAL.test(text) ? placeholder : text
}
