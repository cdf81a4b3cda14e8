/**
 * Decides when the index is used, and how often its records are refreshed.
 */
import {
  DEFAULT_SESSION_MS,
  MAX_REFRESH_MS,
  MIN_REFRESH_MS,
  SESSION_LENGTH_SAMPLES,
  SMALL_NETWORK_PEERS
} from './constants.ts'

/**
 * Whether the network is large enough to use the word index.
 * @param smallNetwork - the minimum number of peers; tests lower it
 */
export function needsWordIndex(peersKnown: number, smallNetwork = SMALL_NETWORK_PEERS): boolean {
  return peersKnown >= smallNetwork
}

/**
 * Returns the interval between publications of a word. Records must be refreshed before half of their index
 * servers have left.
 */
export function refreshIntervalMs(medianSessionMs: number): number {
  return Math.min(MAX_REFRESH_MS, Math.max(MIN_REFRESH_MS, medianSessionMs / 2))
}

/** Estimates the session length of peers as the median of the most recently ended sessions. */
export class SessionLengthEstimator {
  readonly #sessions: number[] = []

  add(sessionMs: number): void {
    this.#sessions.push(sessionMs)
    if (this.#sessions.length > SESSION_LENGTH_SAMPLES) this.#sessions.shift()
  }

  /**
   * Returns the median session length, in ms.
   *
   * @param running - the ages of ongoing sessions, in ms; without them, long-lived peers would never count
   */
  medianMs(running: readonly number[] = []): number {
    const all = [...this.#sessions, ...running.filter(age => age > DEFAULT_SESSION_MS)].sort((a, b) => a - b)
    // Use the default session length until there are enough samples to represent the network.
    if (all.length < 8) return DEFAULT_SESSION_MS
    return all[Math.floor(all.length / 2)] as number
  }
}
