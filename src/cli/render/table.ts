/**
 * Renders aligned tables. Every cell is sanitised here, so that no command can forget to do it.
 */
import { t } from '../language/language.ts'
import type { OutputStream } from '../process-context.ts'
import { displayWidth, escapeForTerminal, shorten, shortenMiddle, wrapProse } from './safe-text.ts'

export interface Column<Row> {
  title: string
  cellText(row: Row): string
  /** Whether to right-align the column, as for numbers. */
  right?: boolean
  /** Whether the column is largely redundant, and so is omitted if the table would not fit the terminal. */
  spare?: boolean
  /** Where cells may be truncated to fit the terminal: at the end for names, in the middle for paths. */
  cut?: 'end' | 'middle'
  /** Whether the other columns are truncated first. */
  isCutLast?: boolean
}

/** The minimum width of a truncated column, in terminal columns. */
const MIN_COLUMNS = 12
const GAP = 2

/**
 * Renders a table with a header line, or an empty string if there are no rows. The width is limited only on a
 * terminal.
 */
export function table<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  screen: Partial<OutputStream> = {}
): string {
  if (rows.length === 0) return ''
  const all = columns.map(column => {
    const cells = [t(column.title), ...rows.map(row => escapeForTerminal(column.cellText(row)))]
    return { ...column, cells, columns: cells.reduce((most, cell) => Math.max(most, displayWidth(cell)), 0) }
  })
  const shown = fitColumns(all, terminalWidth(screen))
  return ['', ...rows]
    .map((_, line) => shown.map(column => pad(cellOf(column, line), column.columns, column.right)).join('  '))
    .map(line => `${line.trimEnd()}\n`)
    .join('')
}

interface SizedColumn extends Pick<Column<never>, 'right' | 'spare' | 'cut' | 'isCutLast'> {
  cells: string[]
  columns: number
}

/**
 * Fits the columns into `maxWidth`, as far as needed: drops empty columns, then those marked `spare`, then
 * narrows the widest.
 */
function fitColumns(all: readonly SizedColumn[], maxWidth: number): readonly SizedColumn[] {
  const isTooWide = (some: readonly SizedColumn[]) =>
    some.reduce((sum, { columns }) => sum + columns + GAP, -GAP) > maxWidth
  let shown = all
  if (isTooWide(shown))
    shown = shown.filter(({ cells }) => cells.some((cell, line) => line > 0 && cell !== ''))
  if (isTooWide(shown)) shown = shown.filter(({ spare }) => spare !== true)
  while (isTooWide(shown)) {
    const [longest] = shown
      .filter(({ cut, columns }) => cut !== undefined && columns > MIN_COLUMNS)
      .sort((a, b) => Number(a.isCutLast ?? false) - Number(b.isCutLast ?? false) || b.columns - a.columns)
    if (longest === undefined) break
    longest.columns--
  }
  return shown
}

function cellOf({ cells, columns, cut }: SizedColumn, line: number): string {
  const cell = cells[line] as string
  if (cut === undefined) return cell
  return cut === 'middle' ? shortenMiddle(cell, columns) : shorten(cell, columns)
}

/**
 * Renders aligned name and value pairs, one per line.
 *
 * @param screen - if it is a terminal, long values are wrapped
 */
export function formatPairs(
  rows: readonly (readonly [name: string, value: string])[],
  screen: Partial<OutputStream> = {}
): string {
  const widest = Math.max(0, ...rows.map(([name]) => displayWidth(escapeForTerminal(name))))
  const width = terminalWidth(screen) - widest - GAP

  return rows
    .flatMap(([name, value]) =>
      wrapProse(escapeForTerminal(value), width).map((line, i) =>
        `${pad(i === 0 ? escapeForTerminal(name) : '', widest)}  ${line}`.trimEnd()
      )
    )
    .join('\n')
    .concat('\n')
}

/** Returns the width of a terminal, or infinity for a pipe. */
export function terminalWidth({ isTTY, columns }: Partial<OutputStream>): number {
  return (isTTY === true && columns) || Number.POSITIVE_INFINITY
}

export function pad(cell: string, columns: number, right = false): string {
  const space = ' '.repeat(Math.max(0, columns - displayWidth(cell)))
  return right ? space + cell : cell + space
}
