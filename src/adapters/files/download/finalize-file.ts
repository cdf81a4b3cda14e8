/**
 * Gives a finished file its final name. An existing file is never overwritten unless the caller requests it,
 * even if another process takes the name at the same moment.
 */
import { linkSync, renameSync, unlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isMainThread } from 'node:worker_threads'
import { numberedName } from '../../../content/safe-name.ts'
import type { OnExists } from '../../../node/api/api.ts'
import { conflictError } from '../../../node/api/errors.ts'
import type { FinalizeResult } from '../../../node/files/saving/ports.ts'
import { retryWhileFileInUse } from '../../os/rename.ts'
import { link, rename, unlink, writeFile } from '../../os/user-fs.ts'
import { errorCode } from '../common/disk-error.ts'

/** The highest number tried for `name (2).ext`. The value is a guess. */
const MAX_NUMBER = 10_000

/**
 * Error codes of file systems that have no hard links: FAT, some network disks, Android; exFAT on Windows
 * (EISDIR).
 */
const NO_LINKS = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK', 'EXDEV', 'EINVAL', 'EISDIR'])

/** File operations for this thread. Synchronous calls are cheaper, but only a worker may block on a disk. */
const disk = isMainThread
  ? { link, rename, unlink, writeFile }
  : { link: linkSync, rename: renameSync, unlink: unlinkSync, writeFile: writeFileSync }

/**
 * Moves `from` to `target`, which must be in the same folder or at least on the same disk.
 *
 * @param isReserved - whether a path counts as taken although no file exists there
 * @throws NodeError `conflict` if the target exists and `onExists` is `fail`
 */
export async function finalizeFile(
  from: string,
  target: string,
  onExists: OnExists,
  isReserved?: (path: string) => boolean
): Promise<FinalizeResult> {
  if (onExists === 'overwrite') {
    await retryWhileFileInUse(() => disk.rename(from, target), target)
    return { path: target, placed: true }
  }
  for (let number = 1; number <= MAX_NUMBER; number++) {
    const path = number === 1 ? target : join(dirname(target), numberedName(basename(target), number))
    if (isReserved?.(path) !== true && (await moveIfFree(from, path))) return { path, placed: true }
    if (onExists === 'fail') throw conflictError(`${target} already exists`)
    if (onExists === 'skip') {
      await retryWhileFileInUse(() => disk.unlink(from))
      return { path: target, placed: false }
    }
  }
  throw conflictError(`${target} already exists, and so do ${MAX_NUMBER} numbered copies`)
}

/** Moves a file unless `to` exists. Uses `link`, which unlike `rename` never replaces an existing file. */
async function moveIfFree(from: string, to: string): Promise<boolean> {
  const addLink = async (): Promise<void> => await disk.link(from, to)
  const outcome = await retryWhileFileInUse(() => addLink().then(() => 'linked', whyNotLinked))
  if (outcome === 'no-links') return await moveByReservation(from, to)
  if (outcome === 'linked') await retryWhileFileInUse(() => disk.unlink(from))
  return outcome === 'linked'
}

export function tryLink(from: string, to: string): 'linked' | 'taken' | 'no-links' {
  try {
    linkSync(from, to)
    return 'linked'
  } catch (error) {
    return whyNotLinked(error)
  }
}

function whyNotLinked(error: unknown): 'taken' | 'no-links' {
  const code = errorCode(error) ?? ''
  if (code === 'EEXIST') return 'taken'
  if (NO_LINKS.has(code)) return 'no-links'
  throw error
}

/** Reserves the name by creating an empty file, then renames `from` over that file. */
async function moveByReservation(from: string, to: string): Promise<boolean> {
  try {
    await disk.writeFile(to, '', { flag: 'wx' })
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false
    throw error
  }
  await retryWhileFileInUse(() => disk.rename(from, to), to)
  return true
}
