/**
 * The file metadata that is used to detect a change of content. Size, mtime and inode number are not enough,
 * because rsync restores mtimes and ext4 reuses inodes (decision 21).
 */

import { type BigIntStats, constants, openSync, readSync } from 'node:fs'
import type { FileMetadata, RootMetadata } from '../../../node/files/share/share-ports.ts'
import type { FileAttributes } from '../../../wire/file-message.ts'
import { stableAttributesOf } from '../../os/disks.ts'
import { READ_FLAGS } from '../common/read-flags.ts'
import { fileAttributesOf } from '../download/file-attributes.ts'
import { fileStampOf, inodeOf } from '../download/stamp.ts'

/**
 * The fields of `BigIntStats` that a scan needs, as an array because that is cheapest to pass between
 * threads.
 */
export type PackedStats = [
  mode: number,
  modified: number,
  size: number,
  mtimeNs: bigint,
  inode: bigint,
  birthtimeNs: bigint,
  status: string,
  isRenumbered: boolean
]

export function packStats(stats: BigIntStats): PackedStats {
  const { size, mtimeMs, mtimeNs, birthtimeNs, ctimeNs, mode, nlink, uid, gid } = stats
  const stable = stableAttributesOf(stats)
  // Uses `join`, because a concatenated string would keep all its parts in memory.
  const status = [stable.ctime ? ctimeNs : 0, `${mode}-${nlink}-${uid}-${gid}`].join(' ')
  const isRenumbered = !stable.inode
  return [
    Number(mode),
    Number(mtimeMs),
    Number(size),
    mtimeNs,
    inodeOf(stats),
    birthtimeNs,
    status,
    isRenumbered
  ]
}

export function fileMetadataOf(absolute: string, stats: BigIntStats | PackedStats): FileMetadata {
  const [, , size, mtimeNs, inode, birthtimeNs, status, isRenumbered] = Array.isArray(stats)
    ? stats
    : packStats(stats)
  const file: FileMetadata = { absolute, size, mtimeNs, inode, birthtimeNs, status }
  if (isRenumbered) file.isRenumbered = true
  return file
}

/** Permission bits, and the modification time in ms since the epoch. */
export function modeAndMtimeOf({ mode, mtimeMs }: BigIntStats): { mode: number; modified: number } {
  return { mode: Number(mode) & 0o777, modified: Number(mtimeMs) }
}

/** Whether `stats` match `file`, as far as can be determined without reading the content. */
export function isUnchanged(file: FileMetadata, stats: BigIntStats): boolean {
  if (file.written !== undefined) return file.written.stamp === fileStampOf(stats)
  return (
    stats.isFile() &&
    stats.mtimeNs === file.mtimeNs &&
    Number(stats.size) === file.size &&
    (file.isRenumbered === true || (inodeOf(stats) === file.inode && stats.birthtimeNs === file.birthtimeNs))
  )
}

export function attributesIfUnchanged(file: FileMetadata, stats: BigIntStats): FileAttributes | undefined {
  return isUnchanged(file, stats) ? fileAttributesOf(stats) : undefined
}

/** Returns the metadata of a share's root, or undefined if it is neither a file nor a folder. */
export function rootMetadataOf(real: string, stats: BigIntStats): RootMetadata | undefined {
  if (!stats.isFile() && !stats.isDirectory()) return undefined
  return {
    kind: stats.isFile() ? 'file' : 'folder',
    real,
    inode: stats.ino,
    birthtimeNs: stats.birthtimeNs,
    ...(!stableAttributesOf(stats).inode && { isRenumbered: true })
  }
}

export function requiredAccessMode({ kind }: RootMetadata): number {
  return kind === 'file' ? constants.R_OK : constants.R_OK | constants.X_OK
}

/** Opens a path for reading. Use `isUnchanged` to check that it is still a regular file. */
export function openToRead(path: string): number {
  return openSync(path, READ_FLAGS)
}

/**
 * Fills `into` from the file, starting at `position`. Blocks on the disk. Returns false if the file ends
 * first.
 */
export function readFully(fd: number, into: Uint8Array, position: number): boolean {
  for (let read = 0; read < into.length;) {
    const bytes = readSync(fd, into, read, into.length - read, position + read)
    if (bytes === 0) return false
    read += bytes
  }
  return true
}
