import type { PeerKey } from '../base/ports.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/catalog.js'
import { HASH_BYTES, MAX_ENVELOPE_BYTES, MAX_HEAD_TTL_S, MAX_PAGES } from './limits.ts'
import { LISTING, type ListingState } from './listing.ts'

/** A provider's numbered statement about all its entries. What is signed is its encoding, which travels byte for byte. */
export interface Head {
  provider: PeerKey
  nickname: string
  /** Grows with every statement: `max(last + 1, ms since the epoch)`. */
  seq: number
  /** Seconds from receipt for which it holds. */
  ttlS: number
  files: number
  bytes: number
  /** Bytes that the provider offers to keep for others and that are free. */
  pledgeFree: number
  pageCount: number
  /** sha2-256 over the page hashes, in order. */
  pagesRoot: Uint8Array
  /** Undefined: `integer`. */
  listing?: ListingState | undefined
  /** How many of `files` are folders. Undefined: the provider is a released node, without the library protocol. */
  folders?: number | undefined
  /** Its files also match by their tags, which are not in its pages. */
  hasTags?: true | undefined
  /** The members of its group may keep its pages while it is offline. */
  isKept?: true | undefined
  /** Of a goodbye: the head whose pages stay kept. */
  keepsSeq?: number | undefined
}

/** A head whose signature was checked, with the envelope that carries it. */
export interface SignedHead {
  head: Head
  envelope: Uint8Array
}

const HEAD = form.record<Head, pb.Head>({
  seq: form.integer(1, Number.MAX_SAFE_INTEGER),
  ttlS: form.integer(0, MAX_HEAD_TTL_S),
  files: form.count,
  bytes: form.count,
  pledgeFree: form.count,
  pageCount: form.integer(0, MAX_PAGES),
  provider: form.peer,
  nickname: form.nickname,
  pagesRoot: form.fixedBytes(HASH_BYTES),
  listing: form.orEmpty(LISTING, 0),
  folders: form.optional(form.count),
  hasTags: form.optionalFlag,
  isKept: form.optionalFlag,
  keepsSeq: form.optional(form.count)
})

/** Payload of a signed envelope. Whether the signer is the provider, and whether `seq` is of our time, is for the caller to check. */
export const [encodeHead, decodeHead] = codecOf(pb.Head, HEAD, MAX_ENVELOPE_BYTES, 'head')
