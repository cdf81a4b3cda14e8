/**
 * The free space of a disk.
 */

/** What `statfs` returns. Older versions of Node have no `frsize`. */
export interface StatfsResult {
  bavail: number
  bsize: number
  frsize?: number
}

/** Blocks are counted in units of `frsize`. `bsize` is the preferred transfer size: 1 MiB in Docker's bind mounts on a Mac. */
export function freeBytes({ bavail, bsize, frsize }: StatfsResult): number {
  return bavail * (frsize || bsize)
}
