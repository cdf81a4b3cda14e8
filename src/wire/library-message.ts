/**
 * Messages of `/p2pnode/library/1.0.0`: one request to a provider, and one answer.
 */
import { type Entry, entryFromWire, entryToWire } from './entry.ts'
import { checkCount, count, MAX_UINT32, textFromBytes, textToBytes, whole } from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/library.js'
import { MAX_FOUND_ENTRIES, MAX_LIBRARY_FRAME_BYTES, MAX_TYPED_QUERY_BYTES } from './limits.ts'
import { cursorFromWire, cursorToWire, type ListingState, listingFromWire, listingToWire } from './listing.ts'

export interface FindRequest {
  text: string
  /** From the previous answer. */
  cursor?: string | undefined
  limit: number
}

/** Some of a provider's own matches. A page without entries may have a cursor. */
export interface FoundPage {
  entries: Entry[]
  /** Undefined: there are no more matches. */
  cursor?: string | undefined
  listing: ListingState
  /** How many public files the provider has. */
  files: number
}

export type LibraryMessage =
  | ({ type: 'find' } & FindRequest)
  | ({ type: 'found' } & FoundPage)
  | { type: 'busy'; retryMs: number }
  | { type: 'unsupported' }

const RULES: FrameRules<pb.LibraryMessage> = {
  field: 'frame',
  maxBytes: MAX_LIBRARY_FRAME_BYTES,
  lists: { found: { entries: MAX_FOUND_ENTRIES } }
}

export function encodeLibraryMessage(message: LibraryMessage): Uint8Array {
  return writeFrame(pb.LibraryMessage, toWire(message), RULES)
}

/** A message of an unknown kind is read as `unsupported`, so that later versions can add requests. */
export function decodeLibraryMessage(bytes: Uint8Array): LibraryMessage {
  const { find, found, busy } = parseFrame(pb.LibraryMessage, bytes, RULES)
  if (find != null)
    return {
      type: 'find',
      text: textFromBytes(find.text, 'text', MAX_TYPED_QUERY_BYTES),
      ...cursorFromWire(find.cursor),
      limit: checkLimit(find.limit)
    }
  if (found != null)
    return {
      type: 'found',
      entries: found.entries.map(entryFromWire),
      ...cursorFromWire(found.cursor),
      listing: listingFromWire(found.listing),
      files: count(found.files, 'files')
    }
  return busy == null ? { type: 'unsupported' } : { type: 'busy', retryMs: busy.retryMs }
}

function toWire(message: LibraryMessage): pb.LibraryMessage {
  switch (message.type) {
    case 'find':
      return {
        find: {
          text: textToBytes(message.text, 'text', MAX_TYPED_QUERY_BYTES),
          cursor: cursorToWire(message.cursor),
          limit: checkLimit(message.limit)
        }
      }
    case 'found':
      checkCount(message.entries, 'entries', MAX_FOUND_ENTRIES)
      return {
        found: {
          entries: message.entries.map(entryToWire),
          cursor: cursorToWire(message.cursor),
          listing: listingToWire(message.listing),
          files: count(message.files, 'files')
        }
      }
    case 'busy':
      return { busy: { retryMs: whole(message.retryMs, 'retryMs', 0, MAX_UINT32) } }
    case 'unsupported':
      return { unsupported: {} }
  }
}

function checkLimit(limit: number): number {
  return whole(limit, 'limit', 1, MAX_FOUND_ENTRIES)
}
