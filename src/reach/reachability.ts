/**
 * Whether one public IP address of this node can be dialled. An inbound connection proves that it can. One failed dial-back
 * proves nothing: the tester may be at fault.
 */

import { backoffMs } from '../base/backoff.ts'
import type { PeerKey } from '../base/ports.ts'
import { SAME_IP_MS } from './dial-back-limits.ts'

/** How long an inbound connection counts as proof, ms. */
const PROOF_MS = 30 * 60_000
/** A tester dials the same address again only after its own limit, ms. */
const SAME_TESTER_MS = SAME_IP_MS + 1_000
/** Pauses between tests of an unreachable address double from the first to the longest, ms. */
const FIRST_PAUSE_MS = 5_000
const LONGEST_PAUSE_MS = 5 * 60_000
const FAILURES_NEEDED = 2

export interface Observation {
  by: PeerKey
  at: number
  succeeded: boolean
}

export interface Tester {
  peer: PeerKey
  /** Testers in one network share their faults, so they count as one. */
  network: string
}

export class Reachability {
  #last: Observation | undefined
  #failures = 0
  /** When each network was last asked; entries expire. */
  readonly #askedAt = new Map<string, number>()

  /** `doubtful`: one test has failed. */
  get verdict(): 'untested' | 'reachable' | 'doubtful' | 'unreachable' {
    if (this.#last === undefined) return 'untested'
    return this.#last.succeeded ? 'reachable' : this.#failures < FAILURES_NEEDED ? 'doubtful' : 'unreachable'
  }

  get last(): Observation | undefined {
    return this.#last
  }

  /** A peer has dialled this address, on request or not. */
  onDialled(by: PeerKey, now: number): void {
    this.#last = { by, at: now, succeeded: true }
    this.#failures = 0
  }

  /** @param askedAt - when the test began: a connection that arrived since then outweighs it */
  onFailed(by: PeerKey, askedAt: number): void {
    if (this.#last?.succeeded && this.#last.at >= askedAt) return
    this.#last = { by, at: askedAt, succeeded: false }
    this.#failures++
  }

  /** The peer to ask for a dial-back now, if any. It is recorded as asked. */
  nextTester<T extends Tester>(testers: readonly T[], now: number): T | undefined {
    if (now - (this.#last?.at ?? Number.NEGATIVE_INFINITY) < this.#pauseMs) return undefined
    for (const [network, at] of this.#askedAt)
      if (now - at >= PROOF_MS || at > now) this.#askedAt.delete(network)
    const askedAt = ({ network }: Tester): number => this.#askedAt.get(network) ?? now - PROOF_MS
    const [tester] = testers.toSorted((a, b) => askedAt(a) - askedAt(b))
    if (tester === undefined || now - askedAt(tester) < SAME_TESTER_MS) return undefined
    this.#askedAt.set(tester.network, now)
    return tester
  }

  get #pauseMs(): number {
    if (this.verdict === 'reachable') return PROOF_MS
    if (this.verdict !== 'unreachable') return 0
    return backoffMs(this.#failures - FAILURES_NEEDED, FIRST_PAUSE_MS, LONGEST_PAUSE_MS)
  }
}
