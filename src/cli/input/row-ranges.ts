/**
 * Parses a target that selects several search result rows: `1-12`, `1,3,7-9`.
 */
import { badValueError } from '../../node/api/errors.ts'

const MAX_ROWS = 1_000

export interface SelectedRow {
  row: number
  /** Whether the row was only implied by a range, rather than typed explicitly. */
  isInRange: boolean
}

/**
 * Parses a list of rows. Returns undefined for a single number or any other text.
 * @throws NodeError `bad-input`
 */
export function parseRowRanges(text: string): SelectedRow[] | undefined {
  const parts = text.split(/, */).filter(Boolean)
  if (!parts.every(part => /^\d{1,6}(-\d{1,6})?$/.test(part)) || /^\d*$/.test(text)) return undefined
  const rows = new Set<number>()
  for (const part of parts) {
    const [first = 0, last = first] = part.split('-').map(Number)
    if (first < 1 || last < first || rows.size + last - first >= MAX_ROWS)
      throw badValueError(
        'target',
        text,
        `row numbers from 1, in ascending ranges, with at most ${MAX_ROWS} rows in total`,
        '1-12'
      )
    for (let row = first; row <= last; row++) rows.add(row)
  }
  const typed = new Set(text.match(/\d+/g)?.map(Number))
  return rows.size === 0 ? undefined : [...rows].map(row => ({ row, isInRange: !typed.has(row) }))
}
