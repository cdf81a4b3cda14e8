/**
 * Pagination for long lists, so that no more rows are rendered than the browser can draw smoothly.
 */
import { words } from '../words/words.ts'

/** The number of rows per page. */
export const ROWS = 30

/** Returns the rows of a page, and the index of its first row. */
export function partOf<Row>(rows: readonly Row[], page: number): { from: number; visible: Row[] } {
  const last = Math.max(0, Math.ceil(rows.length / ROWS) - 1)
  const from = Math.min(page, last) * ROWS
  return { from, visible: rows.slice(from, from + ROWS) }
}

/** The Previous and Next buttons. Renders nothing if the list fits on one page. */
export function Pages({
  label,
  from,
  count,
  onTurn
}: {
  label: string
  from: number
  count: number
  onTurn(page: number): void
}) {
  const w = words.value
  if (count <= ROWS) return null
  const page = from / ROWS
  return (
    <nav class="pages" aria-label={label}>
      <button type="button" data-repeats disabled={from === 0} onClick={() => onTurn(page - 1)}>
        {w.previous}
      </button>
      <span>{w.pageOf(from + 1, Math.min(count, from + ROWS), count)}</span>
      <button type="button" data-repeats disabled={from + ROWS >= count} onClick={() => onTurn(page + 1)}>
        {w.next}
      </button>
    </nav>
  )
}
