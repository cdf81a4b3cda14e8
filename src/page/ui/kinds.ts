/**
 * Classifies files into the kinds that users distinguish. Pure.
 */
export type FileKind = 'folder' | 'picture' | 'video' | 'sound' | 'text' | 'other'

/** The MIME types of text, including those outside `text/*`. */
const TEXT_TYPES = [
  'text',
  ...['json', 'xml', 'x-sh', 'toml', 'sql', 'x-subrip', 'x-tex', 'x-ipynb+json'].map(
    type => `application/${type}`
  )
]
/** Text, PDFs and office files. The list must leave room for the user's words in a query. */
export const DOCUMENT_TYPES = [
  ...TEXT_TYPES,
  ...['pdf', 'rtf', 'epub+zip', 'msword', 'vnd.ms-excel', 'vnd.ms-powerpoint'].map(
    type => `application/${type}`
  ),
  ...['text', 'spreadsheet', 'presentation'].map(type => `application/vnd.oasis.opendocument.${type}`),
  ...['wordprocessingml.document', 'spreadsheetml.sheet', 'presentationml.presentation'].map(
    type => `application/vnd.openxmlformats-officedocument.${type}`
  )
]
/** Image types that a browser displays without running scripts. Only some browsers support HEIC. */
const PICTURES = /^image\/(jpeg|png|gif|webp|avif|hei[cf]|bmp|x-icon|vnd\.microsoft\.icon)$/

export function kindOf(mime: string): FileKind {
  if (mime === 'inode/directory') return 'folder'
  if (mime.startsWith('image/')) return 'picture'
  if (mime.startsWith('video/')) return 'video'
  if (mime.startsWith('audio/')) return 'sound'
  return isAmong(DOCUMENT_TYPES, mime) ? 'text' : 'other'
}

function isAmong(types: readonly string[], mime: string): boolean {
  return types.some(type => `${mime}/`.startsWith(`${type}/`))
}

/**
 * Returns how a browser may show a file. Types that can contain scripts are never rendered; at most their
 * source text is shown.
 */
export function previewKindOf(mime: string): 'picture' | 'player' | 'text' | undefined {
  if (PICTURES.test(mime)) return 'picture'
  const kind = kindOf(mime)
  if (kind === 'video' || kind === 'sound') return 'player'
  return isAmong(TEXT_TYPES, mime) ? 'text' : undefined
}

/**
 * Returns a file's extension in upper case for its badge, or an empty string if it has none of up to four
 * characters.
 */
export function extensionLabelOf(name: string): string {
  return (/\.([a-z\d]{1,4})$/i.exec(name)?.[1] ?? '').toUpperCase()
}

/**
 * Splits a name or a passage into parts, and marks the parts that match the search words.
 *
 * @param isProse - whether to mark only whole words, in scripts that have letter case, and also their plural
 *   or singular
 */
export function splitByMatches(
  name: string,
  text: string,
  isProse = false
): { part: string; isMatch: boolean }[] {
  const words = text
    .replace(/(^|\s)text:/gi, '$1')
    .split(/\s+/)
    .filter(word => !/^-|:/.test(word))
    .flatMap(word => {
      const literal = word.replace(/["*]/g, '').replace(/[.+?^${}()|[\]\\]/g, '\\$&')
      if (literal === '') return []
      if (!isProse) return literal

      const forms = `(?:${literal}(?:e?s)?|${literal.replace(/(?<=...)s$/, '').replace(/(?<=...)e$/, 'e?')})`
      const pattern = `(?<!\\p{LC})${word.endsWith('*') ? `${literal}\\p{LC}*` : `${forms}(?!\\p{LC})`}`
      return pattern.replace(/\d/g, digit => `[${digit}${'⁰¹²³⁴⁵⁶⁷⁸⁹'[+digit]}${'₀₁₂₃₄₅₆₇₈₉'[+digit]}]`)
    })
  if (words.length === 0) return [{ part: name, isMatch: false }]

  return name
    .split(new RegExp(`(${words.join('|')})`, 'iu'))
    .map((part, i) => ({ part, isMatch: i % 2 === 1 }))
    .filter(({ part }) => part !== '')
}
