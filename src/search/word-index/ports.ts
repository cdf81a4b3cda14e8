/**
 * The interfaces that the word index depends on. Peers and keys are opaque: the daemon uses PeerIds and
 * digests, the simulator uses numbers.
 */
/** The distance metric between peers and keys. */
export interface DistanceMetric<Peer, Key> {
  /** Returns a negative number if `a` is closer to `key` than `b`, and a positive one if it is farther. */
  compare(key: Key, a: Peer, b: Peer): number
}

/** A provider's claim that it has an item. */
export interface IndexRecord<Peer, Item> {
  provider: Peer
  item: Item
  /** The expiry time on this node's clock, in ms. */
  expiresAt: number
}

export interface FoundItem<Peer, Item> {
  item: Item
  providers: Peer[]
}
