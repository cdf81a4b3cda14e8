/**
 * Distinguishes bugs from the failures that a node expects, such as timeouts and malformed input.
 */

/** Starts the log message of a programming error. */
export const PROGRAMMING_ERROR_PREFIX = 'internal error in '
/**
 * The `node:diagnostics_channel` that receives each logged programming error as text. The test suite
 * subscribes to it.
 */
export const PROGRAMMING_ERROR_CHANNEL = 'p2pnode:programming-error'

/** Does not inspect causes: code that wraps an error, as a decoder does, has expected it. */
export function isProgrammingError(error: unknown): error is Error {
  if (!Error.isError(error)) return false
  if (error instanceof ReferenceError || error.name === 'AssertionError') return true
  if (!(error instanceof TypeError)) return false

  // Node.js also throws TypeErrors for invalid URLs, paths and UTF-8, with a code, and for a failed `fetch`,
  // with a cause.
  return 'code' in error ? error.code === 'ERR_INVALID_ARG_TYPE' : error.cause === undefined
}
