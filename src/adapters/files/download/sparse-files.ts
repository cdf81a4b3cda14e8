/**
 * Finds out whether gaps in a file are free. exFAT and FAT fill every gap with zeros, as does NTFS unless the
 * file is marked as sparse.
 */
import { dirname } from 'node:path'
import { debuglog } from 'node:util'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { nativeExtensions } from '../../os/native-extensions.ts'
import type { FileHandle } from '../../os/user-fs.ts'

const PROBE_BYTES = 64 * 1024
const MAX_PROBED_FOLDERS = 64
/** `stat` counts blocks of this size on every file system. */
const STAT_BLOCK_BYTES = 512

const debug = debuglog('p2pnode')

/** The results of recent probes, by disk and folder. A probe itself writes zeros. */
const probed = new Map<string, Promise<boolean>>()

/** Marks a file as sparse where that is needed, and returns whether its gaps are free. */
export async function makeSparse(handle: FileHandle, path: string): Promise<boolean> {
  if (process.platform === 'win32')
    await nativeExtensions()
      ?.sparse(handle.fd)
      .catch(error => debug('cannot mark %s as sparse: %s', path, error))

  const { dev, size } = await handle.stat()
  const key = `${dev} ${dirname(path)}`
  const known = probed.get(key)
  if (known !== undefined) return await known

  const probing = probe(handle, size)
  // A failure, such as a full disk, is reported only for this file.
  setMostRecent(
    probed,
    key,
    probing.catch(() => !probed.delete(key)),
    MAX_PROBED_FOLDERS
  )
  return await probing
}

async function probe(handle: FileHandle, size: number): Promise<boolean> {
  await handle.truncate(size + PROBE_BYTES)
  const isSparse = allocatedBytesOf(await handle.stat()) < size + PROBE_BYTES / 2
  await handle.truncate(size)
  return isSparse
}

export function allocatedBytesOf({ blocks = 0 }: { blocks?: number }): number {
  return blocks * STAT_BLOCK_BYTES
}
