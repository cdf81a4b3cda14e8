/**
 * File stamps: strings that change when a file's content does. They are stored, so their formats are fixed.
 */
import type { FileMetadata } from './ports.ts'

/**
 * Returns a file's stamp. On a disk with unstable inode numbers, different files can have the same stamp, so
 * it is valid only together with the path.
 */
export function fileStampOf({ size, mtimeNs, inode, birthtimeNs, isRenumbered }: FileMetadata): string {
  return isRenumbered ? `${size}-${mtimeNs}` : `${size}-${mtimeNs}-${storedInode(inode)}-${birthtimeNs}`
}

/** Formats an inode number as the data folder stores it: as a signed 64-bit integer. */
export function storedInode(inode: bigint): string {
  return String(BigInt.asIntN(64, inode))
}
