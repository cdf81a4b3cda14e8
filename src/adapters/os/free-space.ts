/**
 * The free space of a disk.
 */

/** The result of `statfs`. Older versions of Node have no `frsize`. */
export interface StatfsResult {
  blocks?: number
  bavail: number
  bsize: number
  frsize?: number
}

/**
 * Returns the available bytes. Blocks are counted in units of `frsize`; `bsize` is the preferred transfer
 * size, e.g. 1 MiB in Docker's bind mounts on a Mac.
 *
 * @returns Infinity for a disk that reports no size, such as ramfs and some FUSE mounts; only a failed write
 * shows that it is full
 */
export function freeBytes({ blocks, bavail, bsize, frsize }: StatfsResult): number {
  if (blocks === 0 && bavail === 0) return Infinity

  return bavail * (frsize || bsize)
}
