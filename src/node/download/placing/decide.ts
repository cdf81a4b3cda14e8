/**
 * Decides what an update does with one path. The author's version is the truth, but only files that a download wrote, and that
 * nobody has edited since, are replaced or removed. Pure.
 */

import type { DeletionSeries } from '../../placed/placed-index.ts'

/** Deletions in a followed folder count together when they are less than this far apart. */
const SERIES_GAP_MS = 10 * 60_000
/** An update that removes more than half of a folder with more files than this needs confirmation. */
const GUARDED_FILES = 20

/**
 * What is at a path.
 *
 * - `ours`: an unedited file of this copy; `earlier`: one of another download to the same place
 * - `foreign`: anything else
 */
export interface PathContent {
  whose: 'nothing' | 'ours' | 'earlier' | 'foreign'
  cid?: string | undefined
}

export interface PathState {
  /** The cid in the new version; undefined if that does not have the path. */
  wanted: string | undefined
  /** The cid of the author's version that was last put here. */
  written: string | undefined
  disk: PathContent
  /** Updates never write or delete there. */
  isProtected: boolean
  /** The author has the path, but cannot offer it now. */
  isUnavailable: boolean
}

export interface UpdatePolicy {
  /** An existing file with the wanted content becomes the copy's (`adopt`), stays the user's (`found`), or is not trusted at all. */
  equalFiles: 'adopt' | 'found' | 'fetch'
  keepsDeleted: boolean
}

/** `conflict`: the local file stays, and the author's version is saved beside it. `forget`: only the row goes. */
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

export function decide(facts: PathState, { equalFiles, keepsDeleted }: UpdatePolicy): PathAction {
  const { wanted, written, disk, isProtected, isUnavailable } = facts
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
  if (disk.whose === 'earlier') return isEqual ? 'adopt' : 'replace'
  if (disk.whose === 'ours') return 'replace'
  // Not fetching it would tell the author that the user has a file with this content.
  if (isEqual && equalFiles !== 'fetch') return equalFiles
  return written === wanted ? 'edited' : 'conflict'
}

/** @param deleted - files that are removed, and do not reappear under another name */
function isMassDeletion(deleted: number, total: number): boolean {
  return total > GUARDED_FILES && 2 * deleted > total
}

/** What an update does to the number of files. Moved files are neither removed nor added. */
export interface FileCounts {
  /** Before the update, according to the index. */
  recorded: number
  /** Those of them that are not known to be missing from the disk. */
  present: number
  removed: number
  added: number
}

export function removesMostFiles({ recorded, present, removed }: FileCounts): boolean {
  return isMassDeletion(removed, recorded) || isMassDeletion(removed, present)
}

/** The series of deletions after an update. It measures the net loss, so files that come and go do not add up. */
export function deletionSeriesAfter(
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
    // New files do not answer an open question.
    const isOpen = series.isDeclined || 2 * (lost + removed) > series.from || removesMostFiles(update)
    return isOpen ? { ...rest, lost } : { ...rest, from, until }
  }
  if (removed === 0) return series
  const lost = from - present
  const hasHalved = removed > added && isMassDeletion(lost + removed - added, from)
  const asks = series?.isDeclined || hasHalved || removesMostFiles(update)
  return asks ? { ...series, from, until: null, lost } : { ...series, from, until }
}
