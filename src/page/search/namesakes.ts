/**
 * Chooses the parent folders and the date precision that tell search results of one name apart. Pure.
 */
import { folderOf } from '../../base/hit-folders.ts'
import { type FileListRow, withNestedRows } from '../files/rows.ts'
import type { DatePrecision } from '../words/format.ts'

const SHOWN_PARENTS = 2
/** About this many characters of parent folders fit on a phone. */
const PARENT_CHARS = 18
const MINUTE_MS = 60_000

type Labels = Pick<FileListRow, 'parentNames' | 'datePrecision'>

/** Sets `parentNames` and `datePrecision` for the rows at every depth. */
export function withLabels(rows: readonly FileListRow[]): FileListRow[] {
  const byName = Map.groupBy(rows.flatMap(withNestedRows), ({ name }) => name)
  const namesakes = new Map(
    byName
      .values()
      .filter(same => same.length > 1)
      .flatMap(labelsOf)
  )

  const label = (row: FileListRow, above?: FileListRow): FileListRow => {
    const { parentNames = usualParentsOf(row), datePrecision } = namesakes.get(row) ?? {}
    const isChild = above?.place === row.place && above.path === folderOf(row.path)
    const showsParents = above === undefined || (namesakes.has(row) && (row.isFolder || !isChild))
    return {
      ...row,
      datePrecision,
      parentNames: showsParents ? parentNames : undefined,
      matches: row.matches?.map(match => label(match, row))
    }
  }
  return rows.map(row => label(row))
}

function labelsOf(namesakes: readonly FileListRow[]): Array<[FileListRow, Labels]> {
  const datePrecision = precisionOf(namesakes)
  const byOwner = Map.groupBy(namesakes, row => (row.origin ?? row).place)

  return [...byOwner.values()].flatMap(rows => {
    const endings = Map.groupBy(rows.flatMap(parentEndingsOf), names => names.join('/'))
    const common = rows
      .map(row => new Set(parentsOf(row).flatMap(wordsIn)))
      .reduce((a, b) => a.intersection(b))
    return rows.map((row): [FileListRow, Labels] => {
      const unique = parentEndingsOf(row).find(names => endings.get(names.join('/'))?.length === 1)
      return [
        row,
        { datePrecision, parentNames: rows.length > 1 ? unique && shortened(unique, common) : undefined }
      ]
    })
  })
}

/**
 * Returns a path as one part, without the words that all rows have in common if it is long, so that truncation
 * cannot hide the difference.
 */
function shortened(names: string[], common: ReadonlySet<string>): string[] {
  const words = names.flatMap(wordsIn)
  const path = names.join(' / ')
  if (path.length <= PARENT_CHARS || words.every(word => common.has(word))) return [path]

  const kept = words.map(word => (common.has(word) ? '…' : word))
  return [kept.filter((word, i) => word !== '…' || kept[i - 1] !== '…').join(' ')]
}

function wordsIn(name: string): string[] {
  return name.split(/[ _-]+/)
}

/** Returns the coarsest precision at which different dates look different. */
function precisionOf(rows: readonly FileListRow[]): DatePrecision {
  const countBy = (keyOf: (ms: number) => unknown): number =>
    new Set(rows.map(({ modified }) => keyOf(modified))).size

  const seconds = countBy(ms => Math.floor(ms / 1_000))
  if (countBy(ms => new Date(ms).toDateString()) === seconds) return 'day'
  return countBy(ms => Math.floor(ms / MINUTE_MS)) === seconds ? 'minute' : 'second'
}

function parentsOf(row: FileListRow): string[] {
  return (row.origin ?? row).path.split('/').slice(0, -1)
}

/**
 * Returns the nearest parent folders. The share's name is included only if it is the parent, or beside a
 * passage.
 */
function usualParentsOf(row: FileListRow): string[] {
  const names = parentsOf(row)
  return names.slice(names.length > 1 && row.passage === undefined ? 1 : 0).slice(-SHOWN_PARENTS)
}

/** Returns the nearest parent folder, the nearest two, and so on. */
function parentEndingsOf(row: FileListRow): string[][] {
  const names = parentsOf(row)
  return names.map((_, i) => names.slice(-1 - i))
}
