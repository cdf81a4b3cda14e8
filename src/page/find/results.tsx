import { useMemo, useRef } from 'preact/hooks'
import { itemComparator } from '../../base/item-comparator.ts'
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
import { uiStrings } from '../words/ui-strings.ts'

/** Shows the results of one search. */
export function Results({ order, onOrder }: { order: SortOrder; onOrder(next: SortOrder): void }) {
  const w = uiStrings.value
  const selection = useSelection()
  /**
   * The rows whose order is frozen. Once the user points at the list, later results are appended, so that a click does not hit
   * the wrong row.
   */
  const frozenOrder = useRef<{ rows: readonly FileListRow[]; order: SortOrder }>(undefined)
  const rows = useMemo(() => {
    const found = shownRows(search.rows.value, search.filter.value, search.startedAt.value)
    return sorted(
      withLabels(withGroupFolderRows(found)),
      order,
      frozenOrder.current?.order === order ? frozenOrder.current.rows : []
    )
  }, [search.rows.value, groupFolders.value, order])
  const freezeOrder = (): void => {
    frozenOrder.current = { rows, order }
  }
  const [only, another] = selection.selected.values()
  const isOver = search.searchPhase.value === 'over'
  const hasMore = search.doneEvent.value?.next !== undefined
  if (rows.length === 0 && !hasMore)
    return isOver && isFilterActive(search.filter.value) ? <p class="empty">{w.noMatch}</p> : null
  return (
    <section class="results" aria-label={w.results} onPointerMove={freezeOrder} onFocusIn={freezeOrder}>
      {search.rows.value[0]?.isSimilar && (
        <p class="similar">
          <bdi>{w.similar(search.queryText.value)}</bdi>
        </p>
      )}
      {hasMore && order.sort !== undefined && <p class="similar">{w.list.sortsLoaded}</p>}
      <FileList
        label={w.browse.items}
        kind="results"
        rows={rows}
        selection={selection}
        order={order}
        onSortChange={onOrder}
        marked={search.queryText.value}
      />
      {hasMore && (
        <button type="button" class="more" aria-disabled={!isOver} onClick={() => void search.loadMore()}>
          {w.findMore}
        </button>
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
