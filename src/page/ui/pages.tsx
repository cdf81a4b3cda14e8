/**
 * A long list in parts: no more of it stands in the page than is drawn without a stutter.
 */
import { words } from '../words/words.ts'

/** Rows at once. */
export const ROWS = 30

/** The rows of the part that is shown. */
export function partOf<Row>(rows: readonly Row[], page: number): { from: number; visible: Row[] } {
  const last = Math.max(0, Math.ceil(rows.length / ROWS) - 1)
  const from = Math.min(page, last) * ROWS
  return { from, visible: rows.slice(from, from + ROWS) }
}

/** Nothing where one part is all. */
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
