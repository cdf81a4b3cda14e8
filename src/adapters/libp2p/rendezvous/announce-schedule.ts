/**
 * Decides when a topic is announced again. Whoever starts or moves dials the others, so an idle node only renews its record. Pure.
 */
import { backoffMs } from '../../../base/backoff.ts'

export const MIN_ANNOUNCE_INTERVAL_MS = 1_000
/** Quick repetitions, in which two nodes that start at the same time find each other. */
const QUICK_ROUNDS = 4

const LONGEST_PAUSE_MS = {
  failed: 15_000,
  /** It found a peer that is wanted and not connected. */
  seeking: 5 * 60_000,
  /** DHT nodes drop a record after 13 to 27 minutes. */
  settled: 10 * 60_000
}

export type RoundOutcome = keyof typeof LONGEST_PAUSE_MS

export class AnnounceSchedule {
  #rounds = 0
  #failures = 0

  /** The pause after an announcement, ms. */
  after(outcome: RoundOutcome): number {
    const longestMs = LONGEST_PAUSE_MS[outcome]
    if (outcome === 'failed') {
      this.restart()
      return backoffMs(this.#failures++, MIN_ANNOUNCE_INTERVAL_MS, longestMs)
    }
    this.#failures = 0
    if (outcome === 'settled' && this.#rounds >= QUICK_ROUNDS) return longestMs
    return backoffMs(this.#rounds++, MIN_ANNOUNCE_INTERVAL_MS, longestMs)
  }

  /** The node has moved, or lost a peer. */
  restart(): void {
    this.#rounds = 0
  }
}
