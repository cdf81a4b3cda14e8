/**
 * Splits names into pieces (runs of letters or digits) for loose matching: `Lab03`, `lab 3` and `LAB_3` have
 * the same pieces. Only the required words of a query use them, so phrases, exclusions and the keys of the
 * word index are unaffected.
 */
import { ONLY_ASCII } from './wire-words.ts'
import { normaliseCharacters, queryWordsOf } from './words.ts'

/** A word with more pieces than this is probably a hash, and is not split. */
const MAX_PIECES = 8
const PIECE = /\d+|\D+/g
const LEADING_ZEROS = /^0+(?=\d)/
const DIGIT = /\d/
const EXTENSION = /(?<=[^/])\.((?=\d*[a-z])[a-z\d]{1,16})$/i
/** `&`, `+`, and the `n` of `Guns N' Roses`. */
const AND = /&| \+ |[ _]'?n'?[ _]|'n'/gi
const MAY_HAVE_PIECES = /[\d&+']|[ _]n[ _]|[^ -~]/i
const CASE_BORDER = /(?<=\p{Ll})(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})/gu
const APOSTROPHE = /(?<=\p{L})'(?=\p{L})/gu
const ASCII_APOSTROPHE = /(?<=[a-z])'(?=[a-z])/gi
const ASCII_PIECE = /\d+|[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g

/** Splits a word into its runs of letters and its numbers, without leading zeros. */
export function splitIntoTokens(word: string): string[] {
  const pieces = DIGIT.test(word) ? (word.match(PIECE) as string[]) : undefined
  return pieces === undefined || pieces.length > MAX_PIECES
    ? [word]
    : pieces.map(piece => piece.replace(LEADING_ZEROS, ''))
}

/** Splits a file name into stem and extension. The extension is empty if there is none. */
export function splitExtension(name: string): [stem: string, extension: string] {
  const found = EXTENSION.exec(name)
  return found === null ? [name, ''] : [name.slice(0, found.index), found[1] as string]
}

/**
 * Returns the runs of letters and digits in a path or tag, in order, for loose matching. May be empty if they
 * would equal its plain words.
 *
 * @param extension - a word that is never split: `3` must not match every MP3
 */
export function fuzzyTokensOf(text: string, extension = ''): string[] {
  if (!MAY_HAVE_PIECES.test(text)) return []
  const lowerExtension = extension.toLowerCase()
  const split = (spaced: string): string[] =>
    queryWordsOf(spaced).flatMap(word => (word === lowerExtension ? word : splitIntoTokens(word)))
  const plain = normaliseCharacters(text).replace(AND, ' and ')
  const caseSplit = DIGIT.test(plain) ? plain.replace(CASE_BORDER, ' ') : plain
  return caseSplit === plain ? split(plain) : [...split(plain), '', ...split(caseSplit)]
}

export function fuzzyPathTokens(path: string): string[] {
  return fuzzyTokensOf(...splitExtension(path))
}

/**
 * Returns the tokens by which names and queries are compared. `and` is omitted, because either may write it
 * as a word or a symbol.
 */
export function comparisonTokens(name: string): string[] {
  const plain = normaliseCharacters(name).replace(AND, ' ')
  // Most names are ASCII, which a single regular expression splits several times faster.
  const pieces = ONLY_ASCII.test(plain)
    ? (plain.replace(ASCII_APOSTROPHE, '').match(ASCII_PIECE) ?? [])
    : queryWordsOf(plain.replace(APOSTROPHE, '').replace(CASE_BORDER, ' ')).flatMap(
        word => word.match(PIECE) ?? []
      )
  return pieces
    .map(piece => (isNumber(piece) ? piece.replace(LEADING_ZEROS, '') : piece.toLowerCase()))
    .filter(piece => piece !== 'and')
}

/** Returns a key that is equal for names that differ only in case, spaces, punctuation and leading zeros. */
export function comparisonKey(pieces: readonly string[]): string {
  return pieces.reduce(appendToken, '')
}

/** Appends a token to a comparison key, with a dot between adjacent numbers so that they do not merge. */
export function appendToken(key: string, piece: string): string {
  return isNumber(piece) && isNumber(key.slice(-1)) ? `${key}.${piece}` : key + piece
}

/**
 * Strips a leading track number: `03 Love Song` and `1-03 Love Song` become `love song`. Undefined if there
 * is none.
 */
export function withoutTrackNumber(pieces: readonly string[]): string[] | undefined {
  const start = pieces.findIndex((piece, i) => i === 2 || piece.length > 3 || !isNumber(piece))
  return start > 0 ? pieces.slice(start) : undefined
}

function isNumber(piece: string): boolean {
  const code = piece.charCodeAt(0)
  return code >= 48 && code <= 57
}
