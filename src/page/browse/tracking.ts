/**
 * Tracks the selected rows and the file open in the viewer by path while a folder changes. `revision`
 * increases whenever the folder's listing is refreshed.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Listing, ListingItem, ListingRequest } from '../../node/api/listing-shapes.ts'
import { callApi } from '../api/client.ts'
import { type LocatedItem, locateItems, type Pager } from '../files/pager.ts'
import { type RowSelection, type SelectedRows, useSelection } from '../list/selection.ts'

/** The number of items fetched on each side of the viewed file. */
const NEIGHBOURS = 50

/**
 * Returns a selection that is kept in sync with the listing. Rows of expanded subfolders are not in the
 * listing, and are left unchanged.
 */
export function useFolderSelection(query: ListingRequest, pager: Pager): RowSelection {
  const selection = useSelection(pager.fetchRows)
  useEffect(() => {
    const checked = new Set([...selection.selected].flatMap(([key, { path }]) => (key === path ? key : [])))
    const ended = new AbortController()
    const update = (current: SelectedRows, found: Map<string, LocatedItem>): SelectedRows => {
      const rows = [...current].flatMap(([key, row]) => {
        const item = found.get(key)?.item
        return item ? pager.rowOf(item) : checked.has(key) ? [] : row
      })
      return new Map(rows.map(row => [row.key, row]))
    }
    locateItems({ ...query, filter: undefined }, checked, ended.signal).then(
      found => selection.update(current => update(current, found)),
      error => console.debug('the selection could not be checked', error)
    )
    return () => ended.abort()
  }, [pager.revision.value, query.album])
  return selection
}

interface Position {
  index: number
  /** The listing page around `index`. */
  page: Listing
  revision?: number
}

interface ViewedItem {
  /** The viewed item. Undefined while it loads. */
  item: ListingItem | undefined
  /** The item's 1-based position among the files. */
  number: number
  count: number
  failure: unknown
  moveBy(by: number): void
}

export function useViewedItem(
  query: ListingRequest,
  revision: number,
  listing: Listing,
  start: LocatedItem
): ViewedItem {
  const [at, setAt] = useState<Position>({
    index: start.index,
    page: { ...listing, offset: start.index, items: [start.item] }
  })
  const [failure, setFailure] = useState<unknown>()
  const { index, page } = at
  const item = page.items[index - page.offset]
  useEffect(() => {
    setFailure(undefined)
    if (item !== undefined && at.revision === revision) return undefined
    const ended = new AbortController()
    relocate(query, at, ended.signal).then(
      next => setAt(current => (current.index === index ? { ...next, revision } : current)),
      error => ended.signal.aborted || setFailure(error)
    )
    return () => ended.abort()
  }, [index, revision])
  return {
    item,
    number: index - page.counts.folders + 1,
    count: page.total - page.counts.folders,
    failure,
    moveBy: by => setAt(current => ({ ...current, index: nearestFile(current.page, current.index + by) }))
  }
}

/** Finds the same file in the current listing, or else the next file that still exists. */
async function relocate(
  query: ListingRequest,
  { index, page: old }: Position,
  signal: AbortSignal
): Promise<Position> {
  const pageAround = (middle: number): Promise<Listing> =>
    callApi('GET /listing', {
      query: { ...query, offset: Math.max(0, middle - NEIGHBOURS), limit: 2 * NEIGHBOURS },
      signal
    })
  const wanted = index < old.offset ? [] : old.items.slice(index - old.offset)
  let page = await pageAround(index)
  const positionOf = ({ path }: ListingItem): number => page.items.findIndex(item => item.path === path)
  const [current] = wanted
  if (current && positionOf(current) < 0) {
    const moved = (await locateItems(query, new Set([current.path]), signal)).get(current.path)
    if (moved !== undefined) page = await pageAround(moved.index)
  }
  const position = wanted.map(positionOf).find(each => each >= 0)
  return { page, index: nearestFile(page, position === undefined ? index : page.offset + position) }
}

/** Clamps `index` to the range of files, which are listed after the folders. */
function nearestFile({ counts, total }: Listing, index: number): number {
  return Math.max(counts.folders, Math.min(total - 1, index))
}
