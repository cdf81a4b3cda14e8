/**
 * Makes untrusted text safe to print. A name may contain any character, including control sequences that a
 * terminal would execute.
 */
import { createRequire } from 'node:module'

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

/** Latin letters and common punctuation, which take one column each. */
const NARROW = /^[\x20-\x7e\xa0-\xac\xae-\u024f\u2010-\u2027]*$/
/** Loaded lazily, because it takes about 30 ms. */
let stringWidth: typeof import('string-width') | undefined
/** Created lazily, because creating it takes longer than the actual work of a short command. */
let segmenter: Intl.Segmenter | undefined

function graphemes(text: string): Iterable<Intl.SegmentData> {
  segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' })
  return segmenter.segment(text)
}

/** Returns the display width of `text` in columns. */
export function displayWidth(text: string): number {
  if (NARROW.test(text)) return text.length
  stringWidth ??= createRequire(import.meta.url)('string-width') as typeof import('string-width')
  return stringWidth.default(text)
}

/** Truncates `text` to fit `columns`, ending with an ellipsis if anything was removed. */
export function shorten(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text
  let used = 0
  let kept = ''
  for (const { segment } of graphemes(text)) {
    used += displayWidth(segment)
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
  const pieces = parts.flatMap(part =>
    fits(part, columns) ? part : Array.from(graphemes(part), ({ segment }) => segment)
  )
  return fillLines(pieces, columns)
}

/**
 * Wraps a sentence between words. A path that stands alone, or a command, is never split, so that it can be
 * copied.
 */
export function wrapProse(text: string, columns: number): string[] {
  if (displayWidth(text) <= columns || /^(\/|[a-z]:\\)/i.test(text)) return [text]

  const clauses = text.split(/(?<=[;:] |, (?=or |o ))/)
  const pieces = clauses.flatMap(clause => (COMMAND.test(clause) ? clause : clause.split(/(?<= )/)))
  return fillLines(pieces, columns)
}

function fillLines(pieces: readonly string[], columns: number): string[] {
  const lines: string[] = []
  for (const piece of pieces) {
    const last = lines.at(-1)
    if (last !== undefined && fits(last + piece, columns)) lines[lines.length - 1] = last + piece
    else lines.push(piece)
  }
  return lines.map(line => line.trimEnd())
}

function fits(text: string, columns: number): boolean {
  return displayWidth(text.trimEnd()) <= columns
}
