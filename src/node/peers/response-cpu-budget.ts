/**
 * How long this node may work on answers to its neighbours. What a query costs in messages says little of that: one
 * for a common word, which a stranger can send hundreds of times a second, looks at 100,000 entries.
 */

import { PeerBuckets } from '../../base/peer-buckets.ts'
import type { PeerKey } from '../../base/ports.ts'
import { TokenBucket } from '../../base/token-bucket.ts'

/** For all neighbours together: ms of work. Less than half of a core. */
export const RESPONSE_CPU_RATE = { perSecond: 400, burst: 1_000 }
/** For one of them: eight that ask for the worst can take it all. Some searches at once of a person who types. */
export const NEIGHBOUR_RESPONSE_CPU_RATE = { perSecond: 50, burst: 250 }
/** For one peer that asks this node alone, and may page through a large library. */
const REQUESTER_ANSWER_TIME = { perSecond: 200, burst: 500 }
/** Neighbours whose time is known, those who left included; the one silent longest makes room. */
const MAX_NEIGHBOURS = 256

/** `query`: sent to many nodes. `request`: addressed to this one. */
export type ResponseKind = 'query' | 'request'

export class ResponseCpuBudget {
  readonly #all: TokenBucket
  readonly #peers = {
    query: new PeerBuckets(NEIGHBOUR_RESPONSE_CPU_RATE, MAX_NEIGHBOURS),
    request: new PeerBuckets(REQUESTER_ANSWER_TIME, MAX_NEIGHBOURS)
  }

  constructor(now: number) {
    this.#all = new TokenBucket(RESPONSE_CPU_RATE, now)
  }

  /** Whether there is time for a query of this neighbour. How much it takes is known only afterwards. */
  isLeft(peer: PeerKey, now: number, kind: ResponseKind = 'query'): boolean {
    return this.#all.available(now) > 0 && this.#peers[kind].of(peer, now).available(now) > 0
  }

  /** Until there is time for a request of this peer, ms. */
  waitMs(peer: PeerKey, now: number): number {
    return Math.max(this.#all.waitMs(1, now), this.#peers.request.of(peer, now).waitMs(1, now))
  }

  /** Works on an answer for a neighbour, and charges it this thread's processor time: a busy machine is nobody's fault. */
  charge<Answer>(peer: PeerKey, work: () => Answer, now: () => number, kind: ResponseKind = 'query'): Answer {
    const start = process.threadCpuUsage()
    try {
      return work()
    } finally {
      const { user, system } = process.threadCpuUsage(start)
      this.spent(peer, (user + system) / 1_000, now(), kind)
    }
  }

  spent(peer: PeerKey, ms: number, now: number, kind: ResponseKind = 'query'): void {
    this.#all.charge(ms, now)
    this.#peers[kind].of(peer, now).charge(ms, now)
  }
}
