/**
 * Publishes this node's provider records in the DHT. Only the root cids of shares are published, because
 * users pass those around as links; any other cid is found by a search.
 */

import { backoffMs } from '../../../base/backoff.ts'
import { Counters } from '../../../base/counters.ts'
import type { Clock } from '../../../base/ports.ts'
import { parseCid } from '../../../content/index.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { ContentRouting } from './ports.ts'

/**
 * The interval between publishing two provider records, in ms. Records are published one at a time, because
 * each contacts about twenty peers.
 */
const TICK_MS = 1_000
/** The maximum backoff while publishing fails, in ms. */
const MAX_BACKOFF_MS = 300 * TICK_MS
const PROVIDE_TIMEOUT_MS = 30_000
const MAX_RECORDS = 500
/**
 * How long a share's cid must be stable before it is published, in ms. A changing share gets a new cid every
 * few seconds, and peers would store each one for two days.
 */
const SETTLE_MS = 10_000

export interface ProviderRecordsInit {
  routing: ContentRouting
  /** Returns the cids of the public shares. */
  sharedCids(): readonly string[]
  /** Whether provider records are needed. In a small network, the catalogs already list every provider. */
  isNeeded(): boolean
  clock: Clock
  onError(error: unknown): void
}

export class ProviderRecords {
  readonly counts = new Counters<'provided' | 'withdrawn' | 'failed'>()
  readonly #init: ProviderRecordsInit
  /**
   * For each cid, when it is due (ms) and whether it was sent to the DHT. Records from an earlier run are
   * sent again, because addresses change.
   */
  readonly #records = new Map<string, { dueAt: number; isAnnounced: boolean }>()
  #hasLeftovers = false
  #failures = 0
  /** Ticks to skip after a failure. */
  #ticksToSkip = 0
  #stopping = new AbortController()
  #running: Promise<void> | undefined
  #stopTicks: (() => void) | undefined

  constructor(init: ProviderRecordsInit) {
    this.#init = init
  }

  start(): void {
    this.#stopTicks = this.#init.clock.timers.every(TICK_MS, () => this.#tick())
  }

  async stop(): Promise<void> {
    this.#stopTicks?.()
    this.#stopping.abort()
    await this.#running
  }

  /**
   * Makes the next tick withdraw the stale provider records that this node published before it last
   * restarted. Call it once the first scans have shown which shares still exist.
   */
  onSharesScanned(): void {
    this.#hasLeftovers = true
  }

  #tick(): void {
    this.#running ??= this.#syncAndPublishNext()
      .catch(error => {
        if (!this.#stopping.signal.aborted) this.#init.onError(error)
      })
      .finally(() => {
        this.#running = undefined
      })
  }

  async #syncAndPublishNext(): Promise<void> {
    const { routing, isNeeded, clock } = this.#init
    await this.#syncRecords(this.#init.sharedCids().slice(0, MAX_RECORDS))
    if (this.#hasLeftovers) await this.#withdrawLeftovers()
    if (!routing.isReady || !isNeeded()) return
    if (this.#ticksToSkip > 0) {
      this.#ticksToSkip--
      return
    }
    const [next] = [...this.#records].sort(([, a], [, b]) => a.dueAt - b.dueAt)
    if (next !== undefined && next[1].dueAt <= clock.now()) await this.#provide(next[0])
  }

  async #syncRecords(shared: readonly string[]): Promise<void> {
    const dueAt = this.#init.clock.now() + SETTLE_MS
    for (const cid of shared)
      if (!this.#records.has(cid)) this.#records.set(cid, { dueAt, isAnnounced: false })
    const isShared = new Set(shared)
    for (const [cid, { isAnnounced }] of this.#records) {
      if (isShared.has(cid)) continue
      this.#records.delete(cid)
      if (isAnnounced) await this.#withdraw(cid)
    }
  }

  async #withdrawLeftovers(): Promise<void> {
    this.#hasLeftovers = false
    const { signal } = this.#stopping
    const kept = new Set([...this.#records.keys()].map(hashOf))
    for await (const cid of this.#init.routing.providedCids(signal)) {
      if (signal.aborted) return
      if (!kept.has(hashOf(cid))) await this.#withdraw(cid)
    }
  }

  async #provide(cid: string): Promise<void> {
    const { routing, clock, onError } = this.#init
    // The record counts as sent even after a failure, because it may have reached some peers.
    this.#records.set(cid, { dueAt: Number.POSITIVE_INFINITY, isAnnounced: true })
    using limit = timeLimit(clock, PROVIDE_TIMEOUT_MS, this.#stopping.signal)
    try {
      await routing.provide(cid, limit.signal)
    } catch (error) {
      if (this.#stopping.signal.aborted) return
      this.#records.set(cid, { dueAt: clock.now(), isAnnounced: true })
      // Subtract one, because the wait for the next tick is already part of the backoff.
      this.#ticksToSkip = backoffMs(++this.#failures, TICK_MS, MAX_BACKOFF_MS) / TICK_MS - 1
      this.counts.add('failed')
      onError(error)
      return
    }
    this.#failures = 0
    this.counts.add('provided')
  }

  async #withdraw(cid: string): Promise<void> {
    await this.#init.routing.withdraw(cid)
    this.counts.add('withdrawn')
  }
}

/** Returns the hash of a cid. A record stores only the hash, so all cids with that hash are equivalent. */
function hashOf(cid: string): string {
  return Buffer.from(parseCid(cid).digest).toString('base64')
}
