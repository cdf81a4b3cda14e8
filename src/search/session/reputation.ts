/**
 * Remembers across searches, in bounded memory, which peers recently returned hits for a decoy and which
 * passed the test. A verdict expires after a while, and the peer is then tested again.
 */
import type { PeerKey } from '../../base/ports.ts'
import { SeenTable } from '../../base/seen-table.ts'
import { HONEST_VERDICT_TTL_MS, LIAR_VERDICT_TTL_MS, MAX_CACHED_DECOY_VERDICTS } from '../constants.ts'

export type DecoyVerdict = 'passed' | 'liar'

export class Reputation {
  /** The time at which a peer last failed a decoy test. */
  #lastLieAt = Number.NEGATIVE_INFINITY
  readonly #verdicts: Record<DecoyVerdict, SeenTable<PeerKey, number>>

  constructor(now: number) {
    const table = (lifetimeMs: number): SeenTable<PeerKey, number> =>
      new SeenTable({ lifetimeMs, capacity: MAX_CACHED_DECOY_VERDICTS }, now)
    // Separate tables, so that peers that pass a decoy test cannot evict peers that failed one.
    this.#verdicts = { passed: table(HONEST_VERDICT_TTL_MS), liar: table(LIAR_VERDICT_TTL_MS) }
  }

  /** The number of stored decoy test results. */
  get size(): number {
    return this.#verdicts.passed.size + this.#verdicts.liar.size
  }

  /**
   * Returns the peer's verdict, or undefined if it is untested or the verdict has expired. A `liar` verdict
   * overrides a later pass.
   */
  verdictOf(peer: PeerKey, now: number): DecoyVerdict | undefined {
    if (this.isLiar(peer, now)) return 'liar'
    const at = this.#verdicts.passed.get(peer) ?? Number.NEGATIVE_INFINITY
    return now - at < HONEST_VERDICT_TTL_MS ? 'passed' : undefined
  }

  isLiar(peer: PeerKey, now: number): boolean {
    return now - (this.#verdicts.liar.get(peer) ?? Number.NEGATIVE_INFINITY) < LIAR_VERDICT_TTL_MS
  }

  /** Whether a peer failed a decoy test recently. */
  hasLiars(now: number): boolean {
    return now - this.#lastLieAt < LIAR_VERDICT_TTL_MS
  }

  record(peer: PeerKey, verdict: DecoyVerdict, now: number): void {
    this.#verdicts[verdict].set(peer, now, now)
    if (verdict === 'liar') this.#lastLieAt = now
  }
}
