/**
 * What each peer may still cost. Whoever was silent longest makes room for another, and starts afresh.
 */
import type { PeerKey } from './ports.ts'
import { setMostRecent } from './set-most-recent.ts'
import { type BucketRate, TokenBucket } from './token-bucket.ts'

/** @typeParam Rates - whatever is counted for one peer */
export class PeerRates<Rates, Peer = PeerKey> {
  readonly #make: (now: number) => Rates
  readonly #maxPeers: number
  /** In order of last use. */
  readonly #rates = new Map<Peer, Rates>()

  constructor(make: (now: number) => Rates, maxPeers: number) {
    this.#make = make
    this.#maxPeers = maxPeers
  }

  of(peer: Peer, now: number): Rates {
    const rates = this.#rates.get(peer) ?? this.#make(now)
    setMostRecent(this.#rates, peer, rates, this.#maxPeers)
    return rates
  }

  values(): Iterable<Rates> {
    return this.#rates.values()
  }
}

/** A token bucket for each peer. */
export class PeerBuckets extends PeerRates<TokenBucket> {
  constructor(rate: BucketRate, maxPeers: number) {
    super(now => new TokenBucket(rate, now), maxPeers)
  }
}
