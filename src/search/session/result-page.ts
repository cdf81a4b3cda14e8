/**
 * Selects and orders the hits that are shown on one result page. Pure.
 */
import {
  albumOfExtrasFolder,
  compareNames,
  folderOf,
  isAudio,
  locationsOf,
  remoteFolderPath
} from '../../base/hit-folders.ts'
import type { PeerKey } from '../../base/ports.ts'
import type { StageHit } from './hit-verifier.ts'
import { inPageOrder } from './page-order.ts'
import type { SearchProgress } from './progress.ts'
import { type HitRow, SearchResults, withHit } from './results.ts'
import type { SearchStageTracker } from './search-stage-tracker.ts'
import type { SearchSessionOptions } from './session-steps.ts'

/**
 * The maximum number of hits from one folder on a result page that is grouped by folder, unless the page
 * limit is higher.
 */
const FOLDER_HITS = 100
/** A page that is grouped by folder stops searching for more folders after this many hits. */
const MAX_GROUPED_HITS = 2_000

export interface ResultPagePorts {
  stages: SearchStageTracker
  isOnline(peer: PeerKey): boolean
  onRow(type: 'hit' | 'hit-updated', row: HitRow): void
}

/** One slot on the result page. It holds a file or, on a grouped page, a folder and its duplicates. */
interface Slot {
  rows: number
}

export class ResultPage {
  readonly results: SearchResults
  readonly #options: SearchSessionOptions
  readonly #progress: SearchProgress
  readonly #ports: ResultPagePorts
  /** The number of result page slots that each sender has filled. */
  readonly #rowsOf = new Map<PeerKey, number>()
  /** The result page slot of each folder, by `PEER/FOLDER`. */
  readonly #slots = new Map<string, Slot>()
  #freeSlots: number

  constructor(options: SearchSessionOptions, progress: SearchProgress, ports: ResultPagePorts) {
    this.results = new SearchResults({ self: options.self, firstRow: progress.nextRow })
    this.#options = options
    this.#progress = progress
    this.#ports = ports
    this.#freeSlots = options.limit
  }

  get freeSlots(): number {
    return this.#freeSlots
  }

  /**
   * Returns how many more hits the result page needs.
   *
   * @param pending - the number of hits that are found but not trusted yet
   * @param isFilled - the result page has already been filled from the pooled hits
   */
  neededHits(pending: number, isFilled: boolean): number {
    const waiting = this.#progress.pool.size + pending
    if (!this.#options.isGrouped || !isFilled) return this.#freeSlots - waiting
    return this.results.size + waiting < MAX_GROUPED_HITS ? this.#freeSlots : 0
  }

  /**
   * Adds trusted hits. A hit for a row that is already shown updates it immediately; a new hit is pooled
   * until `fill`.
   */
  add(hits: readonly StageHit[], elapsedMs: number): void {
    const { shown, pool, locations } = this.#progress
    for (const hit of hits) {
      locations?.add(hit)
      if (this.results.has(hit.entry.cid)) this.#show(hit, elapsedMs)
      else if (shown.has(hit.entry.cid)) this.#updateEarlierRow(hit)
      else pool.add(hit.locations ? { ...hit, locations: undefined } : hit)
    }
  }

  /**
   * Shows the best hits that are not shown yet.
   * @param awaited - providers that may still respond; an equal part of the result page is reserved for each
   */
  fill(awaited: readonly PeerKey[], elapsedMs: number): void {
    const { pool } = this.#progress
    const { limit } = this.#options
    if (pool.size === 0) return
    const senders = new Set([...awaited, ...pool.senders, ...this.#rowsOf.keys()])
    const quota = awaited.length === 0 ? Infinity : Math.ceil(limit / senders.size)
    for (const hits of inPageOrder(this.#waitingResults(), this.#ports.isOnline)) {
      const { from } = hits[0] as StageHit
      const folders = hits.flatMap(hit => this.#foldersOf(hit))
      const taken = folders
        .values()
        .map(folder => this.#slots.get(folder))
        .find(Boolean)
      if (taken === undefined && (this.#freeSlots === 0 || (this.#rowsOf.get(from) ?? 0) >= quota)) continue
      const slot = taken ?? { rows: 0 }
      if (taken === undefined) {
        this.#freeSlots--
        this.#rowsOf.set(from, (this.#rowsOf.get(from) ?? 0) + 1)
      }
      for (const folder of folders) this.#slots.set(folder, slot)
      for (const hit of hits.slice(0, Math.max(FOLDER_HITS, limit) - slot.rows)) {
        slot.rows++
        pool.delete(hit.entry.cid)
        this.#show(hit, elapsedMs)
      }
    }
  }

  /**
   * Fills the rest of the result page. The `unverified` hits, whose senders have not passed a decoy test, are
   * used last.
   */
  close(unverified: readonly StageHit[], elapsedMs: number): void {
    this.fill([], elapsedMs)
    this.add(unverified, elapsedMs)
    if (unverified.length > 0) this.fill([], elapsedMs)
    for (const { stage } of this.#progress.pool.values())
      this.#ports.stages.countDroppedHits(stage, 'limit', 1)

    this.#progress.locations?.closePage({
      rows: this.results.first(this.results.size),
      isShown: cid => this.#progress.shown.has(cid),
      limit: this.#options.limit,
      showsFoldersAlone: this.#options.isByAlbum === true
    })
  }

  /**
   * Retains for later result pages the rows that may still gain one of the `unfinished` peers as a provider.
   */
  retainRows(unfinished: readonly PeerKey[]): void {
    for (const row of this.results.first(this.results.size))
      if (unfinished.some(peer => !row.providers.some(({ peerId }) => peerId === peer)))
        this.#progress.shown.set(row.cid, row)
  }

  /**
   * Groups the pooled hits into results. On a grouped page, hits that share a folder form one result, best
   * first.
   */
  #waitingResults(): StageHit[][] {
    const hits = [...this.#progress.pool.values()]
    if (!this.#options.isGrouped) return hits.map(hit => [hit])
    const results: StageHit[][] = []
    const byFolder = new Map<string, StageHit[]>()
    for (const hit of hits) {
      const folders = this.#foldersOf(hit)
      const result =
        folders
          .values()
          .map(folder => byFolder.get(folder))
          .find(Boolean) ?? []
      if (result.push(hit) === 1) results.push(result)
      for (const folder of folders) if (!byFolder.has(folder)) byFolder.set(folder, result)
    }
    const compare = (a: StageHit, b: StageHit): number =>
      (b.score ?? 0) - (a.score ?? 0) || compareNames(a.entry.name, b.entry.name)
    return results.map(result => result.sort(compare))
  }

  #foldersOf({ entry, providers }: StageHit): string[] {
    if (!this.#options.isGrouped) return []
    return locationsOf({ path: entry.path, providers }).flatMap(({ provider, path }) => {
      const album = this.#options.isByAlbum && albumOfExtrasFolder(folderOf(path), isAudio(entry))
      return path.includes('/') ? remoteFolderPath(provider.peerId, album || folderOf(path)) : []
    })
  }

  #updateEarlierRow(hit: StageHit): void {
    const { shown } = this.#progress
    const earlier = shown.get(hit.entry.cid)
    const row = earlier && withHit(earlier, hit)
    if (row === undefined) return void this.#ports.stages.countDroppedHits(hit.stage, 'repeated', 1)
    shown.set(row.cid, row)
    this.#ports.onRow('hit-updated', row)
  }

  #show(hit: StageHit, elapsedMs: number): void {
    const { stages, onRow } = this.#ports
    const added = this.results.add(hit, hit.stage, elapsedMs)
    if (added.kind === 'dropped') {
      stages.countDroppedHits(hit.stage, added.reason, 1)
      return
    }
    if (added.kind === 'new') {
      const cost = stages.reportOf(hit.stage)
      if (cost !== undefined) cost.hits++
      this.#progress.shown.set(hit.entry.cid, undefined)
      this.#progress.nextRow++
    }
    onRow(added.kind === 'new' ? 'hit' : 'hit-updated', added.row)
  }
}
