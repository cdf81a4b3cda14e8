import * as form from './form.ts'
import { MAX_CURSOR_BYTES } from './limits.ts'

const LISTINGS = ['whole', 'scanning', 'partial'] as const

/**
 * Whether every public file of a provider has a catalog entry. `scanning`: not yet. `partial`: some exceed a
 * limit of the catalog.
 */
export type ListingState = (typeof LISTINGS)[number]

export const LISTING_STATE_CODEC: form.FieldCodec<ListingState, number> = {
  toWire: listingToWire,
  fromWire: listingFromWire
}
export const CURSOR_CODEC = form.optionalAsEmpty(form.text(MAX_CURSOR_BYTES), form.NO_BYTES)

export function listingToWire(listing: ListingState = 'whole'): number {
  return LISTINGS.indexOf(listing)
}

/** Decodes an unknown value as `partial`, so that it never implies a complete listing. */
function listingFromWire(value: number): ListingState {
  return LISTINGS[value] ?? 'partial'
}
