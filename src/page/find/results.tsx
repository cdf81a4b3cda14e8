import { Info } from 'lucide'
import { useMemo, useRef } from 'preact/hooks'
import { itemComparator } from '../../base/item-comparator.ts'
import type { ResultRow } from '../../node/api/api.ts'
import { groupFolders } from '../api/folders.ts'
import type { FileListRow } from '../files/rows.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import { FileList } from '../list/file-list.tsx'
import { useSelection } from '../list/selection.ts'
import { SelectionBar } from '../list/selection-bar.tsx'
import type { SortOrder } from '../list/sort-menu.tsx'
import { withGroupFolderRows } from '../search/albums.ts'
import { isFilterActive } from '../search/filter.ts'
import { withLabels } from '../search/namesakes.ts'
import * as search from '../search/search.ts'
import { shownRows } from '../search/shown-rows.ts'
import { Notice } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { countHits } from './coverage.tsx'

/** Shows the results of one search. */
export function Results({ order, onOrder }: { order: SortOrder; onOrder(next: SortOrder): void }) {
  const w = uiStrings.value
  const selection = useSelection()

  /**
   * The rows whose order is frozen. Once the user points at the list, later results are appended, so that a
   * click does not hit the wrong row.
   */
  const frozenOrder = useRef<{ rows: readonly FileListRow[]; order: SortOrder }>(undefined)
  const arrange = (results: readonly ResultRow[]): FileListRow[] => {
    const found = shownRows(results, search.filter.value, search.startedAt.value)
    return sorted(
      withLabels(withGroupFolderRows(found)),
      order,
      frozenOrder.current?.order === order ? frozenOrder.current.rows : []
    )
  }

  const rows = useMemo(() => arrange(search.rows.value), [search.rows.value, groupFolders.value, order])
  const insideRows = useMemo(() => arrange(search.insideRows.value), [search.insideRows.value, order])
  const freezeOrder = (): void => {
    frozenOrder.current = { rows: [...rows, ...insideRows], order }
  }

  const [only, another] = selection.selected.values()
  const isOver = search.searchPhase.value === 'over'
  const hasMore = search.doneEvent.value?.next !== undefined
  const hasMoreInside = search.insideEvent.value?.next !== undefined
  const hasInside = insideRows.length > 0 || hasMoreInside
  if (rows.length === 0 && !hasMore && !hasInside)
    return isOver && isFilterActive(search.filter.value) ? <p class="empty">{w.noMatch}</p> : null

  const namesTitle = rows.some(({ passage }) => passage) ? w.inside.title : w.found.inNames
  const insideCount = w.files(search.insideRows.value.length)

  const list = (label: string, title: string, count: string, listed: FileListRow[]) => (
    <FileList
      label={label}
      heading={
        <div class="list-title">
          <h2>{title}</h2>
          <small>{count}</small>
        </div>
      }
      kind="results"
      rows={listed}
      selection={selection}
      order={order}
      onSortChange={onOrder}
      marked={search.queryText.value}
    />
  )

  const moreButton = (label: string, load: () => Promise<void>) => (
    <button type="button" class="more" aria-disabled={!isOver} onClick={() => void load()}>
      {label}
    </button>
  )

  return (
    <section class="results" aria-label={w.results} onPointerMove={freezeOrder} onFocusIn={freezeOrder}>
      {search.rows.value[0]?.isSimilar && (
        <Notice tone="plain" icon={Info} class="similar">
          <bdi>{w.similar(search.queryText.value)}</bdi>
        </Notice>
      )}
      {(hasMore || hasMoreInside) && order.sort !== undefined && (
        <Notice tone="plain" icon={Info}>
          {w.list.sortsLoaded}
        </Notice>
      )}
      {(rows.length > 0 || hasMore) && list(w.browse.items, namesTitle, countHits(), rows)}
      {hasMore && moreButton(w.findMore, search.loadMore)}
      {hasInside && (
        <div class="inside">
          {list(w.inside.title, w.inside.title, insideCount, insideRows)}
          {hasMoreInside && moreButton(w.inside.more, search.loadMoreInside)}
        </div>
      )}
      <SelectionBar selection={selection}>
        {only?.isFolder && only.target !== null && !another && (
          <FollowButton target={only.target} name={only.name} followed={only.followed} />
        )}
      </SelectionBar>
    </section>
  )
}

/** @param frozen - rows that keep their positions if no sort order is set */
function sorted(
  rows: FileListRow[],
  { sort, order }: SortOrder,
  frozen: readonly FileListRow[]
): FileListRow[] {
  if (sort === undefined) {
    const ranks = new Map(frozen.map(({ key }, i) => [key, i]))
    return rows.sort((a, b) => (ranks.get(a.key) ?? frozen.length) - (ranks.get(b.key) ?? frozen.length))
  }
  const online = ({ holders }: FileListRow): number =>
    holders.filter(({ state }) => state === 'here').length * (order === 'asc' ? 1 : -1)
  const compare =
    sort === 'holders'
      ? (a: FileListRow, b: FileListRow) => online(a) - online(b)
      : itemComparator(sort, order)
  const sortAll = (level: readonly FileListRow[]): FileListRow[] =>
    level.map(row => ({ ...row, matches: row.matches && sortAll(row.matches) })).sort(compare)
  return sortAll(rows)
}
