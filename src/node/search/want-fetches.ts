/**
 * Downloads of what is wanted: a few at a time, and again later when one came to nothing.
 */

import type { Clock } from '../../base/ports.ts'
import { reasonOf } from '../../base/reasons.ts'
import type { Download, NodeApi } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'

/** Open at once. Whoever invents files that match may make us look for no more. A guess. */
export const MAX_FETCHES = 16
/** From this many waiting, those that no want lists any more are dropped. */
const PRUNE_FROM = 2_000
/** One that failed is tried again after so long, ms, or when somebody else offers it. */
export const RETRY_MS = 60 * 60_000
/** A wanted file is looked for so long, ms, before it is the turn of the next: somebody has just offered it. */
const WANTED_TIMEOUT_MS = 10 * 60_000

export interface WantFetchPorts {
  clock: Clock
  /** Rejects when it is to be tried again. */
  fetch(cid: string): Promise<void>
  /** Asked when its turn has come. */
  isWanted(cid: string): boolean
  onFetched(cid: string): void
}

export class WantFetches {
  readonly #ports: WantFetchPorts
  readonly #open = new Set<string>()
  /** When they may begin, by cid; ms since the epoch. */
  readonly #waiting = new Map<string, number>()
  #pruneAt = PRUNE_FROM
  #cancelTimer: (() => void) | undefined
  #isStopped = false

  constructor(ports: WantFetchPorts) {
    this.#ports = ports
  }

  /** Somebody offers it. */
  add(cid: string): void {
    if (!this.#open.has(cid)) this.#wait(cid, 0)
    this.#begin()
  }

  /** Begins nothing more. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer?.()
  }

  #wait(cid: string, beginAt: number): void {
    this.#waiting.set(cid, beginAt)
    if (this.#waiting.size < this.#pruneAt) return
    for (const each of this.#waiting.keys()) if (!this.#ports.isWanted(each)) this.#waiting.delete(each)
    this.#pruneAt = Math.max(PRUNE_FROM, 2 * this.#waiting.size)
  }

  #begin(): void {
    const now = this.#ports.clock.steadyNow()
    for (const [cid, beginAt] of this.#waiting) {
      if (this.#isStopped || this.#open.size >= MAX_FETCHES) return
      if (beginAt > now) continue
      this.#waiting.delete(cid)
      if (this.#ports.isWanted(cid)) void this.#fetch(cid)
    }
  }

  async #fetch(cid: string): Promise<void> {
    this.#open.add(cid)
    try {
      await this.#ports.fetch(cid)
      this.#ports.onFetched(cid)
    } catch {
      // Why is told with the download.
      this.#wait(cid, this.#ports.clock.steadyNow() + RETRY_MS)
      this.#retryLater()
    }
    this.#open.delete(cid)
    this.#begin()
  }

  #retryLater(): void {
    if (this.#isStopped) return
    this.#cancelTimer ??= this.#ports.clock.timers.after(RETRY_MS, () => {
      this.#cancelTimer = undefined
      this.#begin()
      if (this.#waiting.size > 0) this.#retryLater()
    })
  }
}

/**
 * Resolves also when it was cancelled: who does that does not want it. What nobody gives rests until it is tried again, or
 * whoever invents files that match would have us look for ever more of them; with nothing of it there it leaves the list.
 */
export async function fetchWanted(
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
