/**
 * Makes untrusted text safe to print. A name may contain any character, including control sequences that a
 * terminal would execute.
 */

/**
 * Control characters, format characters (bidirectional overrides, zero-width and tags), line separators, and
 * lone surrogates. The two joiners are exempt: emoji and several scripts need them, and they do not move the
 * cursor or reorder text.
 */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu
const JOINERS = new Set(['\u200c', '\u200d'])
const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** Replaces each unsafe character in `text` with an escape, such as `\u{202e}`. */
export function escapeForTerminal(text: string): string {
  return text.replace(UNSAFE, char => {
    if (JOINERS.has(char)) return char
    return SHORT_ESCAPES[char] ?? `\\u{${(char.codePointAt(0) as number).toString(16)}}`
  })
}

/**
 * Serialises a value as one line of terminal-safe JSON, escaping the unsafe characters that `JSON.stringify`
 * leaves unchanged.
 */
export function jsonLine(value: unknown): string {
  const text = JSON.stringify(value)
  return `${text.replace(UNSAFE, char =>
    Array.from(
      { length: char.length },
      (_, i) => `\\u${char.charCodeAt(i).toString(16).padStart(4, '0')}`
    ).join('')
  )}\n`
}

/** Matches a clause that starts with a command of this program, however it is invoked. */
const COMMAND = /^(?:run |ejecuta )?(?:npx |node |& )?(?:\S*|['"].*)p2pnode\S* [a-z-]/

const WIDE =
  /^(?![\uff61-\uffdc])[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Bopomofo}\p{Script=Yi}\u3000-\u303f\uff01-\uff60\uffe0-\uffe6\p{Emoji_Presentation}]|\p{Emoji}\ufe0f/u
const ZERO_WIDTH = /[\p{M}\u200c\u200d]/u
/** Created lazily, because creating it takes longer than the actual work of a short command. */
let segmenter: Intl.Segmenter | undefined

function graphemes(text: string): Iterable<Intl.SegmentData> {
  segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' })
  return segmenter.segment(text)
}

/**
 * Returns the display width of `text` in columns. Approximates Unicode TR 11: East Asian scripts and emoji
 * take two.
 */
export function displayWidth(text: string): number {
  if (/^[\x20-\x7e]*$/.test(text)) return text.length
  let columns = 0
  for (const { segment } of graphemes(text)) columns += columnsOf(segment)
  return columns
}

/** Truncates `text` to fit `columns`, ending with an ellipsis if anything was removed. */
export function shorten(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text
  let used = 0
  let kept = ''
  for (const { segment } of graphemes(text)) {
    used += columnsOf(segment)
    if (used > columns - 1) break
    kept += segment
  }
  return `${kept}…`
}

/** Like `shorten`, but also keeps the end, which is the most informative part of a path. */
export function shortenMiddle(text: string, columns: number, startColumns = Math.ceil(columns / 3)): string {
  if (displayWidth(text) <= columns) return text
  const begin = shorten(text, startColumns)
  let end = ''
  for (const { segment } of [...graphemes(text)].reverse()) {
    if (displayWidth(begin) + displayWidth(segment + end) > columns) break
    end = segment + end
  }
  return begin + end
}

/**
 * Joins `parts`, which include their separators, into lines that fit `columns`. A part is split only if it
 * fits no line.
 */
export function wrap(parts: readonly string[], columns: number): string[] {
  const fits = (text: string): boolean => displayWidth(text.trimEnd()) <= columns
  const pieces = parts.flatMap(part =>
    fits(part) ? part : Array.from(graphemes(part), ({ segment }) => segment)
  )

  const lines: string[] = []
  for (const piece of pieces) {
    const last = lines.at(-1)
    if (last !== undefined && fits(last + piece)) lines[lines.length - 1] = last + piece
    else lines.push(piece)
  }

  return lines.map(line => line.trimEnd())
}

/**
 * Wraps a sentence between words. A path that stands alone, or a command, is never split, so that it can be
 * copied.
 */
export function wrapProse(text: string, columns: number): string[] {
  if (displayWidth(text) <= columns || /^(\/|[a-z]:\\)/i.test(text)) return [text]

  const clauses = text.split(/(?<=[;:] |, (?=or |o ))/)
  const pieces = clauses.flatMap(clause => (COMMAND.test(clause) ? clause : clause.split(/(?<= )/)))

  const lines: string[] = []
  for (const piece of pieces) {
    const last = lines.at(-1)
    if (last !== undefined && displayWidth((last + piece).trimEnd()) <= columns)
      lines[lines.length - 1] = last + piece
    else lines.push(piece)
  }
  return lines.map(line => line.trimEnd())
}

function columnsOf(grapheme: string): number {
  if (WIDE.test(grapheme)) return 2
  return ZERO_WIDTH.test(grapheme[0] as string) ? 0 : 1
}
