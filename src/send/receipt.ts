/**
 * What a receiver's report proves.
 */
import type { DeliveryReceipt } from '../wire/send-message.ts'

/**
 * - `partial`: it finished, but chose not to save some files
 * - `no-empty-folders`: it saved every file, but its version drops empty folders
 * - `unverified`: its version reports a file that it skipped as received
 */
export type DeliveryVerdict =
  | 'receiving'
  | 'arrived'
  | 'failed'
  | 'partial'
  | 'no-empty-folders'
  | 'unverified'

export interface ReceiptContext {
  /** Bytes that were offered. */
  size: number
  hasEmptyFolders: boolean
  /** The receiver has reported a running download before. */
  hasStarted: boolean
}

export function classifyReceipt(
  { bytes, all, outcome }: DeliveryReceipt,
  context: ReceiptContext
): DeliveryVerdict {
  if (outcome === 'failed' || outcome === 'corrupt') return 'failed'
  if (outcome === 'partial') return 'partial'
  if (!all) return 'receiving'
  if (bytes !== context.size) return 'partial'
  if (outcome === 'saved') return 'arrived'
  // Receivers that send no outcome set `all` whenever their download ends without an error.
  if (!context.hasStarted) return 'unverified'
  return context.hasEmptyFolders ? 'no-empty-folders' : 'arrived'
}
