/**
 * The local checks of `doctor`: whether the folders are writable, and how much disk space is free.
 */

import { dirname } from 'node:path'
import { type Problem, reasonOf, withReason } from '../../base/reasons.ts'
import type { DoctorCheck } from '../../node/api/api.ts'
import type { MachineCheck } from '../../node/network/node-ports.ts'
import { isHungDiskError } from '../os/disk-gate.ts'
import { freeBytes } from '../os/free-space.ts'
import { access, constants, mkdir, stat, statfs } from '../os/user-fs.ts'

/** Threshold for the low disk space warning, in bytes. */
const LOW_SPACE_BYTES = 1024 * 1024 * 1024

export function localDoctorChecks(
  folders: { data: string; downloads: string },
  checkMounted?: (path: string) => Promise<void>
): MachineCheck {
  return {
    run: async signal => {
      signal.throwIfAborted()
      return [
        await checkFolder('data folder', folders.data),
        await checkFolder('downloads', folders.downloads, checkMounted)
      ]
    }
  }
}

/**
 * Returns why a folder is not writable (e.g. it belongs to root) or, if it does not exist yet, why it cannot
 * be created.
 */
export async function whyNotWritable(path: string): Promise<Problem | undefined> {
  try {
    await access(path, constants.W_OK)
    return undefined
  } catch (error) {
    // An unresponsive disk has its own warning, which clears when the disk recovers.
    if (isHungDiskError(error)) return undefined
    const exists = (error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path
    // Windows reports ENOENT, not ENOTDIR, for a path below a file.
    const isBelowFile = !exists && (await stat(dirname(path)).catch(() => undefined))?.isFile() === true
    return exists || isBelowFile
      ? notWritableProblem(path, error as Error)
      : await whyNotWritable(dirname(path))
  }
}

async function checkFolder(
  name: string,
  path: string,
  checkMounted?: (path: string) => Promise<void>
): Promise<DoctorCheck> {
  try {
    await checkMounted?.(path)
    // On Windows, mkdir fails for the root of a drive.
    if (dirname(path) !== path) await mkdir(path, { recursive: true })
    await access(path, constants.W_OK)
    const free = freeBytes(await statfs(path))
    const freeText =
      free === Infinity ? 'the disk does not report its size' : `${(free / 1e9).toFixed(1)} GB free`
    if (free < LOW_SPACE_BYTES)
      return { name, ok: false, detail: `${path}: only ${freeText}`, reason: 'disk-low' }
    return { name, ok: true, detail: `${path}: ${freeText}` }
  } catch (error) {
    const { message, reason } = notWritableProblem(path, error as Error)
    return { name, ok: false, detail: message, ...withReason(reason) }
  }
}

function notWritableProblem(path: string, error: NodeJS.ErrnoException): Problem {
  const { code, message } = error
  const user = process.getuid?.()
  const isDenied = (code === 'EACCES' || code === 'EPERM') && user !== undefined
  const reason = isDenied
    ? `permission denied; the folder must be owned and writable by the user with id ${user}`
    : message
  return { message: `${path} cannot be written: ${reason}`, reason: reasonOf(error) }
}
