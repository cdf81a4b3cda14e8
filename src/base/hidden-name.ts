/**
 * Which file names count as hidden.
 */

/**
 * A leading dot hides a name, except in a title that begins with an ellipsis, such as `...And Quiet For All`.
 */
export function isHiddenName(name: string): boolean {
  return name.startsWith('.') && !/^\.{3}[\p{L} ]/u.test(name)
}
