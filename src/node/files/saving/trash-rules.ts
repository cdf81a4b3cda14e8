/**
 * The retention rules for files that updates replace or remove. Pure.
 */

/**
 * The name of the trash folder. It is created inside an updated folder, or beside an updated file, so that it is on the same
 * disk.
 */
export const TRASH_FOLDER = '.p2pnode-trash'
export const MAX_TRASH_BYTES = 10 * 1024 ** 3
const KEEP_MS = 30 * 24 * 60 * 60_000
const KEEP_VERSIONS = 3

export interface TrashedFile {
  /** The original path, relative to the updated folder. */
  path: string
  size: number
  /** The start time of the update that trashed the file, in ms since the epoch. */
  at: number
}

/** Returns the files to delete. Files trashed by the update that started at `currentAt` are always retained. */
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
