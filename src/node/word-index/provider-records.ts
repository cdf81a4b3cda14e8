/**
 * What this node has written down in the DHT: "ask me for this cid". Only whole shares, which people pass on as links; any other
 * cid is found by a search.
 */

import { backoffMs } from '../../base/backoff.ts'
import { Counters } from '../../base/counters.ts'
import type { Clock } from '../../base/ports.ts'
import { parseCid } from '../../content/index.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { ContentRouting } from './ports.ts'

/** One record at a time, and pauses, ms: a record asks some twenty peers. */
const PAUSE_MS = 1_000
/** When nobody takes records, pauses grow up to this, ms. */
const MAX_PAUSE_MS = 300 * PAUSE_MS
const PROVIDE_TIMEOUT_MS = 30_000
const MAX_RECORDS = 500
/**
 * A share gets its record when it has stayed the same for this time, ms: while something in it changes it has a new cid every few
 * seconds, and peers would keep them all for two days.
 */
const SETTLE_MS = 10_000

export interface ProviderRecordsInit {
  routing: ContentRouting
  /** Cids of the shares that all may see. */
  shared(): readonly string[]
  /** Records are of use: the catalogues of a small network know who has what anyway. */
  isNeeded(): boolean
  clock: Clock
  onError(error: unknown): void
}

export class ProviderRecords {
  readonly counts = new Counters<'provided' | 'withdrawn' | 'failed'>()
  readonly #init: ProviderRecordsInit
  /** By cid: when its turn is, ms, and whether the DHT was told of it. Those of an earlier run are told again: addresses change. */
  readonly #records = new Map<string, { dueAt: number; isTold: boolean }>()
  #hasLeftovers = false
  #failures = 0
  /** Ticks to skip after a failure. */
  #pausesLeft = 0
  #stopping = new AbortController()
  #running: Promise<void> | undefined
  #stopTicks: (() => void) | undefined

  constructor(init: ProviderRecordsInit) {
    this.#init = init
  }

  start(): void {
    this.#stopTicks = this.#init.clock.timers.every(PAUSE_MS, () => this.#tick())
  }

  async stop(): Promise<void> {
    this.#stopTicks?.()
    this.#stopping.abort()
    await this.#running
  }

  /** It is known which shares of an earlier run are gone: so are their records, with the next tick. */
  reconciled(): void {
    this.#hasLeftovers = true
  }

  #tick(): void {
    this.#running ??= this.#work()
      .catch(error => {
        if (!this.#stopping.signal.aborted) this.#init.onError(error)
      })
      .finally(() => {
        this.#running = undefined
      })
  }

  async #work(): Promise<void> {
    const { routing, isNeeded, clock } = this.#init
    await this.#follow(this.#init.shared().slice(0, MAX_RECORDS))
    if (this.#hasLeftovers) await this.#withdrawLeftovers()
    if (!routing.isReady || !isNeeded()) return
    if (this.#pausesLeft > 0) {
      this.#pausesLeft--
      return
    }
    const [next] = [...this.#records].sort(([, a], [, b]) => a.dueAt - b.dueAt)
    if (next !== undefined && next[1].dueAt <= clock.now()) await this.#provide(next[0])
  }

  async #follow(shared: readonly string[]): Promise<void> {
    const dueAt = this.#init.clock.now() + SETTLE_MS
    for (const cid of shared) if (!this.#records.has(cid)) this.#records.set(cid, { dueAt, isTold: false })
    const isShared = new Set(shared)
    for (const [cid, { isTold }] of this.#records) {
      if (isShared.has(cid)) continue
      this.#records.delete(cid)
      if (isTold) await this.#withdraw(cid)
    }
  }

  async #withdrawLeftovers(): Promise<void> {
    this.#hasLeftovers = false
    const { signal } = this.#stopping
    const kept = new Set([...this.#records.keys()].map(hashOf))
    for await (const cid of this.#init.routing.own(signal)) {
      if (signal.aborted) return
      if (!kept.has(hashOf(cid))) await this.#withdraw(cid)
    }
  }

  async #provide(cid: string): Promise<void> {
    const { routing, clock, onError } = this.#init
    // Also after a failure: it may have reached some.
    this.#records.set(cid, { dueAt: Number.POSITIVE_INFINITY, isTold: true })
    using limit = timeLimit(clock, PROVIDE_TIMEOUT_MS, this.#stopping.signal)
    try {
      await routing.provide(cid, limit.signal)
    } catch (error) {
      if (this.#stopping.signal.aborted) return
      this.#records.set(cid, { dueAt: clock.now(), isTold: true })
      // The next tick ends the first of these pauses.
      this.#pausesLeft = backoffMs(++this.#failures, PAUSE_MS, MAX_PAUSE_MS) / PAUSE_MS - 1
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

/** A record says the hash of a cid alone: any cid with the hash will do. */
function hashOf(cid: string): string {
  return Buffer.from(parseCid(cid).digest).toString('base64')
}
