/**
 * Syncs a folder, so that its directory entries are as durable as the files that they name.
 */

import { dirname } from 'node:path'
import { syncFolder as sync } from '../../os/atomic-write.ts'
import { DataFolderGuard } from '../../os/data-folder-guard.ts'
import { runThroughDiskGate } from '../../os/disks.ts'
import { access, mkdir } from '../../os/user-fs.ts'
import { diskError, errorCode } from './disk-error.ts'

export function syncFolder(path: string): Promise<void> {
  return runThroughDiskGate(path, () => sync(path)).catch(error =>
    Promise.reject(diskError(error, 'write', path))
  )
}

/**
 * Creates a folder like a recursive `mkdir`, but also accepts the root of a drive, for which `mkdir` fails
 * with EPERM on Windows.
 */
export async function ensureFolder(path: string): Promise<string | undefined> {
  DataFolderGuard.checkWritable(path)
  if (dirname(path) !== path) return await mkdir(path, { recursive: true })
  await access(path)
  return undefined
}

/**
 * Creates a missing folder and its ancestors, and syncs them to survive a power cut.
 * @returns the first folder created, as `mkdir` does
 */
export async function ensureFolderDurably(path: string): Promise<string | undefined> {
  const created = await ensureFolder(path)
  for (let at = path; created !== undefined && at.length >= created.length; at = dirname(at))
    await syncFolder(dirname(at))
  return created
}

/** Creates a folder. Returns false if the name is already in use. */
export async function createNewFolder(path: string, mode?: number): Promise<boolean> {
  try {
    await mkdir(path, mode)
    return true
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false
    throw error
  }
}
