/**
 * Decides whether a connection is alive. Every received byte counts, so a slow connection is never mistaken
 * for a dead one. Pure.
 */

/**
 * The time without received data before a ping is sent, for an idle connection and for one that has just
 * carried data, in ms.
 */
const IDLE_PING_MS = 15_000
const BUSY_PING_MS = 2_000
/** The number of bytes since the last ping, in both directions, from which a connection counts as busy. */
const BUSY_BYTES = 16 * 1024
/**
 * The time without received data after a ping before a transfer counts as stalled, and before any connection
 * counts as dead, in ms.
 */
const STALLED_MS = 4_000
const DEAD_MS = 25_000
/**
 * A longer gap between two checks means that this process was suspended or blocked, so the gap does not count
 * against the peer. In ms.
 */
const OWN_PAUSE_MS = 3_000

export interface ConnectionActivity {
  bytesRead: number
  bytesSent: number
  /** The time when the oldest unacknowledged ping was sent. */
  probedAt: number | undefined
}

export type LivenessVerdict = 'alive' | 'ping' | 'stalled' | 'dead'

export class Liveness {
  #checkedAt: number
  #receivedAt: number
  #bytesRead = 0
  /** The total bytes sent and received as of the last ping. */
  #bytesAtPing = 0
  #wasBusy = false

  constructor(now: number) {
    this.#checkedAt = now
    this.#receivedAt = now
  }

  /** Returns the connection's state. Call it about once a second. */
  check({ bytesRead, bytesSent, probedAt }: ConnectionActivity, now: number): LivenessVerdict {
    if (bytesRead !== this.#bytesRead || now - this.#checkedAt > OWN_PAUSE_MS) this.#receivedAt = now
    this.#bytesRead = bytesRead
    this.#checkedAt = now
    const isBusy = bytesRead + bytesSent - this.#bytesAtPing >= BUSY_BYTES
    if (probedAt === undefined) {
      if (now - this.#receivedAt < (isBusy ? BUSY_PING_MS : IDLE_PING_MS)) return 'alive'
      this.#wasBusy = isBusy
      this.#bytesAtPing = bytesRead + bytesSent
      return 'ping'
    }
    const silentMs = now - Math.max(this.#receivedAt, probedAt)
    if (silentMs >= DEAD_MS) return 'dead'
    return silentMs >= STALLED_MS && (isBusy || this.#wasBusy) ? 'stalled' : 'alive'
  }
}
