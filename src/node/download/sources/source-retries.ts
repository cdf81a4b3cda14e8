/**
 * When a source that has gone is tried again: soon when it was of use, ever more rarely while it stays away.
 */

import { backoffMs } from '../../../base/backoff.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'

/** First pause for one that gave something and whose connection broke, ms: a node that restarts needs about a second. */
const FIRST_PAUSE_MS = 250
/** First pause for one that gave something and fell silent, ms. */
const SILENT_PAUSE_MS = 2_000
/** First pause for one that does not have it, ms: a file is served a moment after its link is known. */
const REFUSED_PAUSE_MS = 500
const QUICK_REFUSALS = 4
/** One that gave nothing, ms. */
const USELESS_PAUSE_MS = 10_000
/** For one that lacks a reservation, ms: a node that has just started gets one within seconds. */
const NO_PATH_PAUSE_MS = 1_000
const QUICK_PATH_RETRIES = 30
const MAX_PAUSE_MS = 30_000
/** Peers remembered; the oldest goes. */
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

  /** @param isUseful - it gave something; only such a source is tried again without being found anew */
  onLeft(
    peer: PeerKey,
    how: 'closed' | 'silent' | 'refused' | 'no-path',
    isUseful: boolean,
    now: number,
    connectedAt?: number
  ): void {
    const known = this.#retries.get(peer)
    // One that comes back and breaks off again before it gave a block is no better than one that stays away.
    const failures = (known?.failures ?? 0) + 1
    const wasUseful = isUseful || known?.isUseful === true
    const useless = how === 'refused' && failures <= QUICK_REFUSALS ? REFUSED_PAUSE_MS : USELESS_PAUSE_MS
    const first = wasUseful ? (how === 'silent' ? SILENT_PAUSE_MS : FIRST_PAUSE_MS) : useless
    const awaitsPath = how === 'no-path' && failures <= QUICK_PATH_RETRIES
    const pauseMs = awaitsPath ? NO_PATH_PAUSE_MS : backoffMs(failures - 1, first, MAX_PAUSE_MS)
    setMostRecent(
      this.#retries,
      peer,
      {
        at: now + pauseMs,
        connectedAt,
        failures,
        isUseful: wasUseful,
        awaitsPath,
        hasRefused: how === 'refused'
      },
      MAX_REMEMBERED
    )
  }

  /** It gave a block: what was before is forgiven. */
  onBlock(peer: PeerKey): void {
    this.#retries.delete(peer)
  }

  /** It said that it does not give it. */
  hasRefused(peer: PeerKey): boolean {
    return this.#retries.get(peer)?.hasRefused === true
  }

  mayTry(peer: PeerKey, now: number): boolean {
    return (this.#retries.get(peer)?.at ?? 0) <= now
  }

  /** Ends the pause of useful sources that have a new connection. */
  wakeConnected(connectedAt: (peer: PeerKey) => number | undefined): void {
    for (const [peer, retry] of this.#retries)
      if (retry.isUseful && (connectedAt(peer) ?? retry.connectedAt) !== retry.connectedAt)
        Object.assign(retry, { at: 0, failures: 0 })
  }

  /** Those that were of use or await a path, and whose pause is over. */
  due(now: number): PeerKey[] {
    return [...this.#retries]
      .filter(([, { at, isUseful, awaitsPath }]) => (isUseful || awaitsPath) && at <= now)
      .map(([peer]) => peer)
  }
}
