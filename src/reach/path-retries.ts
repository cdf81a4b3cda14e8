/**
 * When a pair of peers that is still relayed tries again for a direct path. Pure.
 */
import { backoffMs } from '../base/backoff.ts'
import { SAME_IP_MS } from './dial-back-limits.ts'

const MAX_PAUSE_MS = 10 * 60_000

export class PathRetries {
  #attempts = 0
  #dueAt = Number.POSITIVE_INFINITY

  /** Call it when an attempt has ended. The first pause is the one after which the peer accepts another attempt from our address. */
  onAttempt(now: number): void {
    this.#dueAt = now + backoffMs(this.#attempts++, SAME_IP_MS, MAX_PAUSE_MS)
  }

  isDue(now: number): boolean {
    return now >= this.#dueAt
  }
}
