/**
 * The retention rules for files that updates replace or remove. Pure.
 */
import type { Removals } from '../downloaded-files/downloaded-file-index.ts'

/**
 * The name of the trash folder. It is created inside an updated folder, or beside an updated file, so that it
 * is on the same disk.
 */
export const TRASH_FOLDER = '.p2pnode-trash'
export const MAX_TRASH_BYTES = 10 * 1024 ** 3
const KEEP_MS = 30 * 24 * 60 * 60_000
const KEEP_VERSIONS = 3
/** A follow names this many of the files that it has removed, and counts the others. */
const MAX_NAMED_REMOVALS = 100

export interface TrashedFile {
  /** The original path, relative to the updated folder. */
  path: string
  size: number
  /** The start time of the update that trashed the file, in ms since the epoch. */
  at: number
}

/** Returns a follow's removals, unless all of them have expired from the trash. */
export function recentRemovals(removals: Removals | undefined, now: number): Removals | undefined {
  return removals !== undefined && now - removals.at <= KEEP_MS ? removals : undefined
}

/**
 * Adds the files that an update has removed. They accumulate, because one deletion by the author may arrive
 * as many versions.
 */
export function withRemovals(
  earlier: Removals | undefined,
  removed: readonly string[],
  now: number
): Removals | undefined {
  if (removed.length === 0) return earlier

  const { files = 0, paths = [], since = now } = recentRemovals(earlier, now) ?? {}
  return {
    files: files + removed.length,
    paths: [...new Set([...removed.toSorted(), ...paths])].slice(0, MAX_NAMED_REMOVALS),
    since,
    at: now
  }
}

/**
 * Returns the files to delete. Files trashed by the update that started at `currentAt` are always retained.
 */
export function expiredFiles<File extends TrashedFile>(
  files: readonly File[],
  now: number,
  currentAt: number
): File[] {
  const versions = new Map<string, number>()
  let bytes = 0
  return files
    .toSorted((a, b) => b.at - a.at)
    .filter(({ path, size, at }) => {
      const version = (versions.get(path) ?? 0) + 1
      versions.set(path, version)
      const isExpired = now - at > KEEP_MS || version > KEEP_VERSIONS || bytes + size > MAX_TRASH_BYTES
      if (isExpired && at < currentAt) return true
      bytes += size
      return false
    })
}
