/**
 * Pagination for long lists, so that no more rows are rendered than the browser can draw smoothly.
 */
import { uiStrings } from '../words/ui-strings.ts'

export const PAGE_ROWS = 30

/** Returns the rows of a page, and the index of its first row. */
export function paginate<Row>(rows: readonly Row[], page: number): { from: number; visible: Row[] } {
  const last = Math.max(0, Math.ceil(rows.length / PAGE_ROWS) - 1)
  const from = Math.min(page, last) * PAGE_ROWS
  return { from, visible: rows.slice(from, from + PAGE_ROWS) }
}

/** The Previous and Next buttons. Renders nothing if the list fits on one page. */
export function PaginationButtons({
  label,
  from,
  count,
  onPageChange
}: {
  label: string
  from: number
  count: number
  onPageChange(page: number): void
}) {
  const w = uiStrings.value
  if (count <= PAGE_ROWS) return null
  const page = from / PAGE_ROWS
  return (
    <nav class="pages" aria-label={label}>
      <button type="button" data-repeats disabled={from === 0} onClick={() => onPageChange(page - 1)}>
        {w.previous}
      </button>
      <span>{w.pageOf(from + 1, Math.min(count, from + PAGE_ROWS), count)}</span>
      <button
        type="button"
        data-repeats
        disabled={from + PAGE_ROWS >= count}
        onClick={() => onPageChange(page + 1)}
      >
        {w.next}
      </button>
    </nav>
  )
}
