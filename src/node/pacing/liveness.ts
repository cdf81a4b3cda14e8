/**
 * Decides whether a connection is alive. Every received byte counts, so a slow line is never mistaken for a dead one. Pure.
 */

/** Silence after which an idle connection is pinged, and one that has just carried data, ms. */
const IDLE_PING_MS = 15_000
const BUSY_PING_MS = 2_000
/** Bytes, in either direction, that count as a transfer. */
const BUSY_BYTES = 16 * 1024
/** Silence after a ping from which a transfer is stalled, and after which any connection is dead, ms. */
const STALLED_MS = 4_000
const DEAD_MS = 25_000
/** A gap between two checks from which this process was suspended or blocked, and the peer is not to blame, ms. */
const OWN_PAUSE_MS = 3_000

export interface ConnectionActivity {
  bytesRead: number
  bytesSent: number
  /** When the oldest unanswered ping was sent. */
  probedAt: number | undefined
}

export type LivenessVerdict = 'alive' | 'ping' | 'stalled' | 'dead'

export class Liveness {
  #checkedAt: number
  #heardAt: number
  #bytesRead = 0
  /** Bytes in both directions at the last ping. */
  #bytesAtPing = 0
  #wasBusy = false

  constructor(now: number) {
    this.#checkedAt = now
    this.#heardAt = now
  }

  /** Call it about once a second. */
  check({ bytesRead, bytesSent, probedAt }: ConnectionActivity, now: number): LivenessVerdict {
    if (bytesRead !== this.#bytesRead || now - this.#checkedAt > OWN_PAUSE_MS) this.#heardAt = now
    this.#bytesRead = bytesRead
    this.#checkedAt = now
    const isBusy = bytesRead + bytesSent - this.#bytesAtPing >= BUSY_BYTES
    if (probedAt === undefined) {
      if (now - this.#heardAt < (isBusy ? BUSY_PING_MS : IDLE_PING_MS)) return 'alive'
      this.#wasBusy = isBusy
      this.#bytesAtPing = bytesRead + bytesSent
      return 'ping'
    }
    const silentMs = now - Math.max(this.#heardAt, probedAt)
    if (silentMs >= DEAD_MS) return 'dead'
    return silentMs >= STALLED_MS && (isBusy || this.#wasBusy) ? 'stalled' : 'alive'
  }
}
