/**
 * Limits the CPU time that this node spends on responses to its neighbours. Message counts are a poor measure
 * of that cost: a query for a common word scans 100,000 entries, and an untrusted peer can send hundreds per
 * second.
 */

import { PeerTokenBuckets } from '../../../base/peer-token-buckets.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { TokenBucket } from '../../../base/token-bucket.ts'

/** The budget for all neighbours combined, in ms of CPU time: less than half of a core. */
export const RESPONSE_CPU_RATE = { perSecond: 400, burst: 1_000 }
/**
 * The CPU time allowed for responses to one neighbour, in ms. Eight neighbours sending worst-case queries can
 * exhaust RESPONSE_CPU_RATE. The burst allows several quick searches from a user who is typing.
 */
export const NEIGHBOUR_RESPONSE_CPU_RATE = { perSecond: 50, burst: 250 }
/**
 * The CPU time allowed for responses to one peer's direct requests, in ms. The peer may page through a large
 * library.
 */
const REQUESTER_RESPONSE_CPU_RATE = { perSecond: 200, burst: 500 }
/**
 * The maximum number of tracked neighbours, including former ones. The least recently active one is evicted.
 */
const MAX_NEIGHBOURS = 256

/** A `query` is sent to many nodes; a `request` is addressed to this node only. */
export type ResponseKind = 'query' | 'request'

export class ResponseCpuBudget {
  readonly #all: TokenBucket
  readonly #peers = {
    query: new PeerTokenBuckets(NEIGHBOUR_RESPONSE_CPU_RATE, MAX_NEIGHBOURS),
    request: new PeerTokenBuckets(REQUESTER_RESPONSE_CPU_RATE, MAX_NEIGHBOURS)
  }

  constructor(now: number) {
    this.#all = new TokenBucket(RESPONSE_CPU_RATE, now)
  }

  /**
   * Whether any CPU budget is left for responding to `peer`. The cost of a response is known only after it is
   * computed.
   */
  hasBudget(peer: PeerKey, now: number, kind: ResponseKind = 'query'): boolean {
    return this.#all.available(now) > 0 && this.#peers[kind].forPeer(peer, now).available(now) > 0
  }

  /** Returns the time until the budget allows a request from this peer, in ms. */
  waitMs(peer: PeerKey, now: number): number {
    return Math.max(this.#all.waitMs(1, now), this.#peers.request.forPeer(peer, now).waitMs(1, now))
  }

  /**
   * Runs `work` and charges the peer for this thread's CPU time, not wall time, so that a busy machine does
   * not count against the peer.
   */
  charge<Result>(peer: PeerKey, work: () => Result, now: () => number, kind: ResponseKind = 'query'): Result {
    const start = process.threadCpuUsage()
    try {
      return work()
    } finally {
      const { user, system } = process.threadCpuUsage(start)
      this.recordUsage(peer, (user + system) / 1_000, now(), kind)
    }
  }

  recordUsage(peer: PeerKey, ms: number, now: number, kind: ResponseKind = 'query'): void {
    this.#all.charge(ms, now)
    this.#peers[kind].forPeer(peer, now).charge(ms, now)
  }
}
