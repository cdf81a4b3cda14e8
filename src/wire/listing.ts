/**
 * Fields with which a provider says whether its answer is whole. Heads, receipts and the library protocol share them.
 */
import { type Bytes, textFromBytes, textToBytes } from './fields.ts'
import { MAX_CURSOR_BYTES } from './limits.ts'

const LISTINGS = ['whole', 'scanning', 'partial'] as const

/** Whether every public file has an entry. `scanning`: not yet. `partial`: some exceed a limit of the catalog. */
export type ListingState = (typeof LISTINGS)[number]

export function listingToWire(listing: ListingState = 'whole'): number {
  return LISTINGS.indexOf(listing)
}

/** An unknown value does not claim completeness. */
export function listingFromWire(value: number): ListingState {
  return LISTINGS[value] ?? 'partial'
}

export function cursorToWire(cursor = ''): Bytes {
  return textToBytes(cursor, 'cursor', MAX_CURSOR_BYTES)
}

export function cursorFromWire(bytes: Uint8Array): { cursor?: string } {
  return bytes.length === 0 ? {} : { cursor: textFromBytes(bytes, 'cursor', MAX_CURSOR_BYTES) }
}
