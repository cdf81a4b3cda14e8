/**
 * Turns the characters that a PDF draws into the text that a reader sees. Pure.
 */

/** TeX's default encoding draws an accent as a separate character before its letter. */
const LOOSE_ACCENTS: Readonly<Record<string, string>> = {
  '´': '\u0301',
  '`': '\u0300',
  '¨': '\u0308',
  '˜': '\u0303',
  '¸': '\u0327',
  ˆ: '\u0302'
}
const LOOSE_ACCENT = /[´¨ˆ][aeiouı]|`(?<=[a-z]`)[aeiou]|˜(?<=[a-z]˜)[nao]|¸c/gi
/**
 * TeX's bitmap fonts have no Unicode table, so their ligatures arrive as the control characters from U+001B.
 */
const LIGATURES = ['ff', 'fi', 'fl', 'ffi', 'ffl']
// biome-ignore lint/suspicious/noControlCharactersInRegex: see `LIGATURES`.
const LIGATURE = /[\x1b-\x1f](?:(?=[a-z])|(?<=[a-z].))/g

export function repairPdfText(text: string): string {
  return text
    .replace(LIGATURE, char => LIGATURES[char.charCodeAt(0) - 0x1b] as string)
    .replace(LOOSE_ACCENT, pair => pair.slice(1).replace('ı', 'i') + LOOSE_ACCENTS[pair.charAt(0)])
}
