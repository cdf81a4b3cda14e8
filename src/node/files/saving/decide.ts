/**
 * Decides what an update does with one path. The author's version is authoritative, but only files that a
 * download wrote and that are still unedited are replaced or removed. Pure.
 */

import type { DeletionSeries } from '../downloaded-files/downloaded-file-index.ts'

/** Deletions in a followed folder count as one series when they are less than this far apart, in ms. */
const SERIES_GAP_MS = 10 * 60_000
/** An update that removes more than half of a folder with more files than this needs confirmation. */
const GUARDED_FILES = 20

/**
 * The content found at a path. `ours` is an unedited file of this local copy, and `foreign` anything else.
 */
export interface PathContent {
  whose: 'nothing' | 'ours' | 'foreign'
  cid?: string | undefined
}

export interface PathState {
  /** The file's cid in the new folder version; undefined if that version does not contain the path. */
  wanted: string | undefined
  /** The cid of the author's file that was last written to this path. */
  written: string | undefined
  disk: PathContent
  /** Whether updates must never write or delete at this path. */
  isProtected: boolean
  /** Whether the author has the path, but cannot currently serve it. */
  isUnavailable: boolean
}

export interface UpdatePolicy {
  /**
   * How to treat an existing file with the wanted content: `adopt` it into the local copy, leave it as the
   * user's (`found`), or `fetch` the content anyway.
   */
  equalFiles: 'adopt' | 'found' | 'fetch'
  keepsDeleted: boolean
}

/**
 * The action for one path. `conflict`: the local file stays, and the author's version is saved beside it.
 * `forget`: only the index row is deleted.
 */
export type PathAction =
  | 'keep'
  | 'adopt'
  | 'found'
  | 'add'
  | 'replace'
  | 'conflict'
  | 'edited'
  | 'skipped'
  | 'remove'
  | 'forget'
  | 'orphan'
  | 'unavailable'
  | 'kept'

export function decidePathAction(state: PathState, { equalFiles, keepsDeleted }: UpdatePolicy): PathAction {
  const { wanted, written, disk, isProtected, isUnavailable } = state
  if (wanted === undefined) {
    if (written === undefined || disk.whose === 'nothing' || isProtected) return 'forget'
    if (isUnavailable) return 'unavailable'
    if (disk.whose !== 'ours') return 'orphan'
    return keepsDeleted ? 'kept' : 'remove'
  }
  const isEqual = disk.cid === wanted
  if (disk.whose === 'ours' && isEqual) return 'keep'
  if (isProtected) return 'skipped'
  if (disk.whose === 'nothing') return 'add'
  if (disk.whose === 'ours') return 'replace'
  // With `fetch`, the content is fetched anyway, because skipping it would reveal to the author that the user
  // has it.
  if (isEqual && equalFiles !== 'fetch') return equalFiles
  return written === wanted ? 'edited' : 'conflict'
}

/** @param deleted - the number of files that are removed and do not reappear under another name */
function isMassDeletion(deleted: number, total: number): boolean {
  return total > GUARDED_FILES && 2 * deleted > total
}

/** The effect of an update on the number of files. Moved files count as neither removed nor added. */
export interface FileCounts {
  /** The number of files in the index before the update. */
  recorded: number
  /** The number of recorded files that are not known to be missing from the disk. */
  present: number
  removed: number
  added: number
}

export function removesMostFiles({ recorded, present, removed }: FileCounts): boolean {
  return isMassDeletion(removed, recorded) || isMassDeletion(removed, present)
}

/**
 * Returns the deletion series (a follow's recent deletions, counted together) after an update. It measures
 * the net loss, so files that are added and removed again do not accumulate.
 */
export function accumulateDeletions(
  earlier: DeletionSeries | undefined,
  update: FileCounts & { keepsDeleted: boolean },
  now: number
): DeletionSeries | undefined {
  const { present, removed, added, keepsDeleted } = update
  const series = earlier !== undefined && (earlier.until ?? now) >= now ? earlier : undefined
  const until = now + SERIES_GAP_MS
  const from = Math.max(present, series?.from ?? 0)
  if (series?.until === null) {
    const { lost = from - present, ...rest } = series
    if (removed === 0) return { ...rest, until, isDeclined: keepsDeleted }
    // Adding files does not cancel a pending request for the user's confirmation.
    const isPending = series.isDeclined || 2 * (lost + removed) > series.from || removesMostFiles(update)
    return isPending ? { ...rest, lost } : { ...rest, from, until }
  }
  if (removed === 0) return series
  const lost = from - present
  const hasHalved = removed > added && isMassDeletion(lost + removed - added, from)
  const needsConfirmation = series?.isDeclined || hasHalved || removesMostFiles(update)
  return needsConfirmation ? { ...series, from, until: null, lost } : { ...series, from, until }
}
