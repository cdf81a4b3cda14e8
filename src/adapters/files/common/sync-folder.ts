/**
 * Makes the names in a folder as durable as the files behind them.
 */

import { access, mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { syncFolder } from '../../os/atomic-write.ts'
import { HeldFolder } from '../../os/held-folder.ts'

export { syncFolder }

/** As a recursive `mkdir`, which on Windows fails with EPERM for the root of a drive. */
export async function ensureFolder(path: string): Promise<string | undefined> {
  HeldFolder.checkWritable(path)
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
