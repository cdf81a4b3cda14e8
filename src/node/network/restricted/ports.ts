/**
 * The network and storage ports for listings of restricted shares. Rules: ../../wire/SPEC.md, "Restricted
 * shares".
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { ListingState } from '../../../wire/listing.ts'
import type { ListRequest } from '../../../wire/restricted-message.ts'

/** The requester's side of the protocol. */
export interface ListingClient {
  /** Connected peers that have restricted shares for this node, according to their notices. */
  providers(): PeerKey[]
  /** Returns the recently disconnected peers that had restricted shares for this node. */
  disconnectedProviders(): PeerKey[]
  /** Whether, by the peer's last notice, some of those shares have text. */
  hasText(peer: PeerKey): boolean
  /**
   * Yields the entries of a peer's restricted shares in pages, or nothing if the peer does not support
   * listing them. `onListing` is called if those shares also have files without a catalog entry.
   */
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
  /** The peers that have shared this cid with this node. Only the first 16 are kept. */
  peers: PeerKey[]
}

/** `get` and `put` throw when the disk fails. */
export interface RestrictedCidStore {
  get(cid: string): RestrictedCid | undefined
  /** Stores the cids durably before returning. */
  put(cids: readonly RestrictedCid[]): void
  close(): void
}
