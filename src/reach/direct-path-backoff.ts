/**
 * Schedules the attempts to upgrade a relayed connection to a direct one. Pure.
 */
import { backoffMs } from '../base/backoff.ts'
import { SAME_IP_DIAL_INTERVAL_MS } from './dial-back-limits.ts'

const MAX_BACKOFF_MS = 10 * 60_000

export class DirectPathBackoff {
  #attempts = 0
  #dueAt = Number.POSITIVE_INFINITY

  /**
   * Schedules the next attempt at a direct connection; call when an attempt has ended. The first backoff
   * equals the interval at which the peer accepts attempts from one IP address.
   */
  onAttempt(now: number): void {
    this.#dueAt = now + backoffMs(this.#attempts++, SAME_IP_DIAL_INTERVAL_MS, MAX_BACKOFF_MS)
  }

  isDue(now: number): boolean {
    return now >= this.#dueAt
  }
}
