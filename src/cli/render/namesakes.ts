/**
 * Tells apart namesakes: different search results that a table shows under the same name.
 */
import { folderOf } from '../../base/hit-folders.ts'
import { type ShownResult, shownPath } from './result-holders.ts'
import { displayWidth, escapeForTerminal } from './safe-text.ts'
import { formatDate, formatDateTime } from './units.ts'

/** The trailing path segments that are never omitted: the name and its parent folder. */
const KEPT_SEGMENTS = 2

/** A result, with its name and folder as the table has cut them. */
export interface ShownCells {
  result: ShownResult
  name: string
  place: string
}

/**
 * Returns the facts that tell a result from its namesakes, and that its cells lack: its path and its time of
 * day.
 */
export function namesakeNotes(rows: readonly ShownCells[], width: number): Map<ShownResult, string[]> {
  const notes = new Map(rows.map(({ result }) => [result, [] as string[]]))
  const groupsBy = (keyOf: (row: ShownCells) => string): ShownResult[][] =>
    Array.from(Map.groupBy(rows, row => keyOf(row).normalize().toLowerCase()).values(), group =>
      group.map(({ result }) => result)
    )
  const countOf = (group: ShownResult[], textOf: (result: ShownResult) => string): number =>
    new Set(group.map(textOf)).size

  for (const group of groupsBy(({ name, place }) => `${place}/${name}`)) {
    if (countOf(group, result => `${folderOf(shownPath(result))}/${result.name}`) === 1) continue
    for (const [i, title] of distinctTitles(group, width).entries())
      notes.get(group[i] as ShownResult)?.push(title)
  }

  for (const group of groupsBy(({ name }) => name)) {
    const timeOf = ({ modified }: ShownResult): string => formatDateTime(modified)
    const hasDays = countOf(group, timeOf) === countOf(group, ({ modified }) => formatDate(modified))
    // One file may be listed under several folders.
    if (hasDays || countOf(group, ({ cid, row }) => cid ?? String(row)) === 1) continue
    for (const result of group)
      if (timeOf(result) !== '') notes.get(result)?.push(timeOf(result).slice(-'09:30'.length))
  }

  return notes
}

/**
 * Returns the results' paths. If one is too wide, the leading and trailing folders that all have in common
 * are omitted.
 */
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

function suffixOf({ kind = 'file' }: ShownResult): string {
  return kind === 'file' ? '' : '/'
}
