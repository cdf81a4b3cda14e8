/**
 * Decides whether a running download may send its next request to a source. Few bytes of bulk (non-prompt)
 * requests are kept in flight, because a request cannot be overtaken once it is sent. Pure.
 */
import { BLOCK_BYTES } from '../../../../wire/limits.ts'

/**
 * The interval between bulk requests of other downloads to a source while a reader is waiting for that
 * source, in ms.
 */
export const BULK_REQUEST_INTERVAL_MS = 20_000
/** The bulk bytes that may be in flight from a source that has delivered nothing recently. */
const MIN_OPEN_BYTES = 64 * 1024

export interface PendingRequest {
  /** Whether the request is for one of a reader's next blocks, or for a download of at most one block. */
  isPrompt: boolean
  /** Whether the reader of another file needs one of its next blocks from this source. */
  isBehindReader: boolean
  /** Whether no other file has open or waiting bulk requests at this source. */
  isAlone: boolean
}

export interface SourceLoad {
  /** The bytes of bulk requests that have not been received yet. */
  openBytes: number
  /** The bytes received in about the last two seconds. */
  recentBytes: number
  /** When the last bulk request was sent. */
  bulkAt: number
}

export function mayRequest(
  { isPrompt, isBehindReader, isAlone }: PendingRequest,
  { openBytes, recentBytes, bulkAt }: SourceLoad,
  now: number
): boolean {
  if (isPrompt) return true
  if (isBehindReader) return now - bulkAt >= BULK_REQUEST_INTERVAL_MS
  return openBytes <= Math.max(recentBytes, isAlone ? BLOCK_BYTES : MIN_OPEN_BYTES)
}
