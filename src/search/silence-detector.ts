/**
 * Tells a peer that is still working from one that has stopped, while its answer is awaited. Pure.
 *
 *   awaited ──silent for 2 RTT + 250 ms──▶ pinged ──nothing for max(1 s, 4 RTT)──▶ silent
 *      ▲──────────── anything arrives ───────┘
 */

/** Assumed until a link is measured, ms. */
export const UNMEASURED_RTT_MS = 500
const QUIET_SLACK_MS = 250
const MIN_PONG_MS = 1_000
const DIAL_RTTS = 8
const MIN_DIAL_MS = 1_500
/** Released nodes answer one ping per second. */
const PING_INTERVAL_MS = 1_100

export interface LinkActivity {
  /** Null until it was measured. */
  rttMs: number | null
  /** Of the whole connection: on a busy one, a pong waits behind other data. */
  bytesRead?: number | undefined
}

/** How long a dial may take: about six round trips, for which those of the slowest link stand in. */
export function dialMs(links: readonly LinkActivity[]): number {
  return Math.max(MIN_DIAL_MS, ...links.map(({ rttMs }) => DIAL_RTTS * (rttMs ?? 0)))
}

export class SilenceDetector {
  #quietSince: number
  #pingedAt = Number.NEGATIVE_INFINITY
  #isPinged = false
  #bytesAtPing: number | undefined

  constructor(now: number) {
    this.#quietSince = now
  }

  /** Something arrived, or a new wait begins. */
  reset(now: number): void {
    this.#quietSince = now
    this.#isPinged = false
  }

  /** When `check` has something to say. */
  dueAt({ rttMs }: LinkActivity): number {
    const rtt = rttMs ?? UNMEASURED_RTT_MS
    return this.#isPinged
      ? this.#pingedAt + Math.max(MIN_PONG_MS, 4 * rtt)
      : Math.max(this.#quietSince + 2 * rtt + QUIET_SLACK_MS, this.#pingedAt + PING_INTERVAL_MS)
  }

  check(link: LinkActivity, now: number): 'wait' | 'ping' | 'silent' {
    if (now < this.dueAt(link)) return 'wait'
    if (this.#isPinged && link.bytesRead === this.#bytesAtPing) return 'silent'
    if (this.#isPinged) {
      this.reset(now)
      return 'wait'
    }
    this.#isPinged = true
    this.#pingedAt = now
    this.#bytesAtPing = link.bytesRead
    return 'ping'
  }
}
