/**
 * What one page of a search leaves for the next.
 */

import { CoverageTracker } from './coverage.ts'
import { HitPool } from './hit-pool.ts'
import type { HitRow } from './results.ts'

/** Estimated heap of a shown cid, a provider, and a hit without its path, bytes. */
const SHOWN_BYTES = 120
const SOURCE_BYTES = 300
const HIT_BYTES = 500
const MAX_IDLE_PAGES = 3

export class SearchProgress {
  coverage = new CoverageTracker()
  /** The cids of all pages, with the rows that may still gain a provider. */
  shown = new Map<string, HitRow | undefined>()
  pool = new HitPool()
  nextRow = 1
  /** Where the local catalog is read next. Undefined: it was read to its end. */
  local: { cursor?: string | undefined } | undefined = {}
  /** The neighbours were probed, and the word index was asked. */
  hasLookedUp = false
  /** In a large network, it has gone on as `wide` does. */
  isWidened = false
  /** A flood to everybody has ended, with this outcome. */
  flood: { truncated: boolean; busy: boolean; released: boolean; isSweep: boolean } | undefined
  pages = 0
  /** Pages in a row that brought no answer and no row. */
  idlePages = 0

  /** Further pages would bring nothing for now. */
  get isStuck(): boolean {
    return this.idlePages >= MAX_IDLE_PAGES && this.local === undefined
  }

  get bytes(): number {
    const hits = [
      ...this.pool.values().map(({ entry }) => entry),
      ...this.shown.values().filter(row => row !== undefined)
    ]
    return hits.reduce(
      (sum, { path }) => sum + HIT_BYTES + 2 * path.length,
      this.shown.size * SHOWN_BYTES + this.coverage.size * SOURCE_BYTES
    )
  }

  /** A page that is interrupted must not change the original. */
  copy(): SearchProgress {
    return Object.assign(new SearchProgress(), this, {
      coverage: this.coverage.copy(),
      shown: new Map(this.shown),
      pool: this.pool.copy()
    })
  }
}
