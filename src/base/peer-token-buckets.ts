/**
 * Per-peer rate limits with LRU eviction. An evicted peer starts with fresh limits when it returns.
 */
import type { PeerKey } from './ports.ts'
import { setMostRecent } from './set-most-recent.ts'
import { type BucketRate, TokenBucket } from './token-bucket.ts'

/** @typeParam Rates - the rate-limiting state of one peer */
export class PeerRateLimiters<Rates, Peer = PeerKey> {
  readonly #make: (now: number) => Rates
  readonly #maxPeers: number
  /** The state of each peer, least recently used first. */
  readonly #rates = new Map<Peer, Rates>()

  constructor(make: (now: number) => Rates, maxPeers: number) {
    this.#make = make
    this.#maxPeers = maxPeers
  }

  forPeer(peer: Peer, now: number): Rates {
    const rates = this.#rates.get(peer) ?? this.#make(now)
    setMostRecent(this.#rates, peer, rates, this.#maxPeers)
    return rates
  }

  values(): Iterable<Rates> {
    return this.#rates.values()
  }
}

/** A token bucket for each peer. */
export class PeerTokenBuckets extends PeerRateLimiters<TokenBucket> {
  constructor(rate: BucketRate, maxPeers: number) {
    super(now => new TokenBucket(rate, now), maxPeers)
  }
}
