/**
 * A rate limit that all neighbours share. One neighbour can use at most half, so that the other half remains
 * for the rest.
 */
import { PeerRateLimiters } from './peer-token-buckets.ts'
import type { PeerKey } from './ports.ts'
import { type BucketRate, TokenBucket } from './token-bucket.ts'

const NEIGHBOUR_SHARE = 0.5
/**
 * Maximum neighbours tracked, which is as many as a node can have. The least recently active one is evicted.
 */
export const MAX_BUDGETED_NEIGHBOURS = 256

export type BudgetVerdict = 'forward' | 'over-budget' | 'over-neighbour-share'

export class SharedBudget<Peer = PeerKey> {
  readonly #all: TokenBucket
  readonly #neighbours: PeerRateLimiters<TokenBucket, Peer>

  constructor(rate: BucketRate, now: number) {
    const share = { perSecond: rate.perSecond * NEIGHBOUR_SHARE, burst: rate.burst * NEIGHBOUR_SHARE }
    this.#all = new TokenBucket(rate, now)
    this.#neighbours = new PeerRateLimiters(at => new TokenBucket(share, at), MAX_BUDGETED_NEIGHBOURS)
  }

  /** Decides whether a neighbour's message may be forwarded, and charges its cost only if so. */
  take(from: Peer, cost: number, now: number): BudgetVerdict {
    const own = this.#neighbours.forPeer(from, now)
    if (own.waitMs(cost, now) > 0) return 'over-neighbour-share'
    if (!this.#all.take(cost, now)) return 'over-budget'
    own.take(cost, now)
    return 'forward'
  }
}
