/**
 * Makes the names in a folder as durable as the files behind them.
 */

import { dirname } from 'node:path'
import { syncFolder as sync } from '../../os/atomic-write.ts'
import { DataFolderGuard } from '../../os/data-folder-guard.ts'
import { onDisk } from '../../os/disks.ts'
import { access, mkdir } from '../../os/user-fs.ts'
import { diskError } from './disk-error.ts'

export function syncFolder(path: string): Promise<void> {
  return onDisk(path, () => sync(path)).catch(error => Promise.reject(diskError(error, 'write', path)))
}

/** As a recursive `mkdir`, which on Windows fails with EPERM for the root of a drive. */
export async function ensureFolder(path: string): Promise<string | undefined> {
  DataFolderGuard.checkWritable(path)
  if (dirname(path) !== path) return await mkdir(path, { recursive: true })
  await access(path)
  return undefined
}

/** Makes a folder that is missing, so that its name and those around it survive a power cut. @returns as `mkdir` */
export async function makeFolder(path: string): Promise<string | undefined> {
  const made = await ensureFolder(path)
  for (let at = path; made !== undefined && at.length >= made.length; at = dirname(at))
    await syncFolder(dirname(at))
  return made
}
