/**
 * Aligned columns. Every cell is made safe here, so no command can forget it.
 */
import { t } from '../language/language.ts'
import type { Screen } from '../process-context.ts'
import { safe, shorten, shortenMiddle, width } from './safe-text.ts'

export interface Column<Row> {
  title: string
  of(row: Row): string
  /** For numbers. */
  right?: boolean
  /** Another column says the same, if less of it: left out where the line would not fit the terminal. */
  spare?: boolean
  /** May be shortened there: names at their end, paths in the middle. */
  cut?: 'end' | 'middle'
}

/** Columns that a shortened cell keeps. */
const LEAST_COLUMNS = 12
const GAP = 2

/** Lines with a heading, or nothing at all for no rows. Only a terminal has lines that end somewhere. */
export function table<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  screen: Partial<Screen> = {}
): string {
  if (rows.length === 0) return ''
  const all = columns.map(column => {
    const cells = [t(column.title), ...rows.map(row => safe(column.of(row)))]
    return { ...column, cells, columns: cells.reduce((most, cell) => Math.max(most, width(cell)), 0) }
  })
  const shown = fitting(all, (screen.isTTY === true && screen.columns) || Number.POSITIVE_INFINITY)
  return ['', ...rows]
    .map((_, line) => shown.map(column => pad(cellOf(column, line), column.columns, column.right)).join('  '))
    .map(line => `${line.trimEnd()}\n`)
    .join('')
}

interface Sized extends Pick<Column<never>, 'right' | 'spare' | 'cut'> {
  cells: string[]
  columns: number
}

/** Leaves out what is empty, then what is spare, and shortens the longest of the rest, each only if it must be. */
function fitting(all: readonly Sized[], most: number): readonly Sized[] {
  const isTooWide = (some: readonly Sized[]) =>
    some.reduce((sum, { columns }) => sum + columns + GAP, -GAP) > most
  let shown = all
  if (isTooWide(shown))
    shown = shown.filter(({ cells }) => cells.some((cell, line) => line > 0 && cell !== ''))
  if (isTooWide(shown)) shown = shown.filter(({ spare }) => spare !== true)
  while (isTooWide(shown)) {
    const longest = shown
      .filter(({ cut, columns }) => cut !== undefined && columns > LEAST_COLUMNS)
      .reduce<Sized | undefined>((a, b) => (a === undefined || b.columns > a.columns ? b : a), undefined)
    if (longest === undefined) break
    longest.columns--
  }
  return shown
}

function cellOf({ cells, columns, cut }: Sized, line: number): string {
  const cell = cells[line] as string
  if (cut === undefined) return cell
  return cut === 'middle' ? shortenMiddle(cell, columns) : shorten(cell, columns)
}

/** Names and values, one pair a line. */
export function pairs(rows: readonly (readonly [name: string, value: string])[]): string {
  const widest = Math.max(0, ...rows.map(([name]) => width(safe(name))))
  return rows
    .map(([name, value]) => `${pad(safe(name), widest)}  ${safe(value)}`.trimEnd())
    .join('\n')
    .concat('\n')
}

export function pad(cell: string, columns: number, right = false): string {
  const space = ' '.repeat(Math.max(0, columns - width(cell)))
  return right ? space + cell : cell + space
}
