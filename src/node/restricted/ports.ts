/**
 * What listings of restricted shares need from the network and the disk. Rules: ../../wire/SPEC.md, "Restricted shares".
 */
import type { PeerKey } from '../../base/ports.ts'
import type { Entry } from '../../wire/entry.ts'
import type { ListingState } from '../../wire/listing.ts'
import type { ListRequest } from '../../wire/restricted-message.ts'

/** The requester's side of the protocol. */
export interface ListingClient {
  /** Connected peers that have restricted shares for this node, according to their notices. */
  providers(): PeerKey[]
  /** Those that had some, and have recently disconnected. */
  absent(): PeerKey[]
  /** Yields pages; none from a peer that lacks the protocol. `onListing`: its shares have files without an entry. */
  list(
    peer: PeerKey,
    request: ListRequest,
    signal: AbortSignal,
    onListing?: (listing: ListingState) => void
  ): AsyncIterable<Entry[]>
}

export interface RestrictedCid {
  cid: string
  name?: string | undefined
  /** The peers that offer it to this node. */
  peers: PeerKey[]
}

/** `get` and `put` throw when the disk fails. */
export interface RestrictedCidStore {
  get(cid: string): RestrictedCid | undefined
  /** Durable when it returns. */
  put(cids: readonly RestrictedCid[]): void
  close(): void
}

/** The list that versions up to 0.3.0 write. */
export interface LegacyCidList {
  load(): Promise<RestrictedCid[]>
  remove(): Promise<void>
}
