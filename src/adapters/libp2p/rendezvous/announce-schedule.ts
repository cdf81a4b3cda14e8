/**
 * Decides when a HyperDHT topic is announced again. A node that starts or changes address dials its peers
 * itself, so an idle node need not poll for them and only renews its DHT record. Pure.
 */
import { backoffMs } from '../../../base/backoff.ts'

export const MIN_ANNOUNCE_INTERVAL_MS = 1_000
/**
 * The number of initial announcement rounds at short intervals, in which two nodes that start at the same
 * time find each other.
 */
const QUICK_ROUNDS = 4

const MAX_INTERVAL_MS = {
  failed: 15_000,
  /** The longest announcement interval while a wanted peer has been found in the DHT but is not connected. */
  seeking: 5 * 60_000,
  /** The longest announcement interval of an idle node. DHT nodes drop a record after 13 to 27 minutes. */
  settled: 10 * 60_000
}

export type AnnounceRoundOutcome = keyof typeof MAX_INTERVAL_MS

export class AnnounceSchedule {
  #rounds = 0
  #failures = 0

  /** Returns the delay until the next announcement, in ms. */
  nextDelayMs(outcome: AnnounceRoundOutcome): number {
    const maxMs = MAX_INTERVAL_MS[outcome]
    if (outcome === 'failed') {
      this.restart()
      return backoffMs(this.#failures++, MIN_ANNOUNCE_INTERVAL_MS, maxMs)
    }
    this.#failures = 0
    if (outcome === 'settled' && this.#rounds >= QUICK_ROUNDS) return maxMs
    return backoffMs(this.#rounds++, MIN_ANNOUNCE_INTERVAL_MS, maxMs)
  }

  /** Returns to short intervals, e.g. after this node has changed address or lost a peer. */
  restart(): void {
    this.#rounds = 0
  }
}
