/**
 * Whether a file is still the one that an update has examined. Synchronous, for the write worker.
 */
import { hash } from 'node:crypto'
import { closeSync, lstatSync, openSync, readSync, type Stats } from 'node:fs'
import type { ExpectedFile, TargetFacts } from '../../../node/download/download-ports.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { isMissing } from '../common/disk-error.ts'
import { traitsOf } from './file-traits.ts'

/** A larger file is not read again after a rename. */
const MAX_REREAD_BYTES = 4 * BLOCK_BYTES

export function stampOf({ ino, size, mtimeMs, ctimeMs }: Stats): string {
  return [ino, size, mtimeMs, ctimeMs].join(' ')
}

export function targetFacts(stats: Stats): TargetFacts {
  const { size, mtimeMs, mode } = stats
  const traits = {
    ...traitsOf({ mode, mtimeNs: BigInt(Math.round(mtimeMs)) * 1_000_000n }),
    private: (mode & 0o077) === 0
  }
  const kind = stats.isFile() ? 'file' : stats.isDirectory() ? 'folder' : 'other'
  return { size, mtimeMs, isFolder: kind === 'folder', kind, traits, stamp: stampOf(stats) }
}

export function statsAt(path: string): Stats | undefined {
  try {
    return lstatSync(path)
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

/** Undefined if the file has changed. A new mode or hard link changes the stamp too, so the content decides then. */
export function statsIfExpected(path: string, { stamp, size, digests }: ExpectedFile): Stats | undefined {
  const stats = statsAt(path)
  if (stats?.isFile() !== true || stats.size !== size) return undefined
  if (stampOf(stats) === stamp) return stats
  if (digests === undefined || !hasContent(path, size, digests)) return undefined
  return statsIfExpected(path, { stamp: stampOf(stats), size })
}

/** Ignores what a link or rename changes: the ctime, the link count and, on some disks, the inode number. */
export function looksSame(before: Stats, now: Stats | undefined): now is Stats {
  return now?.size === before.size && now.mtimeMs === before.mtimeMs
}

/** Whether a file was edited between its check and its rename to `path`. */
export function wasEdited(path: string, before: Stats, { size, digests }: ExpectedFile): boolean {
  if (!looksSame(before, statsAt(path))) return true
  return digests !== undefined && size <= MAX_REREAD_BYTES && !hasContent(path, size, digests)
}

/** The stamp of a file that was just renamed to `path`. Empty, which matches no file, if it has changed already. */
export function stampAfterRename(path: string, before: Stats): string {
  const now = statsAt(path)
  return looksSame(before, now) ? stampOf(now) : ''
}

function hasContent(path: string, size: number, digests: Uint8Array): boolean {
  const buffer = Buffer.allocUnsafe(Math.min(size, BLOCK_BYTES))
  const fd = openSync(path, 'r')
  try {
    for (let block = 0; block * BLOCK_BYTES < size; block++) {
      const bytes = buffer.subarray(0, size - block * BLOCK_BYTES)
      const digest = digests.subarray(block * HASH_BYTES, (block + 1) * HASH_BYTES)
      const length = readSync(fd, bytes, 0, bytes.length, block * BLOCK_BYTES)
      if (length < bytes.length || !hash('sha256', bytes, 'buffer').equals(digest)) return false
    }
    return true
  } finally {
    closeSync(fd)
  }
}
