/**
 * Remembers providers that did not respond, so that later searches report them immediately instead of waiting
 * again. Pure.
 */
import { backoffMs } from '../../base/backoff.ts'
import type { PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'

const MAX_PEERS = 1_024
const FAILED_DIAL_MS = 60_000
/** The initial and the maximum backoff between background retries, in ms. */
const FIRST_RETRY_MS = 5_000
const LONGEST_RETRY_MS = 5 * 60_000

export interface MissingProvider {
  /**
   * The sequence number of the provider's catalog head when it failed to respond. A newer head shows that it
   * is back online.
   */
  seq: number
  reason: 'unreachable' | 'horizon'
}

export class MissingProviders {
  readonly #absent = new Map<PeerKey, MissingProvider & { since: number; retries: number; retryAt: number }>()
  readonly #failedDials = new Map<PeerKey, number>()

  get size(): number {
    return this.#absent.size
  }

  get(peer: PeerKey, seq: number): MissingProvider | undefined {
    const absence = this.#absent.get(peer)
    return absence?.seq === seq ? absence : undefined
  }

  onFailed(peer: PeerKey, absence: MissingProvider, now: number): void {
    if (this.get(peer, absence.seq) === undefined)
      setMostRecent(
        this.#absent,
        peer,
        { ...absence, since: now, retries: 0, retryAt: now + FIRST_RETRY_MS },
        MAX_PEERS
      )
  }

  onDialFailed(peer: PeerKey, now: number): void {
    setMostRecent(this.#failedDials, peer, now, MAX_PEERS)
  }

  hasFailedDial(peer: PeerKey, now: number): boolean {
    return now < (this.#failedDials.get(peer) ?? Number.NEGATIVE_INFINITY) + FAILED_DIAL_MS
  }

  /** Removes a peer that has responded or is no longer a provider. */
  forget(peer: PeerKey): void {
    this.#absent.delete(peer)
  }

  /** Removes all missing providers, because a new or recovered neighbour may have a route to any of them. */
  forgetAll(): void {
    this.#absent.clear()
  }

  /** Returns the provider whose retry is most overdue, if any, and schedules its next retry. */
  takeDueRetry(now: number): (MissingProvider & { peer: PeerKey; since: number }) | undefined {
    const [peer, due] = [...this.#absent].sort(([, a], [, b]) => a.retryAt - b.retryAt)[0] ?? []
    if (peer === undefined || due === undefined || due.retryAt > now) return undefined
    due.retryAt = now + backoffMs(++due.retries, FIRST_RETRY_MS, LONGEST_RETRY_MS)
    return { peer, seq: due.seq, reason: due.reason, since: due.since }
  }
}
