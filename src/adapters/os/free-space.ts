/**
 * The free space of a disk.
 */

/** The result of `statfs`. Older versions of Node have no `frsize`. */
export interface StatfsResult {
  bavail: number
  bsize: number
  frsize?: number
}

/**
 * Returns the available bytes. Blocks are counted in units of `frsize`; `bsize` is the preferred transfer size, e.g. 1 MiB in
 * Docker's bind mounts on a Mac.
 */
export function freeBytes({ bavail, bsize, frsize }: StatfsResult): number {
  return bavail * (frsize || bsize)
}
