/**
 * Errors of the file system in words for people.
 */
import { firstFailure } from '../../../base/reasons.ts'
import { NodeError } from '../../../node/api/errors.ts'
import { isHungDisk } from '../../os/disk-gate.ts'

const MEANINGS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EROFS: 'the disk is read-only',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOENT: 'it does not exist',
  ENOTDIR: 'a part of its path is not a folder',
  // Of a folder that was to be made.
  EEXIST: 'a part of its path is not a folder',
  EISDIR: 'it is a folder',
  EMFILE: 'too many open files',
  ENAMETOOLONG: 'its name is too long',
  EFBIG: 'the file system does not allow files of this size',
  EIO: 'the disk reported an I/O error'
}

/** A file that cannot be there at all: its name, its size or its place is wrong for this disk. */
const LASTING = new Set(['EFBIG', 'ENAMETOOLONG', 'EISDIR', 'ENOTDIR', 'EEXIST'])

/** The system's code, such as `ENOENT`, of something caught. */
export function errorCode(thrown: unknown): string | undefined {
  const error = firstFailure(thrown)
  const code = error instanceof Error && 'code' in error ? error.code : undefined
  return typeof code === 'string' ? code : undefined
}

export function isMissing(error: unknown): boolean {
  const code = errorCode(error)
  return code === 'ENOENT' || code === 'ENOTDIR'
}

/** It says nothing about the file: no more can be open just now, or a disk or the way to it does not answer. */
export function isTransient(error: unknown): boolean {
  return [
    'EMFILE',
    'ENFILE',
    'ENOMEM',
    'EAGAIN',
    'EBUSY',
    'EIO',
    'ESTALE',
    'ETIMEDOUT',
    'EHOSTDOWN',
    'ENOTCONN'
  ].includes(errorCode(error) ?? '')
}

/** What went wrong, without the path and in words where there are some. */
export function describeDiskError(thrown: unknown): string {
  const error = firstFailure(thrown)
  const code = isHungDisk(error) ? undefined : errorCode(error)
  const words = code == null ? undefined : MEANINGS[code]
  return words ?? code ?? (error instanceof Error ? error.message : String(error))
}

/** NodeError `disk` that names the path. One that is a NodeError already stays as it is. */
export function diskError(thrown: unknown, doing: string, path: string): NodeError {
  const error = firstFailure(thrown)
  if (error instanceof NodeError) return error
  const message = `cannot ${doing} ${path}: ${describeDiskError(error)}`
  const lasting = LASTING.has(errorCode(error) ?? '') ? { isLasting: true as const } : {}
  return new NodeError(
    { code: 'disk', message, ...lasting, ...(isHungDisk(error) && { isAway: true }) },
    { cause: error }
  )
}
