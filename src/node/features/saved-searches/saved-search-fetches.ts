/**
 * Downloads the matches of saved searches, a few at a time, and retries failed downloads later.
 */

import type { Clock } from '../../../base/ports.ts'
import { reasonOf } from '../../../base/reasons.ts'
import type { Download, NodeApi } from '../../api/api.ts'
import { NodeError } from '../../api/errors.ts'

/**
 * The maximum number of concurrent downloads, which bounds the work that a peer can cause with fake matches.
 * The value is a guess.
 */
export const MAX_FETCHES = 16
/** The queue length at which cids that no saved search lists any more are dropped. */
const PRUNE_FROM = 2_000
/**
 * The delay before a failed download is retried, in ms. It is retried sooner if another provider announces
 * the cid.
 */
export const FETCH_RETRY_MS = 60 * 60_000
/**
 * How long to look for sources of a saved search's match before moving on to the next, in ms. A provider has
 * just announced the file.
 */
const WANTED_TIMEOUT_MS = 10 * 60_000

export interface SavedSearchFetchPorts {
  clock: Clock
  /** Downloads a cid. Rejects if the download should be retried. */
  fetch(cid: string): Promise<void>
  /** Called just before a queued download starts. */
  shouldFetch(cid: string): boolean
  onFetched(cid: string): void
}

export class SavedSearchFetches {
  readonly #ports: SavedSearchFetchPorts
  readonly #running = new Set<string>()
  /** The earliest start time of each queued cid, in ms on the steady clock. */
  readonly #waiting = new Map<string, number>()
  #pruneAt = PRUNE_FROM
  #cancelTimer: (() => void) | undefined
  #isStopped = false

  constructor(ports: SavedSearchFetchPorts) {
    this.#ports = ports
  }

  /** Queues a cid that a provider has announced. */
  add(cid: string): void {
    if (!this.#running.has(cid)) this.#enqueue(cid, 0)
    this.#startDue()
  }

  /** Stops starting new downloads. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer?.()
  }

  #enqueue(cid: string, beginAt: number): void {
    this.#waiting.set(cid, beginAt)
    if (this.#waiting.size < this.#pruneAt) return
    for (const each of this.#waiting.keys()) if (!this.#ports.shouldFetch(each)) this.#waiting.delete(each)
    this.#pruneAt = Math.max(PRUNE_FROM, 2 * this.#waiting.size)
  }

  #startDue(): void {
    const now = this.#ports.clock.steadyNow()
    for (const [cid, beginAt] of this.#waiting) {
      if (this.#isStopped || this.#running.size >= MAX_FETCHES) return
      if (beginAt > now) continue
      this.#waiting.delete(cid)
      if (this.#ports.shouldFetch(cid)) void this.#fetch(cid)
    }
  }

  async #fetch(cid: string): Promise<void> {
    this.#running.add(cid)
    try {
      await this.#ports.fetch(cid)
      this.#ports.onFetched(cid)
    } catch {
      // The download itself reports the reason for the failure.
      this.#enqueue(cid, this.#ports.clock.steadyNow() + FETCH_RETRY_MS)
      this.#retryLater()
    }
    this.#running.delete(cid)
    this.#startDue()
  }

  #retryLater(): void {
    if (this.#isStopped) return
    this.#cancelTimer ??= this.#ports.clock.timers.after(FETCH_RETRY_MS, () => {
      this.#cancelTimer = undefined
      this.#startDue()
      if (this.#waiting.size > 0) this.#retryLater()
    })
  }
}

/**
 * Downloads a cid that a saved search has matched. Also resolves if the download is cancelled, since the user
 * then does not want it. A download without a usable source is paused until its retry, or removed if it has
 * no data, so that fake matches cannot accumulate active downloads.
 */
export async function fetchMatchedFile(
  node: Pick<NodeApi, 'get' | 'cancel' | 'pause'>,
  cid: string,
  signal: AbortSignal
): Promise<void> {
  let last: Download | undefined
  try {
    for await (const event of node.get({ target: cid, timeoutMs: WANTED_TIMEOUT_MS }, { signal }))
      last = event
  } catch (error) {
    const code = error instanceof NodeError ? error.fault.code : undefined
    if (code === 'conflict' && reasonOf(error) !== 'switching-networks') return
    if (last !== undefined && (code === 'no-source' || code === 'bad-content'))
      await (last.bytesDone === 0 ? node.cancel(last.id) : node.pause(last.id))
    throw error
  }
}
