/**
 * Checks whether a file has changed since a folder update examined it. The functions are synchronous, for use
 * in the write worker.
 */
import { hash } from 'node:crypto'
import { type BigIntStats, closeSync, lstatSync, openSync, readSync, type Stats } from 'node:fs'
import type { ExpectedFileState, StampedPath, TargetStats } from '../../../node/files/saving/ports.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { stableAttributesOf } from '../../os/disks.ts'
import { isMissing } from '../common/disk-error.ts'
import { fileAttributesOf } from './file-attributes.ts'

/** The maximum size of a file whose content is verified again after a rename. */
const MAX_REREAD_BYTES = 4 * BLOCK_BYTES

/**
 * Returns a file stamp, which encodes the inode, size, mtime and ctime; see `TargetStats.stamp`. `Stats` and
 * `BigIntStats` give the same stamp.
 */
export function fileStampOf(stats: Stats | BigIntStats): string {
  const stable = stableAttributesOf(stats)
  const [inode, mtimeMs, ctimeMs] =
    'mtimeNs' in stats
      ? [Number(inodeOf(stats)), msOf(stats.mtimeNs), msOf(stats.ctimeNs)]
      : [stats.ino, stats.mtimeMs, stats.ctimeMs]
  return [stable.inode ? inode : 0, stats.size, mtimeMs, stable.ctime ? ctimeMs : 0].join(' ')
}

/**
 * Returns the unsigned inode number. Node reports one of 2^63 or more as negative in `BigIntStats`, and as
 * positive in `Stats`.
 */
export function inodeOf({ ino }: BigIntStats): bigint {
  return BigInt.asUintN(64, ino)
}

/** Converts nanoseconds to milliseconds, rounded exactly as in `Stats`. */
function msOf(ns: bigint): number {
  const second = 1_000_000_000n
  const rest = ((ns % second) + second) % second
  return Number((ns - rest) / second) * 1e3 + Number(rest) / 1e6
}

export function targetStats(stats: Stats): TargetStats {
  const { size, mtimeMs, mode } = stats
  const attributes = {
    ...fileAttributesOf({ mode, mtimeNs: BigInt(Math.round(mtimeMs)) * 1_000_000n }),
    private: (mode & 0o077) === 0
  }
  const kind = stats.isFile() ? 'file' : stats.isDirectory() ? 'folder' : 'other'
  return { size, mtimeMs, isFolder: kind === 'folder', kind, attributes, stamp: fileStampOf(stats) }
}

export function statsAt(path: string): Stats | undefined {
  try {
    return lstatSync(path)
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

export function hasStamp([path, stamp]: StampedPath): boolean {
  try {
    const stats = lstatSync(path, { throwIfNoEntry: false })
    return stats?.isFile() === true && fileStampOf(stats) === stamp
  } catch {
    // The caller inspects the path next, and reports the error.
    return false
  }
}

/**
 * Returns the file's stats, or undefined if it has changed. A new mode or hard link also changes the stamp,
 * so if the stamp differs, the content is compared with `digests`.
 */
export function statsIfUnchanged(
  path: string,
  { stamp, size, digests }: ExpectedFileState
): Stats | undefined {
  const stats = statsAt(path)
  if (stats?.isFile() !== true || stats.size !== size) return undefined
  if (fileStampOf(stats) === stamp) return stats
  if (digests === undefined || !hasContent(path, size, digests)) return undefined
  return statsIfUnchanged(path, { stamp: fileStampOf(stats), size })
}

/**
 * Whether the size and mtime are unchanged. Ignores what a link or rename changes: the ctime, the link count
 * and, on some disks, the inode number.
 */
export function isSameAfterRename(before: Stats, now: Stats | undefined): now is Stats {
  return now?.size === before.size && now.mtimeMs === before.mtimeMs
}

/** Whether the file that was just renamed to `path` has been edited since the stats `before` were taken. */
export function wasEdited(path: string, before: Stats, { size, digests }: ExpectedFileState): boolean {
  if (!isSameAfterRename(before, statsAt(path))) return true
  return digests !== undefined && size <= MAX_REREAD_BYTES && !hasContent(path, size, digests)
}

/**
 * Returns the stamp of a file that was just renamed to `path`. If the file has already changed, returns an
 * empty stamp, which matches no file.
 */
export function stampAfterRename(path: string, before: Stats): string {
  const now = statsAt(path)
  return isSameAfterRename(before, now) ? fileStampOf(now) : ''
}

function hasContent(path: string, size: number, digests: Uint8Array): boolean {
  const buffer = Buffer.allocUnsafe(Math.min(size, BLOCK_BYTES))
  using opened = new DisposableStack()
  const fd = opened.adopt(openSync(path, 'r'), closeSync)
  for (let block = 0; block * BLOCK_BYTES < size; block++) {
    const bytes = buffer.subarray(0, size - block * BLOCK_BYTES)
    const digest = digests.subarray(block * HASH_BYTES, (block + 1) * HASH_BYTES)
    const length = readSync(fd, bytes, 0, bytes.length, block * BLOCK_BYTES)
    if (length < bytes.length || !hash('sha256', bytes, 'buffer').equals(digest)) return false
  }
  return true
}
