/**
 * Turns the accents and special letters of TeX and BibTeX sources into the letters that they print.
 */

const LETTERS = new Map(
  'ss:ß ae:æ AE:Æ oe:œ OE:Œ aa:å AA:Å o:ø O:Ø l:ł L:Ł i:i j:j dh:ð DH:Ð dj:đ DJ:Đ th:þ TH:Þ ng:ŋ NG:Ŋ'
    .split(' ')
    .map(pair => pair.split(':') as [string, string])
)
/** Each command, followed by its combining character. */
const ACCENTS =
  '`\u0300\'\u0301^\u0302~\u0303=\u0304u\u0306.\u0307"\u0308r\u030aH\u030bv\u030cd\u0323c\u0327k\u0328b\u0331'

/** Each pattern also matches a line break, `\\`, so that its second half starts no command. */
const LETTER = /\\\\|\\([a-zA-Z]{1,2})(?![a-zA-Z])(?:\{\}|[ \t]*)/g
const ACCENT = /\\\\|\\([`'^~=."]|[urHvdckb](?![a-zA-Z]))[ \t]*(\{\{\p{L}\p{M}*\}\}|\{\p{L}\p{M}*\}|\p{L})/gu
/** Hyphenation points and italic corrections. */
const INVISIBLE = /\\\\|\\[-/]/g
/** Braces around letters, unless they hold the argument of a command. */
const PROTECTED = /\{(?<!\\[a-zA-Z]+\*?\{|[_^]\{)([\p{L}\p{M}]*)\}/gu

export function texText(source: string): string {
  const withAccents = (text: string): string =>
    text.replace(ACCENT, (match, accent: string | undefined, letter: string) =>
      accent === undefined ? match : `{${letter.replace(/[{}]/g, '')}${ACCENTS[ACCENTS.indexOf(accent) + 1]}}`
    )

  const letters = source
    .replace(INVISIBLE, match => (match === '\\\\' ? match : ''))
    .replace(LETTER, (match, name: string) => (LETTERS.has(name) ? `{${LETTERS.get(name)}}` : match))

  // A letter may have two accents, and be inside two groups.
  return withAccents(withAccents(letters)).replace(PROTECTED, '$1').replace(PROTECTED, '$1')
}
