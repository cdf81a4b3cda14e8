/**
 * Which peers answered decoys lately, and which passed. Kept over searches, in bounded space: a verdict holds for a while,
 * then its peer is tested again.
 */
import type { PeerKey } from '../../base/ports.ts'
import { SeenTable } from '../../base/seen-table.ts'
import { LIAR_MS, PASSED_MS, REMEMBERED_VERDICTS } from '../constants.ts'

export type DecoyVerdict = 'passed' | 'liar'

export class Reputation {
  /** When somebody was found lying last. */
  #lastLieAt = Number.NEGATIVE_INFINITY
  readonly #verdicts: Record<DecoyVerdict, SeenTable<PeerKey, number>>

  constructor(now: number) {
    const table = (lifetimeMs: number): SeenTable<PeerKey, number> =>
      new SeenTable({ lifetimeMs, capacity: REMEMBERED_VERDICTS }, now)
    // Apart: those who pass must not push out those who lied.
    this.#verdicts = { passed: table(PASSED_MS), liar: table(LIAR_MS) }
  }

  /** Peers remembered. */
  get size(): number {
    return this.#verdicts.passed.size + this.#verdicts.liar.size
  }

  /** Undefined: not tested, or too long ago. A liar stays one although it passed since. */
  of(peer: PeerKey, now: number): DecoyVerdict | undefined {
    if (this.isLiar(peer, now)) return 'liar'
    const at = this.#verdicts.passed.get(peer) ?? Number.NEGATIVE_INFINITY
    return now - at < PASSED_MS ? 'passed' : undefined
  }

  isLiar(peer: PeerKey, now: number): boolean {
    return now - (this.#verdicts.liar.get(peer) ?? Number.NEGATIVE_INFINITY) < LIAR_MS
  }

  /** Somebody was found lying lately. */
  hasLiars(now: number): boolean {
    return now - this.#lastLieAt < LIAR_MS
  }

  note(peer: PeerKey, verdict: DecoyVerdict, now: number): void {
    this.#verdicts[verdict].set(peer, now, now)
    if (verdict === 'liar') this.#lastLieAt = now
  }
}
