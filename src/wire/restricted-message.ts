/**
 * Messages of `/p2pnode/restricted/1.0.0`: a provider lists restricted shares to a peer in their audience.
 */
import { type Entry, entryFromWire, entryToWire } from './entry.ts'
import { WireError } from './errors.ts'
import { checkCount, textFromBytes, textToBytes, whole } from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/restricted.js'
import {
  MAX_RESTRICTED_ENTRIES,
  MAX_RESTRICTED_FRAME_BYTES,
  MAX_RESTRICTED_PAGE_ENTRIES,
  MAX_TYPED_QUERY_BYTES
} from './limits.ts'
import { type ListingState, listingFromWire, listingToWire } from './listing.ts'

export interface ListRequest {
  /** A query; empty for all entries. */
  text: string
  limit: number
}

export type RestrictedMessage =
  | { type: 'notice' }
  | ({ type: 'list' } & ListRequest)
  | { type: 'listed'; entries: Entry[]; last: boolean; listing?: ListingState }

const RULES: FrameRules<pb.RestrictedMessage> = {
  field: 'frame',
  maxBytes: MAX_RESTRICTED_FRAME_BYTES,
  lists: { listed: { entries: MAX_RESTRICTED_PAGE_ENTRIES } }
}

export function encodeRestrictedMessage(message: RestrictedMessage): Uint8Array {
  return writeFrame(pb.RestrictedMessage, toWire(message), RULES)
}

export function decodeRestrictedMessage(bytes: Uint8Array): RestrictedMessage {
  const { notice, list, listed } = parseFrame(pb.RestrictedMessage, bytes, RULES)
  if (notice != null) return { type: 'notice' }
  if (list != null)
    return {
      type: 'list',
      text: textFromBytes(list.text, 'text', MAX_TYPED_QUERY_BYTES),
      limit: checkLimit(list.limit)
    }
  if (listed == null) throw new WireError({ code: 'unknown-message', field: 'frame' })
  // Short pages could keep a listing open forever.
  if (!listed.last && listed.entries.length < MAX_RESTRICTED_PAGE_ENTRIES)
    throw new WireError({ code: 'malformed', field: 'entries' })
  const listing = listed.listing === 0 ? {} : { listing: listingFromWire(listed.listing) }
  return { type: 'listed', entries: listed.entries.map(entryFromWire), last: listed.last, ...listing }
}

function toWire(message: RestrictedMessage): Partial<pb.RestrictedMessage> {
  switch (message.type) {
    case 'notice':
      return { notice: {} }
    case 'list':
      return {
        list: {
          text: textToBytes(message.text, 'text', MAX_TYPED_QUERY_BYTES),
          limit: checkLimit(message.limit)
        }
      }
    case 'listed':
      checkCount(message.entries, 'entries', MAX_RESTRICTED_PAGE_ENTRIES)
      return {
        listed: {
          entries: message.entries.map(entryToWire),
          last: message.last,
          listing: listingToWire(message.listing)
        }
      }
  }
}

function checkLimit(limit: number): number {
  return whole(limit, 'limit', 1, MAX_RESTRICTED_ENTRIES)
}
