/**
 * The rows of one page: which of the hits that were found are shown, and when. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { StageHit } from './hit-trust.ts'
import type { SearchProgress } from './progress.ts'
import { type Row, SearchResults } from './results.ts'
import type { SessionOptions } from './session-steps.ts'
import type { Stages } from './stages.ts'

export class Page {
  readonly results: SearchResults
  readonly #progress: SearchProgress
  readonly #stages: Stages
  readonly #limit: number
  readonly #onRow: (type: 'hit' | 'hit-updated', row: Row) => void
  /** Rows that each sender has contributed. */
  readonly #rowsOf = new Map<PeerKey, number>()

  constructor(
    { self, limit }: SessionOptions,
    progress: SearchProgress,
    stages: Stages,
    onRow: (type: 'hit' | 'hit-updated', row: Row) => void
  ) {
    this.results = new SearchResults({ self, limit, firstRow: progress.nextRow })
    this.#progress = progress
    this.#stages = stages
    this.#limit = limit
    this.#onRow = onRow
  }

  /** Believed hits. One for a row of this page updates it at once; a new one waits for `fill`. */
  add(hits: readonly StageHit[], elapsedMs: number): void {
    const { shown, pool, restrictedPool } = this.#progress
    for (const hit of hits) {
      const { cid } = hit.entry
      if (hit.restricted) {
        if (!shown.has(cid) && !pool.has(cid)) restrictedPool.add(hit)
      } else if (this.results.has(cid)) this.#show(hit, elapsedMs)
      else if (shown.has(cid)) this.#stages.dropHits(hit.stage, 'repeated', 1)
      else {
        restrictedPool.delete(cid)
        pool.add(hit)
      }
    }
  }

  /** Shows waiting hits. @param awaited - providers that may still answer; each keeps an equal part of the page */
  fill(awaited: readonly PeerKey[], elapsedMs: number): void {
    const { pool } = this.#progress
    if (pool.size === 0) return
    const senders = new Set([...awaited, ...pool.senders, ...this.#rowsOf.keys()])
    const share = awaited.length === 0 ? this.#limit : Math.ceil(this.#limit / senders.size)
    for (const hit of pool.take(this.results.room, this.#rowsOf, share)) this.#show(hit, elapsedMs)
  }

  /** Fills the rest of the page: first with `doubtful` hits, which no test has confirmed, then with restricted ones. */
  close(doubtful: readonly StageHit[], elapsedMs: number): void {
    const { pool, restrictedPool } = this.#progress
    this.fill([], elapsedMs)
    this.add(doubtful, elapsedMs)
    this.fill([], elapsedMs)
    for (const hit of restrictedPool.take(this.results.room)) this.#show(hit, elapsedMs)
    for (const { stage } of pool.values()) this.#stages.dropHits(stage, 'limit', 1)
  }

  #show(hit: StageHit, elapsedMs: number): void {
    const added = this.results.add(hit, hit.stage, elapsedMs)
    if (added.kind === 'dropped') {
      this.#stages.dropHits(hit.stage, added.reason, 1)
      return
    }
    if (added.kind === 'new') {
      const cost = this.#stages.cost(hit.stage)
      if (cost !== undefined) cost.hits++
      this.#progress.shown.add(hit.entry.cid)
      this.#progress.nextRow++
      this.#rowsOf.set(hit.from, (this.#rowsOf.get(hit.from) ?? 0) + 1)
    }
    this.#onRow(added.kind === 'new' ? 'hit' : 'hit-updated', added.row)
  }
}
