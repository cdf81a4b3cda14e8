import type { SortKey } from '../../base/item-comparator.ts'
import { uiStrings } from '../words/ui-strings.ts'

export interface SortOrder {
  /** The sort column. Undefined to keep the rows in their original order. */
  sort: SortKey | 'holders' | undefined
  order: 'asc' | 'desc'
}

/** A menu with the sort orders of the column headings, which are not shown on a phone or in a grid. */
export function SortMenu({
  kind,
  rows,
  order: { sort, order },
  onOrder
}: {
  kind: 'results' | 'folder'
  /** The loaded files and folders. An order that would not change theirs is hidden. */
  rows: ReadonlyArray<{ mime: string; duration?: number | undefined; providers?: readonly unknown[] }>
  order: SortOrder
  onOrder(next: SortOrder): void
}) {
  const w = uiStrings.value
  const applies: Record<string, boolean> = {
    duration: rows.some(({ duration }) => duration),
    format: new Set(rows.map(({ mime }) => mime)).size > 1,
    holders: rows.some(({ providers = [] }) => providers.length > 1)
  }
  const isOffered = (value: string): boolean =>
    value === `${sort} ${order}` || applies[value.split(' ')[0] ?? ''] !== false

  return (
    <select
      aria-label={w.browse.sort}
      value={sort === undefined ? '' : `${sort} ${order}`}
      onChange={({ currentTarget }) => {
        const [by, direction = 'asc'] = currentTarget.value.split(' ')
        onOrder({ sort: by || undefined, order: direction } as SortOrder)
      }}
    >
      {kind === 'results' && <option value="">{w.list.bestFirst}</option>}
      {Object.entries(w.browse.orders).map(
        ([value, label]) =>
          isOffered(value) && (
            <option key={value} value={value}>
              {label}
            </option>
          )
      )}
    </select>
  )
}
