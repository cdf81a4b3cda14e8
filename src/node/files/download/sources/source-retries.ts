/**
 * Decides when a source that has left is retried: soon if it was useful, and with exponential backoff while
 * it keeps failing.
 */

import { backoffMs } from '../../../../base/backoff.ts'
import type { PeerKey } from '../../../../base/ports.ts'
import { setMostRecent } from '../../../../base/set-most-recent.ts'

/**
 * The initial backoff for a useful source whose connection closed, in ms. A node takes about a second to
 * restart.
 */
const CLOSED_BACKOFF_MS = 250
/** The initial backoff for a useful source that timed out, in ms. */
const TIMEOUT_BACKOFF_MS = 2_000
/**
 * The initial backoff for a source that does not have the content, in ms. A file may become available a
 * moment after its share link is known.
 */
const REFUSED_BACKOFF_MS = 500
const QUICK_REFUSALS = 4
/** The initial backoff for a source that delivered nothing, in ms. */
const UNPRODUCTIVE_BACKOFF_MS = 10_000
/**
 * The retry interval for a source without a relay reservation, in ms. A node that has just started gets one
 * within seconds.
 */
const NO_PATH_RETRY_MS = 1_000
const QUICK_PATH_RETRIES = 30
const MAX_BACKOFF_MS = 30_000
/** The maximum number of peers to remember; the oldest is evicted. */
const MAX_REMEMBERED = 256

interface Retry {
  at: number
  /** Identifies the connection that was open when the source left. */
  connectedAt: number | undefined
  failures: number
  isUseful: boolean
  awaitsPath: boolean
  hasRefused: boolean
}

export class SourceRetries {
  readonly #retries = new Map<PeerKey, Retry>()

  /**
   * Schedules the next attempt for a source that has left.
   * @param isUseful - whether the source delivered something; such a source is retried without being
   * rediscovered
   */
  onLeft(
    peer: PeerKey,
    cause: 'closed' | 'silent' | 'refused' | 'no-path',
    isUseful: boolean,
    now: number,
    connectedAt?: number
  ): void {
    const known = this.#retries.get(peer)
    // A source that reconnects and fails again before delivering a block backs off like one that stays
    // offline.
    const failures = (known?.failures ?? 0) + 1
    const wasUseful = isUseful || known?.isUseful === true

    // After an outage, a stream may have been opened on a dead connection although a newer one works.
    const isReachable = cause === 'refused' || (cause === 'closed' && connectedAt !== undefined)
    const unproductiveMs =
      isReachable && failures <= QUICK_REFUSALS ? REFUSED_BACKOFF_MS : UNPRODUCTIVE_BACKOFF_MS
    const usefulMs = cause === 'silent' ? TIMEOUT_BACKOFF_MS : CLOSED_BACKOFF_MS
    const initialMs = wasUseful ? usefulMs : unproductiveMs

    const awaitsPath = cause === 'no-path' && failures <= QUICK_PATH_RETRIES
    const delayMs = awaitsPath ? NO_PATH_RETRY_MS : backoffMs(failures - 1, initialMs, MAX_BACKOFF_MS)

    setMostRecent(
      this.#retries,
      peer,
      {
        at: now + delayMs,
        connectedAt,
        failures,
        isUseful: wasUseful,
        awaitsPath,
        hasRefused: cause === 'refused'
      },
      MAX_REMEMBERED
    )
  }

  /** Resets the backoff of a source that has delivered a block. */
  onBlockDelivered(peer: PeerKey): void {
    this.#retries.delete(peer)
  }

  /** Whether the peer's last failure was a refusal to serve the content. */
  hasRefused(peer: PeerKey): boolean {
    return this.#retries.get(peer)?.hasRefused === true
  }

  mayTry(peer: PeerKey, now: number): boolean {
    return (this.#retries.get(peer)?.at ?? 0) <= now
  }

  /**
   * Ends the backoff of the sources with a new connection that were useful, or failed without a connection.
   */
  resetBackoffIfReconnected(connectedAt: (peer: PeerKey) => number | undefined): void {
    for (const [peer, retry] of this.#retries) {
      if (!retry.isUseful && retry.connectedAt !== undefined) continue
      const hasNewConnection = (connectedAt(peer) ?? retry.connectedAt) !== retry.connectedAt
      if (!hasNewConnection) continue

      Object.assign(retry, retry.isUseful ? { at: 0, failures: 0 } : { at: 0, awaitsPath: true })
    }
  }

  /**
   * Returns the sources that were useful or are waiting for a network path, and whose backoff has expired.
   */
  peersToRetry(now: number): PeerKey[] {
    return [...this.#retries]
      .filter(([, { at, isUseful, awaitsPath }]) => (isUseful || awaitsPath) && at <= now)
      .map(([peer]) => peer)
  }
}
