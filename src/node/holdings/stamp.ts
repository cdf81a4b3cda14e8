/**
 * Stamps: strings that change when a file's content does. They are stored, so their formats are fixed.
 */
import type { FileMetadata } from './ports.ts'

/** On a renumbered disk, different files can have the same stamp: it is only valid together with the path. */
export function stampOf({ size, mtimeNs, inode, birthtimeNs, isRenumbered }: FileMetadata): string {
  return isRenumbered ? `${size}-${mtimeNs}` : `${size}-${mtimeNs}-${storedInode(inode)}-${birthtimeNs}`
}

/** An inode number as the data folder stores it: signed. */
export function storedInode(inode: bigint): string {
  return String(BigInt.asIntN(64, inode))
}
