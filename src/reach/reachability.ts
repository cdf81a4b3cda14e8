/**
 * Tracks whether one public IP address of this node can be dialled. An inbound connection proves that it can.
 * One failed dial-back proves nothing, because the testing peer may be at fault.
 */

import { backoffMs } from '../base/backoff.ts'
import type { PeerKey } from '../base/ports.ts'
import { SAME_IP_DIAL_INTERVAL_MS } from './dial-back-limits.ts'

/** How long an inbound connection counts as proof of reachability, in ms. */
const PROOF_MS = 30 * 60_000
/**
 * The minimum interval between dial-back requests to one peer, just above that peer's own limit per address,
 * in ms.
 */
const SAME_TESTER_MS = SAME_IP_DIAL_INTERVAL_MS + 1_000
/** The backoff between tests of an unreachable address doubles from the minimum to the maximum, in ms. */
const MIN_BACKOFF_MS = 5_000
const MAX_BACKOFF_MS = 5 * 60_000
const FAILURES_NEEDED = 2

export interface DialBackObservation {
  by: PeerKey
  at: number
  succeeded: boolean
}

export interface DialBackPeer {
  peer: PeerKey
  /** The subnet of the peer that dials back. Peers in one subnet fail together, so they count as one. */
  network: string
}

export class Reachability {
  #last: DialBackObservation | undefined
  #failures = 0
  /** The time of the last dial-back request to each subnet. Entries expire. */
  readonly #requestedAt = new Map<string, number>()

  /** The result of the dial-back tests so far. `doubtful` means that one test has failed. */
  get verdict(): 'untested' | 'reachable' | 'doubtful' | 'unreachable' {
    if (this.#last === undefined) return 'untested'
    return this.#last.succeeded ? 'reachable' : this.#failures < FAILURES_NEEDED ? 'doubtful' : 'unreachable'
  }

  get lastObservation(): DialBackObservation | undefined {
    return this.#last
  }

  /** Records that a peer has dialled this address, whether on request or not. */
  onInboundDial(by: PeerKey, now: number): void {
    this.#last = { by, at: now, succeeded: true }
    this.#failures = 0
  }

  /**
   * Records a failed dial-back test.
   * @param requestedAt - when the test began; an inbound connection since then overrides the failure
   */
  onDialBackFailed(by: PeerKey, requestedAt: number): void {
    if (this.#last?.succeeded && this.#last.at >= requestedAt) return
    this.#last = { by, at: requestedAt, succeeded: false }
    this.#failures++
  }

  /** Returns the peer from which to request a dial-back now, if any, and records the request. */
  nextDialBackPeer<T extends DialBackPeer>(testers: readonly T[], now: number): T | undefined {
    if (now - (this.#last?.at ?? Number.NEGATIVE_INFINITY) < this.#intervalMs) return undefined
    for (const [network, at] of this.#requestedAt)
      if (now - at >= PROOF_MS || at > now) this.#requestedAt.delete(network)
    const requestedAt = ({ network }: DialBackPeer): number =>
      this.#requestedAt.get(network) ?? now - PROOF_MS
    const [tester] = testers.toSorted((a, b) => requestedAt(a) - requestedAt(b))
    if (tester === undefined || now - requestedAt(tester) < SAME_TESTER_MS) return undefined
    this.#requestedAt.set(tester.network, now)
    return tester
  }

  get #intervalMs(): number {
    if (this.verdict === 'reachable') return PROOF_MS
    if (this.verdict !== 'unreachable') return 0
    return backoffMs(this.#failures - FAILURES_NEEDED, MIN_BACKOFF_MS, MAX_BACKOFF_MS)
  }
}
