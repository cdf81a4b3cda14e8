/**
 * Renders namesakes: different search results that have the same name. The facts that tell them apart are wrapped, never
 * truncated.
 */
import { type ShownResult, shownPath } from './result-holders.ts'
import { displayWidth, escapeForTerminal, wrap } from './safe-text.ts'
import { alignCells, pad } from './table.ts'
import { formatDate, formatDateTime } from './units.ts'

/** The trailing path segments that are never omitted: the name and its parent folder. */
const KEPT_SEGMENTS = 2

export interface NamesakeLayout {
  /** Returns the columns that remain after a result's number and indentation. */
  widthOf(result: ShownResult): number
  /** Returns the cells that follow a result's path. */
  cellsOf(result: ShownResult, date: string): string[]
}

/** Returns the lines of each result that has a namesake. */
export function namesakeLines(
  results: readonly ShownResult[],
  layout: NamesakeLayout
): Map<ShownResult, string[]> {
  const byName = Map.groupBy(results, result => result.name.normalize().toLowerCase() + suffixOf(result))

  // One file may be listed under several folders.
  const identityOf = (result: ShownResult): unknown => (result.kind === undefined && result.cid) || result
  const groups = byName.values().filter(group => new Set(group.map(identityOf)).size > 1)

  return new Map(groups.flatMap(group => groupLines(group, layout)))
}

/** Renders results of one name in the same form, so that they are easy to compare. */
function groupLines(
  group: readonly ShownResult[],
  { widthOf, cellsOf }: NamesakeLayout
): Array<[ShownResult, string[]]> {
  const width = group.reduce((least, result) => Math.min(least, widthOf(result)), Infinity)
  const titles = distinctTitles(group, width)
  const dates = distinctDates(group)
  const cells = group.map((result, i) => cellsOf(result, dates[i] ?? ''))
  const aligned = alignCells(cells)
  const detailsWidth = displayWidth(aligned[0] ?? '')
  const fitsOneLine = titles.every(title => displayWidth(title) + 2 + detailsWidth <= width)

  return group.map((result, i) => {
    const title = titles[i] ?? ''
    const details = aligned[i] ?? ''
    if (fitsOneLine) return [result, [pad(title, widthOf(result) - detailsWidth) + details]]

    const facts = (cells[i] ?? []).filter(Boolean).map(cell => `${cell}  `)
    const below = detailsWidth <= width - 2 ? [details] : wrap(facts, width - 2)
    return [result, [...wrap(title.split(/(?<=\/)/), width), ...below.map(line => `  ${line}`)]]
  })
}

/** Returns the results' paths. If one is too wide, the leading and trailing folders that all have in common are omitted. */
function distinctTitles(group: readonly ShownResult[], width: number): string[] {
  const titles = group.map(result => escapeForTerminal(shownPath(result)) + suffixOf(result))
  if (titles.every(title => displayWidth(title) <= width)) return titles

  const paths = titles.map(title => title.split(/(?<=\/)/))
  const ancestors = paths.map(segments => segments.slice(0, -KEPT_SEGMENTS))
  const leading = commonPrefixLength(ancestors)
  const trailing = commonPrefixLength(ancestors.map(segments => segments.slice(leading).reverse()))

  return paths.map(segments =>
    [
      leading > 0 ? '…/' : '',
      ...segments.slice(leading, -KEPT_SEGMENTS - trailing),
      trailing > 0 ? '…/' : '',
      ...segments.slice(-KEPT_SEGMENTS)
    ].join('')
  )
}

function commonPrefixLength([first = [], ...others]: readonly string[][]): number {
  const end = first.findIndex((segment, i) => others.some(other => other[i] !== segment))
  return end < 0 ? first.length : end
}

/** Returns the results' dates, with the time of day if that tells more of them apart. */
function distinctDates(group: readonly ShownResult[]): string[] {
  const days = group.map(({ modified }) => formatDate(modified))
  const times = group.map(({ modified }) => formatDateTime(modified))

  return new Set(times).size > new Set(days).size ? times : days
}

function suffixOf({ kind = 'file' }: ShownResult): string {
  return kind === 'file' ? '' : '/'
}
