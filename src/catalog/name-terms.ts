/**
 * Extra index terms that let a store find the best matches of a query without reading the rest. A mark is the hash of a complete
 * name, or of two adjacent pieces of it. A collision only adds a candidate.
 */
import { artistsOf, type Tags } from '../wire/tags.ts'
import { comparedPieces, keyOf, splitExtension, withoutTrackNumber } from './name-pieces.ts'
import type { ParsedQuery } from './query-text.ts'

/**
 * The part of a path that a mark covers: the file name, the name without its track number, the parent folder, or a higher folder.
 * They are separate so that a large folder cannot hide a file.
 */
type Level = 'file' | 'title' | 'parent' | 'above'

const MAX_CACHED_FOLDERS = 4_096
/** Only this many leading pieces of a query are used to look up partial names. */
const MAX_PARTIAL_PIECES = 8
/** Maximum pieces of a name that are indexed as pairs. A name that is a hash has dozens. */
const MAX_PAIRED_PIECES = 16

const folderMarkCache = new Map<string, string>()

/** Returns the marks of a file's path and tags, separated by spaces. */
export function nameTermsOf(path: string, tags: Tags = {}): string {
  const slash = path.lastIndexOf('/')
  const stem = comparedPieces(splitExtension(path.slice(slash + 1))[0])
  const title = withoutTrackNumber(stem)
  const marks = [folderMarks(path.slice(0, Math.max(0, slash))), ...nameMarks('file', stem)]
  if (title !== undefined) marks.push(fullNameMark('title', title))
  marks.push(pairMark('file', '', (title ?? stem)[0] ?? ''))
  if (tags.title) marks.push(...nameMarks('file', comparedPieces(tags.title)))
  if (tags.album) marks.push(...nameMarks('parent', comparedPieces(tags.album)))
  for (const artist of artistsOf(tags)) marks.push(...nameMarks('above', comparedPieces(artist)))
  return marks.join(' ')
}

/** Returns values for `ParsedQuery.marks`, ordered from the best matches to weaker ones. */
export function bestNameTerms(query: ParsedQuery): string[][][] {
  const pieces = plainPieces(query)
  const levels = ['file', 'parent', 'above'] as const
  const inOrder = (level: Level): string[][] => pairsOf(level, pieces).map(mark => [mark])
  const leading = pieces.slice(0, MAX_PARTIAL_PIECES)
  const parts = leading.flatMap((_, from) =>
    leading.slice(from).map((_, i) => leading.slice(from, from + i + 1))
  )
  // The last word may be an extension.
  const stem = pieces.slice(0, -comparedPieces(query.words.at(-1) ?? '').length)
  const exact = [...levels, 'title' as const].map(level => [[fullNameMark(level, pieces)]])
  if (stem.length === 0 && pieces.length === 1)
    return [...exact, [[pairMark('file', '', pieces[0] as string)]]]
  return [
    [[fullNameMark('file', stem)]],
    ...exact,
    ...levels.map(inOrder),
    [parts.flatMap(part => [fullNameMark('file', part), fullNameMark('title', part)])]
  ].filter(marks => marks.length > 0)
}

/** Returns the marks that find names equal to the query, ignoring spaces. */
export function equalNameTerms(query: ParsedQuery): string[][] {
  return [
    (['file', 'title', 'parent', 'above'] as const).map(level => fullNameMark(level, plainPieces(query)))
  ]
}

/** Returns the marks that find everything below folders with this name. */
export function folderNameTerms(name: string): string[][] {
  return [(['parent', 'above'] as const).map(level => fullNameMark(level, comparedPieces(name)))]
}

function plainPieces({ pieces }: ParsedQuery): string[] {
  return pieces.map(piece => piece.replace('*', ''))
}

function folderMarks(folder: string): string {
  let marks = folderMarkCache.get(folder)
  if (marks !== undefined) return marks
  if (folderMarkCache.size >= MAX_CACHED_FOLDERS) folderMarkCache.clear()
  marks = folder
    .split('/')
    .reverse()
    .flatMap((name, i) => nameMarks(i === 0 ? 'parent' : 'above', comparedPieces(name)))
    .join(' ')
  folderMarkCache.set(folder, marks)
  return marks
}

function nameMarks(level: Level, pieces: readonly string[]): string[] {
  return [fullNameMark(level, pieces), ...pairsOf(level, pieces)]
}

function pairsOf(level: Level, pieces: readonly string[]): string[] {
  return pieces.slice(1, MAX_PAIRED_PIECES).map((piece, i) => pairMark(level, pieces[i] as string, piece))
}

function pairMark(level: Level, first: string, second: string): string {
  return markOf(`${level} ${first} ${second}`)
}

function fullNameMark(level: Level, pieces: readonly string[]): string {
  return markOf(`${level}=${keyOf(pieces)}`)
}

/** Hashes text with FNV-1a. The `+` prefix keeps marks distinct from words, which never start with one. */
function markOf(text: string): string {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return `+${(hash >>> 2).toString(32)}`
}
