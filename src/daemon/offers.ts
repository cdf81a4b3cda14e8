/**
 * How features add content to what the core announces, finds and serves.
 */

import type { PeerKey } from '../base/ports.ts'
import type { ParsedQuery, TagSearch } from '../catalog/index.ts'
import type { Downloads } from '../node/download/downloads.ts'
import type { ListedShare } from '../node/share/entries/folder-pages.ts'
import type { Entry } from '../wire/entry.ts'
import type { ListingState } from '../wire/listing.ts'
import type { WireHit } from '../wire/search-message.ts'

export interface Offer {
  /** Its catalog entries, in case the catalog is lost or a cid is unblocked. */
  announced?(): Entry[]
  /** What a peer may browse, or else this node's own users. */
  listedTo?(peer?: PeerKey): ListedShare[]
  listing?(): ListingState
  /** Ids of the public shares that have tags. */
  taggedShares?(): string[]
  publicTags?(): TagSearch | undefined
  /** Of the restricted shares that a peer may fetch. */
  restrictedTags?(peer: string): TagSearch | undefined
  /** Served, and found by this node's own searches, but not announced: those that may match, in small groups. */
  unlisted?(query: ParsedQuery): Iterable<Entry[]>
  /** Cids by which this node is to be found in the DHT. */
  openRoots?(): string[]
  /** A public folder that has this cid and no entry. */
  publicSubfolder?(cid: string): Entry | undefined
  /** The answer to a query for something that is in no catalog. */
  answer?(text: string): WireHit | undefined
  /** Content of which only some blocks are here. */
  partial?: Pick<Downloads, 'find' | 'follow' | 'sourcesOf'>
}

export class Offers extends Set<Offer> {
  all<Value>(ask: (offer: Offer) => Value | Value[] | undefined): Value[] {
    return [...this].flatMap(offer => ask(offer) ?? [])
  }
}
