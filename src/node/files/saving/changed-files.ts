/**
 * Names the files in which two versions of a folder differ. Pure.
 */
import type { FolderFile } from '../../../content/index.ts'
import type { FolderChanges } from '../../api/listing-shapes.ts'
import type { ReceivedChanges } from '../downloaded-files/downloaded-file-index.ts'

const MAX_NAMED = 100
/** One change by the owner may arrive as several updates. Those less than this far apart count as one. */
const MERGE_WINDOW_MS = 10 * 60_000

type ChangedFile = FolderChanges['named'][number]

/**
 * Compares a saved version with its owner's files. The result has a date only if the folder's most recently
 * modified file is among the changes, because a removal or an added old file leaves no date.
 *
 * @param saved - the cid of each saved file, by its path in the folder
 */
export function changesBetween(
  saved: ReadonlyMap<string, string | undefined>,
  current: readonly Pick<FolderFile, 'path' | 'cid' | 'modified'>[]
): FolderChanges | undefined {
  const newestFirst = current.toSorted((a, b) => (b.modified ?? 0) - (a.modified ?? 0))
  const changed = newestFirst.filter(({ path, cid }) => saved.get(path) !== cid)
  const gone = new Set(saved.keys()).difference(new Set(current.map(({ path }) => path)))
  if (changed.length + gone.size === 0) return undefined

  const at = changed[0]?.modified
  const isDated = at !== undefined && at > 0 && at === newestFirst[0]?.modified
  const files = [...changed.map(({ path }) => ({ path })), ...[...gone].map(path => ({ path, isGone: true }))]

  return { ...summaryOf(files), ...(isDated && { at }) }
}

/** Adds the files that an update has changed to those of the previous update, if that was recent. */
export function withReceivedChanges(
  earlier: ReceivedChanges | undefined,
  files: readonly ChangedFile[],
  now: number
): ReceivedChanges | undefined {
  if (files.length === 0) return earlier

  // Files that are only counted might be counted twice.
  const isMerged = earlier && isComplete(earlier) && Math.abs(now - earlier.at) < MERGE_WINDOW_MS
  const paths = new Set(files.map(({ path }) => path))
  const others = isMerged ? earlier.named.filter(({ path }) => !paths.has(path)) : []

  return { ...summaryOf([...files, ...others]), at: now }
}

/**
 * Limits changes to a subfolder. Undefined if it has none, or if their number is unknown.
 *
 * @param prefix - the subfolder's path with a final slash, or empty for the whole folder
 */
export function changesInside(changes: ReceivedChanges, prefix: string): ReceivedChanges | undefined {
  if (prefix === '') return changes

  const inside = changes.named.flatMap(file =>
    file.path.startsWith(prefix) ? { ...file, path: file.path.slice(prefix.length) } : []
  )
  return isComplete(changes) && inside.length > 0 ? { ...summaryOf(inside), at: changes.at } : undefined
}

function isComplete({ files, named }: FolderChanges): boolean {
  return named.length === files
}

function summaryOf(files: readonly ChangedFile[]): FolderChanges {
  return { files: files.length, named: files.slice(0, MAX_NAMED) }
}
