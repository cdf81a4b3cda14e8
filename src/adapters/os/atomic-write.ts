/**
 * Small files that are either the old ones or the new ones, never half of each.
 */

import { closeSync, existsSync, fsync, fsyncSync, open, openSync, writeFile, writeFileSync } from 'node:fs'
import { unlink } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { batchPerTick } from './batch-per-tick.ts'
import { DataFolderGuard } from './data-folder-guard.ts'
import { renameFile, renameFileSync } from './rename.ts'

/** End of the name of a file that is being written. What is found at start with it can go. */
export const TEMPORARY_SUFFIX = '.tmp'
/** One page goes to the kernel's cache in less time than a call through the thread pool takes. */
const PAGE_BYTES = 4_096

// Descriptors take about half the CPU time of a `FileHandle`.
const [openFd, writeFd] = [promisify(open), promisify(writeFile)]
const syncFd = (fd: number): Promise<void> =>
  new Promise((resolve, reject) => fsync(fd, error => (error ? reject(error) : resolve())))

/**
 * Replaces the file at `path` with one of mode 0600. Two calls for one path must not overlap.
 *
 * @param options.durable - also survive a power cut, at the price of a wait for the disk
 */
export async function writeAtomically(
  path: string,
  content: string | Uint8Array,
  options: { durable: boolean }
): Promise<void> {
  DataFolderGuard.checkWritable(path)
  const temporary = path + TEMPORARY_SUFFIX
  const fd = await createPrivate(temporary)
  try {
    try {
      await (content.length > PAGE_BYTES ? writeFd : writeFileSync)(fd, content)
      if (options.durable) await syncFd(fd)
    } finally {
      closeSync(fd)
    }
    await renameFile(temporary, path)
  } catch (error) {
    // What failed is the write; that its remains cannot be deleted either adds nothing.
    await unlink(temporary).catch(() => {})
    // The errors of an open file do not name it.
    if (error instanceof Error && !('path' in error)) error.message += ` '${path}'`
    throw error
  }
  if (options.durable) await syncFolder(dirname(path))
}

/** A leftover is not reused: it may have a wider mode, or be a link. */
async function createPrivate(path: string): Promise<number> {
  try {
    return await openFd(path, 'wx', 0o600)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    await unlink(path)
    return await openFd(path, 'wx', 0o600)
  }
}

/** Makes the names in a folder as durable as the files behind them. Simultaneous calls share one sync. */
export const syncFolder = batchPerTick(async (paths: string[]) => {
  const syncs = new Map(Array.from(new Set(paths), path => [path, syncNames(path)]))
  return (path: string) => syncs.get(path)
})

async function syncNames(path: string): Promise<void> {
  try {
    using opened = new DisposableStack()
    await syncFd(opened.adopt(await openFd(path, 'r'), closeSync))
  } catch {
    // Windows opens no folders, some network disks sync none: the name is as durable there as it can be.
  }
}

export function syncFolderSync(path: string): void {
  try {
    using opened = new DisposableStack()
    fsyncSync(opened.adopt(openSync(path, 'r'), closeSync))
  } catch {
    // As in `syncFolder`.
  }
}

/** Moves a damaged file or folder, if it still exists, to the first free `<path>.corrupt-<n>`, and returns that name. */
export function setAside(path: string): string {
  for (let number = 1; ; number++) {
    const aside = `${path}.corrupt-${number}`
    if (existsSync(aside)) continue
    if (existsSync(path)) renameFileSync(path, aside)
    return aside
  }
}
