/**
 * Whether a disk has room for what is to come.
 */

import { dirname } from 'node:path'
import { formatBytes } from '../../../base/format-bytes.ts'
import type { NodeFault } from '../../../node/api/errors.ts'
import type { Disk } from '../../../node/download/download-ports.ts'
import { type DiskSpace, freeBytes } from '../../os/free-space.ts'
import { stat, statfs } from '../../os/user-fs.ts'
import { isMissing } from '../common/disk-error.ts'

/** Left free on the disk, bytes: the database and the log write there, too. A guess. */
const FREE_MARGIN_BYTES = 16 * 1024 * 1024

/** Why `bytes` more are too many for the disk of `folder`, if they are. */
export function roomFault(folder: string, bytes: number, space: DiskSpace): NodeFault | undefined {
  const free = freeBytes(space)
  const needed = bytes + FREE_MARGIN_BYTES
  if (needed <= free) return undefined
  const message = `not enough space on the disk that contains ${folder}: at least ${formatBytes(needed)} needed, ${formatBytes(free)} free (the amount needed includes a reserve of ${formatBytes(FREE_MARGIN_BYTES)})`
  return { code: 'disk', reason: 'disk-full', message }
}

/** The disk of a path, or of the nearest folder above it that is there. */
export async function diskOf(path: string): Promise<Disk> {
  try {
    const [{ dev }, space] = await Promise.all([stat(path), statfs(path)])
    return { id: dev, freeBytes: freeBytes(space) - FREE_MARGIN_BYTES }
  } catch (error) {
    if (!isMissing(error) || dirname(path) === path) throw error
    return await diskOf(dirname(path))
  }
}
