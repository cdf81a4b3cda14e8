/**
 * Converts file system errors to human-readable messages.
 */
import { unwrapSuppressedError } from '../../../base/reasons.ts'
import { NodeError } from '../../../node/api/errors.ts'
import { isHungDiskError } from '../../os/disk-gate.ts'

const DESCRIPTIONS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EROFS: 'the disk is read-only',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOENT: 'it does not exist',
  ENOTDIR: 'a part of its path is not a folder',
  // Raised when creating a folder.
  EEXIST: 'a part of its path is not a folder',
  EISDIR: 'it is a folder',
  EMFILE: 'too many open files',
  ENAMETOOLONG: 'its name is too long',
  EFBIG: 'the file system does not allow files of this size',
  EIO: 'the disk reported an I/O error'
}

/** Error codes that a retry cannot fix: the file's name, size or path is invalid for this disk. */
const PERMANENT_CODES = new Set(['EFBIG', 'ENAMETOOLONG', 'EISDIR', 'ENOTDIR', 'EEXIST'])

/** Returns the system error code, such as `ENOENT`, of a caught value. */
export function errorCode(thrown: unknown): string | undefined {
  const error = unwrapSuppressedError(thrown)
  const code = Error.isError(error) && 'code' in error ? error.code : undefined
  return typeof code === 'string' ? code : undefined
}

export function isMissing(error: unknown): boolean {
  const code = errorCode(error)
  return code === 'ENOENT' || code === 'ENOTDIR'
}

/**
 * Whether the error is unrelated to the file itself, e.g. too many files are open, or the disk or its
 * connection is not responding.
 */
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

/** Describes the error without the path, in plain words if its code is known. */
export function describeDiskError(thrown: unknown): string {
  const error = unwrapSuppressedError(thrown)
  const code = isHungDiskError(error) ? undefined : errorCode(error)
  const description = code == null ? undefined : DESCRIPTIONS[code]
  return description ?? code ?? (Error.isError(error) ? error.message : String(error))
}

/** Wraps an error in a NodeError `disk` that names the path. Returns an existing NodeError unchanged. */
export function diskError(thrown: unknown, action: string, path: string): NodeError {
  const error = unwrapSuppressedError(thrown)
  if (error instanceof NodeError) return error
  const message = `cannot ${action} ${path}: ${describeDiskError(error)}`
  const lasting = PERMANENT_CODES.has(errorCode(error) ?? '') ? { isLasting: true as const } : {}
  return new NodeError(
    { code: 'disk', message, ...lasting, ...(isHungDiskError(error) && { isAway: true }) },
    { cause: error }
  )
}
