/**
 * Extra index terms, by which a store finds the best matches of a query without reading the others. A mark is the hash of a
 * whole name, or of two adjacent pieces of it. A collision only adds a candidate.
 */
import { artistsOf, type Tags } from '../wire/tags.ts'
import { comparedPieces, keyOf, splitExtension, withoutTrackNumber } from './name-pieces.ts'
import type { ParsedQuery } from './query-text.ts'

/** The file's name, the same without its track number, its folder, and the folders above. A large folder must not hide a file. */
type Level = 'file' | 'title' | 'parent' | 'above'

const MAX_CACHED_FOLDERS = 4_096
/** Of a longer query, only the beginning is looked up in parts. */
const MAX_PARTED_PIECES = 8
/** A name that is a hash has dozens. */
const MAX_PAIRED_PIECES = 16

const ofFolders = new Map<string, string>()

/** Separated by spaces. */
export function nameTermsOf(path: string, tags: Tags = {}): string {
  const slash = path.lastIndexOf('/')
  const stem = comparedPieces(splitExtension(path.slice(slash + 1))[0])
  const title = withoutTrackNumber(stem)
  const marks = [folderMarks(path.slice(0, Math.max(0, slash))), ...nameMarks('file', stem)]
  if (title !== undefined) marks.push(whole('title', title))
  marks.push(pair('file', '', (title ?? stem)[0] ?? ''))
  if (tags.title) marks.push(...nameMarks('file', comparedPieces(tags.title)))
  if (tags.album) marks.push(...nameMarks('parent', comparedPieces(tags.album)))
  for (const artist of artistsOf(tags)) marks.push(...nameMarks('above', comparedPieces(artist)))
  return marks.join(' ')
}

/** Values for `ParsedQuery.marks`, from those that find the best matches to those that find merely good ones. */
export function bestNameTerms(query: ParsedQuery): string[][][] {
  const pieces = plainPieces(query)
  const levels = ['file', 'parent', 'above'] as const
  const inOrder = (level: Level): string[][] => pairsOf(level, pieces).map(mark => [mark])
  const some = pieces.slice(0, MAX_PARTED_PIECES)
  const parts = some.flatMap((_, from) => some.slice(from).map((_, i) => some.slice(from, from + i + 1)))
  // The last word may be an extension.
  const stem = pieces.slice(0, -comparedPieces(query.words.at(-1) ?? '').length)
  const exact = [...levels, 'title' as const].map(level => [[whole(level, pieces)]])
  if (stem.length === 0 && pieces.length === 1) return [...exact, [[pair('file', '', pieces[0] as string)]]]
  return [
    [[whole('file', stem)]],
    ...exact,
    ...levels.map(inOrder),
    [parts.flatMap(part => [whole('file', part), whole('title', part)])]
  ].filter(marks => marks.length > 0)
}

/** Finds the names that equal the query if spaces are ignored. */
export function equalNameTerms(query: ParsedQuery): string[][] {
  return [(['file', 'title', 'parent', 'above'] as const).map(level => whole(level, plainPieces(query)))]
}

/** Finds everything below the folders of this name. */
export function folderNameTerms(name: string): string[][] {
  return [(['parent', 'above'] as const).map(level => whole(level, comparedPieces(name)))]
}

function plainPieces({ pieces }: ParsedQuery): string[] {
  return pieces.map(piece => piece.replace('*', ''))
}

function folderMarks(folder: string): string {
  let marks = ofFolders.get(folder)
  if (marks !== undefined) return marks
  if (ofFolders.size >= MAX_CACHED_FOLDERS) ofFolders.clear()
  marks = folder
    .split('/')
    .reverse()
    .flatMap((name, i) => nameMarks(i === 0 ? 'parent' : 'above', comparedPieces(name)))
    .join(' ')
  ofFolders.set(folder, marks)
  return marks
}

function nameMarks(level: Level, pieces: readonly string[]): string[] {
  return [whole(level, pieces), ...pairsOf(level, pieces)]
}

function pairsOf(level: Level, pieces: readonly string[]): string[] {
  return pieces.slice(1, MAX_PAIRED_PIECES).map((piece, i) => pair(level, pieces[i] as string, piece))
}

function pair(level: Level, first: string, second: string): string {
  return markOf(`${level} ${first} ${second}`)
}

function whole(level: Level, pieces: readonly string[]): string {
  return markOf(`${level}=${keyOf(pieces)}`)
}

/** FNV-1a. No word begins with a plus. */
function markOf(text: string): string {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return `+${(hash >>> 2).toString(32)}`
}
