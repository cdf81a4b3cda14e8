/**
 * A folder listing that is fetched page by page, as its items come into view.
 */

import { batch, computed, signal } from '@preact/signals'
import { useEffect, useMemo } from 'preact/hooks'
import type { Listing, ListingItem, ListingRequest } from '../../node/api/listing-shapes.ts'
import { callApi } from '../api/client.ts'
import { type FileListRow, rowOf } from './rows.ts'

const PAGE_ITEMS = 100
const MAX_PAGES = 20

export class Pager {
  /** The latest response, used for its metadata about the entire folder. */
  readonly listing = signal<Listing | undefined>(undefined)
  readonly failure = signal<unknown>(undefined)
  /** Increases when the node has responded to a refresh of the listing. */
  readonly revision = signal(0)
  #query: ListingRequest
  readonly #pages = signal<ReadonlyMap<number, readonly FileListRow[]>>(new Map())
  /** All rows of the folder. Rows that are not loaded are undefined. */
  readonly rows = computed(() =>
    Array.from(
      { length: this.listing.value?.total ?? 0 },
      (_, i) => this.#pages.value.get(Math.floor(i / PAGE_ITEMS))?.[i % PAGE_ITEMS]
    )
  )
  readonly #loading = new Map<number, AbortController>()
  /** Outdated listing pages, which are still shown until they have been fetched again. */
  #stale = new Set<number>()
  #refreshes = 0
  readonly #closed = new AbortController()
  #wanted: readonly number[] = []

  constructor(query: ListingRequest) {
    this.#query = query
  }

  /** Fetches the rows from `from` up to `to`, whether or not they are already loaded. */
  fetchRows = async (from: number, to: number): Promise<FileListRow[]> => {
    const rows: FileListRow[] = []
    for await (const item of itemsOf({ ...this.#query, offset: from }, this.#closed.signal))
      if (rows.push(this.rowOf(item)) === to - from) break
    return rows
  }

  /** Converts an item to a row keyed by its path, so that the key is stable across versions of the folder. */
  rowOf(item: ListingItem, listing = this.listing.peek()): FileListRow {
    return { ...rowOf(item, this.#query.place, Date.now(), listing), key: item.path }
  }

  /** Fetches the items from `from` up to `to`, and stops fetching others. */
  loadRange = (from: number, to: number): void => {
    const first = Math.floor(from / PAGE_ITEMS)
    const last = Math.max(first, Math.floor((to - 1) / PAGE_ITEMS))
    this.#wanted = Array.from({ length: last - first + 1 }, (_, i) => first + i)
    this.#update()
  }

  retry(): void {
    this.failure.value = undefined
    this.#update()
  }

  refresh(): void {
    this.#refreshes++
    this.#stale = new Set([...this.#pages.peek().keys(), ...this.#loading.keys()])
    this.retry()
  }

  /** Lists another version of the same folder. The items stay until the new ones have arrived. */
  switchVersion(place: ListingRequest['place']): void {
    if (place === this.#query.place) return
    this.#query = { ...this.#query, place }
    for (const request of this.#loading.values()) request.abort()
    this.#loading.clear()
    this.refresh()
  }

  close(): void {
    this.#closed.abort()
    this.#wanted = []
    this.#update()
  }

  #update(): void {
    for (const [page, request] of this.#loading) {
      if (this.#wanted.includes(page)) continue
      request.abort()
      this.#loading.delete(page)
      this.#stale.add(page)
    }
    if (this.failure.peek() !== undefined) return
    for (const page of this.#wanted)
      if (!this.#loading.has(page) && (this.#stale.delete(page) || !this.#pages.peek().has(page)))
        void this.#load(page)
  }

  async #load(page: number): Promise<void> {
    const request = new AbortController()
    this.#loading.set(page, request)
    const refreshes = this.#refreshes
    try {
      const query = { ...this.#query, offset: page * PAGE_ITEMS, limit: PAGE_ITEMS }
      const listing = await callApi('GET /listing', { query, signal: request.signal })
      if (request.signal.aborted) return
      // If the total has changed, the items of the cached pages have moved, so those pages are dropped.
      const kept = listing.total === this.listing.peek()?.total ? [...this.#pages.peek()] : []
      batch(() => {
        this.#pages.value = new Map([
          ...kept.slice(1 - MAX_PAGES),
          [page, listing.items.map(item => this.rowOf(item, listing))]
        ])
        this.listing.value = listing
        this.revision.value = Math.max(this.revision.peek(), refreshes)
      })
    } catch (error) {
      if (request.signal.aborted) return
      this.#stale.add(page)
      this.failure.value = error
    }
    this.#loading.delete(page)
    this.#update()
  }
}

/** @param identity - stays the same while `query.place` moves from one version of a folder to the next */
export function usePager(query: ListingRequest, identity = query.place): Pager {
  const pager = useMemo(() => new Pager(query), [JSON.stringify({ ...query, place: identity })])
  useEffect(() => pager.switchVersion(query.place), [pager, query.place])
  useEffect(() => () => pager.close(), [pager])
  return pager
}

/** Yields all items of a listing, starting at its `offset`. */
export async function* itemsOf(query: ListingRequest, signal: AbortSignal): AsyncGenerator<ListingItem> {
  for (let { offset = 0 } = query; ; offset += PAGE_ITEMS) {
    const { items, total } = await callApi('GET /listing', {
      query: { ...query, offset, limit: PAGE_ITEMS },
      signal
    })
    yield* items
    if (offset + PAGE_ITEMS >= total) return
  }
}

export interface LocatedItem {
  item: ListingItem
  index: number
}

/** Finds the item and position of each of `paths` in a listing. Missing paths are omitted. */
export async function locateItems(
  query: ListingRequest,
  paths: ReadonlySet<string>,
  signal?: AbortSignal
): Promise<Map<string, LocatedItem>> {
  const found = new Map<string, LocatedItem>()
  for (let offset = 0, known = 0; found.size < paths.size;) {
    const { items, total } = await callApi('GET /listing', {
      query: { ...query, offset, limit: PAGE_ITEMS },
      signal
    })
    for (const [i, item] of items.entries())
      if (paths.has(item.path)) found.set(item.path, { item, index: offset + i })
    // A deletion shifts items into the pages that were already read, so the offset moves back by the same
    // amount.
    if (total < known) offset = Math.max(0, offset - (known - total))
    else if (items.length < PAGE_ITEMS) break
    else offset += PAGE_ITEMS
    known = total
  }
  return found
}
