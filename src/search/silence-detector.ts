/**
 * Distinguishes a slow peer from an unresponsive one while its response is awaited. Pure.
 *
 *   awaited ──silent for 2 RTT + 250 ms──▶ pinged ──nothing for max(1 s, 4 RTT)──▶ silent
 *      ▲──────────── anything arrives ───────┘
 */

/** The round-trip time assumed until a link is measured, in ms. */
export const UNMEASURED_RTT_MS = 500
const QUIET_SLACK_MS = 250
const MIN_PONG_MS = 1_000
const DIAL_RTTS = 8
const MIN_DIAL_MS = 1_500
/** The shortest time between two pings, which keeps them within the peer's rate limit. */
const PING_INTERVAL_MS = 1_100

export interface LinkActivity {
  /** The round-trip time. Null until it has been measured. */
  rttMs: number | null
  /** The bytes read on the entire connection. They show liveness when a pong is queued behind other data. */
  bytesRead?: number | undefined
}

/** Returns the dial timeout. A dial takes about six round trips, estimated from the slowest existing link. */
export function dialTimeoutMs(links: readonly LinkActivity[]): number {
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

  /** Restarts the silence timer, because a message has arrived or a new wait begins. */
  reset(now: number): void {
    this.#quietSince = now
    this.#isPinged = false
  }

  /** Returns the time at which `check` should next be called. */
  nextCheckAt({ rttMs }: LinkActivity): number {
    const rtt = rttMs ?? UNMEASURED_RTT_MS
    return this.#isPinged
      ? this.#pingedAt + Math.max(MIN_PONG_MS, 4 * rtt)
      : Math.max(this.#quietSince + 2 * rtt + QUIET_SLACK_MS, this.#pingedAt + PING_INTERVAL_MS)
  }

  check(link: LinkActivity, now: number): 'wait' | 'ping' | 'silent' {
    if (now < this.nextCheckAt(link)) return 'wait'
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
