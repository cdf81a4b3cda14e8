/**
 * Receipts: what a provider signs about its answer to a flooded query.
 */
import { createHash } from 'node:crypto'
import type { PeerKey } from '../base/ports.ts'
import type { Entry } from './entry.ts'
import { bytesToHex, count, exactly, hexToBytes, textFromBytes, textToBytes, whole } from './fields.ts'
import type * as pb from './generated/search.js'
import { peerFromBytes, peerToBytes } from './ids.ts'
import { MAX_QUERY_HITS, MAX_TYPED_QUERY_BYTES, RECEIPT_DIGEST_BYTES, SIGNATURE_BYTES } from './limits.ts'
import { cursorFromWire, cursorToWire, type ListingState, listingFromWire, listingToWire } from './listing.ts'

/** The part of a query that asks providers for receipts. */
export interface ReceiptRequest {
  /** The query as it was typed, if `text` had to be shortened. */
  wholeText?: string | undefined
  /** Only this provider answers, starting at `cursor`. */
  only?: PeerKey | undefined
  cursor?: string | undefined
}

export interface Receipt {
  provider: PeerKey
  /** Of the hits that the provider sent; see `entriesDigest`. */
  count: number
  digest: string
  /** It had no time to search. */
  busy: boolean
  listing: ListingState
  files: number
  /** Undefined: there are no more matches. */
  cursor?: string | undefined
  signature: Uint8Array
}

/** Does not depend on their order, which relays may change. Hex. */
export function entriesDigest(entries: readonly Entry[]): string {
  const lines = entries
    .map(({ cid, path, size, mime, modified }) =>
      Buffer.from(`${[cid, path, size, mime, modified].join('\0')}\0`)
    )
    .sort(Buffer.compare)
  const digest = createHash('sha256').update(Buffer.concat(lines)).digest()
  return bytesToHex(digest.subarray(0, RECEIPT_DIGEST_BYTES))
}

/** The signed bytes. They include the parts of the question that the query's id does not cover. */
export function receiptPayload(
  id: string,
  asked: ReceiptRequest,
  { count, digest, busy, listing, files, cursor = '' }: Omit<Receipt, 'signature'>
): Uint8Array {
  const question = [id, asked.wholeText ?? '', asked.cursor ?? '']
  const answer = [count, digest, Number(busy), listingToWire(listing), files, cursor]
  const parts = [...question, ...answer].map(part => `${Buffer.byteLength(String(part))}:${part}`)
  return Buffer.from(`/p2pnode/receipt/1\n${parts.join('')}`)
}

export function requestToWire({ wholeText = '', only, cursor }: ReceiptRequest): pb.Receipts {
  return {
    wholeText: textToBytes(wholeText, 'wholeText', MAX_TYPED_QUERY_BYTES),
    only: only === undefined ? new Uint8Array() : peerToBytes(only, 'only'),
    cursor: cursorToWire(cursor)
  }
}

export function requestFromWire({ wholeText, only, cursor }: pb.Receipts): ReceiptRequest {
  return {
    ...(wholeText.length > 0 && { wholeText: textFromBytes(wholeText, 'wholeText', MAX_TYPED_QUERY_BYTES) }),
    ...(only.length > 0 && { only: peerFromBytes(only, 'only') }),
    ...cursorFromWire(cursor)
  }
}

export function receiptToWire(receipt: Receipt): pb.Receipt {
  return {
    provider: peerToBytes(receipt.provider, 'provider'),
    count: whole(receipt.count, 'count', 0, MAX_QUERY_HITS),
    digest: hexToBytes(receipt.digest, 'digest', RECEIPT_DIGEST_BYTES),
    busy: receipt.busy,
    listing: listingToWire(receipt.listing),
    files: count(receipt.files, 'files'),
    cursor: cursorToWire(receipt.cursor),
    signature: exactly(receipt.signature, 'signature', SIGNATURE_BYTES)
  }
}

export function receiptFromWire(wire: pb.Receipt): Receipt {
  return {
    provider: peerFromBytes(wire.provider, 'provider'),
    count: whole(wire.count, 'count', 0, MAX_QUERY_HITS),
    digest: bytesToHex(exactly(wire.digest, 'digest', RECEIPT_DIGEST_BYTES)),
    busy: wire.busy,
    listing: listingFromWire(wire.listing),
    files: count(wire.files, 'files'),
    ...cursorFromWire(wire.cursor),
    signature: exactly(wire.signature, 'signature', SIGNATURE_BYTES)
  }
}
