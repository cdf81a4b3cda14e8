/**
 * Converts file system errors to human-readable messages.
 */
import { isTransient, SYSTEM_ERROR_TEXTS, unwrapSuppressedError } from '../../../base/reasons.ts'
import { NodeError } from '../../../node/api/errors.ts'
import { isHungDiskError } from '../../os/disk-gate.ts'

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
 * A `catch` handler for calls whose failure means that the file does not exist. Rethrows a transient error,
 * because the file may well exist then.
 */
export function rethrowIfTransient(error: unknown): undefined {
  if (isTransient(error)) throw error
}

/** Describes the error without the path, in plain words if its code is known. */
export function describeDiskError(thrown: unknown): string {
  const error = unwrapSuppressedError(thrown)
  const code = isHungDiskError(error) ? undefined : errorCode(error)
  const description = code == null ? undefined : SYSTEM_ERROR_TEXTS[code]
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
