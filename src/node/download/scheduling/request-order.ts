/**
 * Decides whether a running download may send its next request to a source. Few bulk bytes are requested ahead, because a request
 * cannot be overtaken once it is sent. Pure.
 */
import { BLOCK_BYTES } from '../../../wire/limits.ts'

/** While a reader waits for a source, other downloads send it one bulk request in this time, ms. */
export const BULK_INTERVAL_MS = 20_000
/** Bulk bytes that may be open at a source that has delivered nothing recently. */
const MIN_OPEN_BYTES = 64 * 1024

export interface PendingRequest {
  /** It is for one of a reader's next blocks, or for a download of at most one block. */
  isPrompt: boolean
  /** The reader of another file lacks one of its next blocks from this source. */
  isBehindReader: boolean
  /** No other file has open or waiting bulk requests at this source. */
  isAlone: boolean
}

export interface SourceLoad {
  /** Requested in bulk, and not received yet. */
  openBytes: number
  /** Received in about the last two seconds. */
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
  if (isBehindReader) return now - bulkAt >= BULK_INTERVAL_MS
  return openBytes <= Math.max(recentBytes, isAlone ? BLOCK_BYTES : MIN_OPEN_BYTES)
}
