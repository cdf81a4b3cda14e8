/**
 * Name terms: extra index terms that let a store find the best matches of a query without reading the rest.
 * Each is the hash of a complete name, or of two adjacent tokens of it. A collision only adds a candidate.
 */
import { artistsOf, type Tags } from '../wire/tags.ts'
import { comparisonKey, comparisonTokens, splitExtension, withoutTrackNumber } from './name-pieces.ts'
import type { ParsedQuery } from './query-text.ts'

/**
 * The part of a path that a name term covers: the file name, the name without its track number, the parent
 * folder, or a higher folder. They are separate so that the many matches in a large folder cannot crowd out a
 * match on a file name.
 */
type Level = 'file' | 'title' | 'parent' | 'above'

const MAX_CACHED_FOLDERS = 4_096
/** Only this many leading tokens of a query are used to look up partial names. */
const MAX_PARTIAL_PIECES = 8
/** Maximum tokens of a name that are indexed in two-token terms. A name that is a hash has dozens. */
const MAX_PAIRED_PIECES = 16

const folderTermCache = new Map<string, string>()

/** Returns the name terms to index for a file's path and tags, separated by spaces. */
export function nameTermsOf(path: string, tags: Tags = {}): string {
  const slash = path.lastIndexOf('/')
  const stem = comparisonTokens(splitExtension(path.slice(slash + 1))[0])
  const title = withoutTrackNumber(stem)
  const marks = [termsForFolder(path.slice(0, Math.max(0, slash))), ...termsForName('file', stem)]
  if (title !== undefined) marks.push(fullNameTerm('title', title))
  marks.push(pairTerm('file', '', (title ?? stem)[0] ?? ''))
  if (tags.title) marks.push(...termsForName('file', comparisonTokens(tags.title)))
  if (tags.album) marks.push(...termsForName('parent', comparisonTokens(tags.album)))
  for (const artist of artistsOf(tags)) marks.push(...termsForName('above', comparisonTokens(artist)))
  return marks.join(' ')
}

/**
 * Returns sets of name terms to search with, as values for `ParsedQuery.marks`, ordered from the best matches
 * to weaker ones.
 */
export function nameTermsByRelevance(query: ParsedQuery): string[][][] {
  const pieces = plainPieces(query)
  const levels = ['file', 'parent', 'above'] as const
  const inOrder = (level: Level): string[][] => pairsOf(level, pieces).map(mark => [mark])
  const leading = pieces.slice(0, MAX_PARTIAL_PIECES)
  const parts = leading.flatMap((_, from) =>
    leading.slice(from).map((_, i) => leading.slice(from, from + i + 1))
  )
  // The last word may be an extension.
  const stem = pieces.slice(0, -comparisonTokens(query.words.at(-1) ?? '').length)
  const exact = [...levels, 'title' as const].map(level => [[fullNameTerm(level, pieces)]])
  if (stem.length === 0 && pieces.length === 1)
    return [...exact, [[pairTerm('file', '', pieces[0] as string)]]]
  return [
    [[fullNameTerm('file', stem)]],
    ...exact,
    ...levels.map(inOrder),
    [parts.flatMap(part => [fullNameTerm('file', part), fullNameTerm('title', part)])]
  ].filter(marks => marks.length > 0)
}

/** Returns the index terms that find names equal to the query, ignoring spaces. */
export function exactNameTerms(query: ParsedQuery): string[][] {
  return [
    (['file', 'title', 'parent', 'above'] as const).map(level => fullNameTerm(level, plainPieces(query)))
  ]
}

/** Returns the index terms that find everything below folders with this name. */
export function folderNameTerms(name: string): string[][] {
  return [(['parent', 'above'] as const).map(level => fullNameTerm(level, comparisonTokens(name)))]
}

function plainPieces({ pieces }: ParsedQuery): string[] {
  return pieces.map(piece => piece.replace('*', ''))
}

function termsForFolder(folder: string): string {
  let marks = folderTermCache.get(folder)
  if (marks !== undefined) return marks
  if (folderTermCache.size >= MAX_CACHED_FOLDERS) folderTermCache.clear()
  marks = folder
    .split('/')
    .reverse()
    .flatMap((name, i) => termsForName(i === 0 ? 'parent' : 'above', comparisonTokens(name)))
    .join(' ')
  folderTermCache.set(folder, marks)
  return marks
}

function termsForName(level: Level, pieces: readonly string[]): string[] {
  return [fullNameTerm(level, pieces), ...pairsOf(level, pieces)]
}

function pairsOf(level: Level, pieces: readonly string[]): string[] {
  return pieces.slice(1, MAX_PAIRED_PIECES).map((piece, i) => pairTerm(level, pieces[i] as string, piece))
}

function pairTerm(level: Level, first: string, second: string): string {
  return hashedTerm(`${level} ${first} ${second}`)
}

function fullNameTerm(level: Level, pieces: readonly string[]): string {
  return hashedTerm(`${level}=${comparisonKey(pieces)}`)
}

/**
 * Hashes text to an index term with FNV-1a. The `+` prefix keeps these terms distinct from words, which never
 * start with one.
 */
function hashedTerm(text: string): string {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return `+${(hash >>> 2).toString(32)}`
}
