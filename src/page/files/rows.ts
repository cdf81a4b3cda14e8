/**
 * The rows of the list that shows search results and folders. Pure.
 */
import { folderOf, folderTarget } from '../../base/hit-folders.ts'
import type { Listing, ListingItem } from '../../node/api/listing-shapes.ts'

/** A larger download needs a confirmation. */
const MANY_FILES = 1_000
const MANY_BYTES = 5e9

export interface RowHolder {
  peerId: string
  nickname?: string | undefined
  state: 'here' | 'away' | 'denied'
}

export interface FileListRow extends ListingItem {
  key: string
  /** Where `path` can be listed. */
  place: string
  /** Other nodes that have it. */
  holders: readonly RowHolder[]
  /** When the node reported `have`, ms since the epoch. */
  listedAt: number
  /** Its folder in this node's shares. */
  ownFolder?: string | undefined
  /** This node has some of its files. */
  hasPart?: boolean | undefined
  /** Its holder has not reported `files` and `size`. */
  isUncounted?: boolean | undefined
  /** Its other copies. */
  copies?: ReadonlyArray<Pick<FileListRow, 'place' | 'path'>> | undefined
  /** The files of a more complete copy whose holder is offline. */
  offlineFiles?: number | undefined
  /** Of a folder's tracks. */
  format?: string | undefined
  /** Undefined if it is not known. */
  hasAudio?: boolean | undefined
  isHeading?: boolean | undefined
  /** The hits in a folder, or the rows under a heading. */
  matches?: readonly FileListRow[] | undefined
  /** It expands to its `matches` instead of its listing. */
  showsMatches?: boolean | undefined
  startsOpen?: boolean | undefined
}

/** The content of an expanded folder. */
export interface ExpandedFolder {
  rows: readonly FileListRow[]
  /** Why `rows` is not all of it. */
  lack?: 'loading' | { error: unknown } | { more: number } | 'scanning' | 'partial' | undefined
}

export interface VisibleRow {
  key: string
  /** The index of the top-level row that it is, or is below. */
  index: number
  depth: number
  /** Undefined until its page has loaded. With `lack`, the folder that the line is about. */
  row: FileListRow | undefined
  isOpen?: boolean
  lack?: ExpandedFolder['lack']
}

export function isPeer(place: string): boolean {
  return place !== 'shares' && !place.includes(':')
}

export function rowOf(
  item: ListingItem,
  place: string,
  listedAt: number,
  listing?: Pick<Listing, 'offlineOwner'>
): FileListRow {
  const state = listing?.offlineOwner ? 'away' : 'here'
  const holders: RowHolder[] = isPeer(place) ? [{ peerId: place, state }] : []
  return { ...item, key: folderTarget(place, item.path), place, holders, listedAt }
}

export function folderRow(
  place: string,
  path: string,
  listedAt: number,
  totals: Partial<Pick<FileListRow, 'files' | 'size'>>
): FileListRow {
  const { files = 0, size = 0 } = totals
  const name = path.slice(path.lastIndexOf('/') + 1)
  const target = isPeer(place) && path !== '' ? folderTarget(place, path) : null
  const item = { name, path, isFolder: true, mime: 'inode/directory', modified: 0, files, size, target }
  return { ...rowOf(item, place, listedAt), isUncounted: totals.files === undefined }
}

/** Neither this node nor an online peer is known to have it. */
export function isOffline({ have, holders }: FileListRow): boolean {
  return !have && holders.length > 0 && holders.every(({ state }) => state !== 'here')
}

export { isAudio as isTrack } from '../../base/hit-folders.ts'

/** Each row, followed by its content if it is expanded. @param branchOf - undefined for a collapsed folder */
export function visibleRowsOf(
  rows: ReadonlyArray<FileListRow | undefined>,
  branchOf: (key: string, row: FileListRow) => ExpandedFolder | undefined
): VisibleRow[] {
  const lines: VisibleRow[] = []
  const add = (row: FileListRow, above: string, index: number, depth: number): void => {
    const key = `${above}\0${row.key}`
    const branch = row.isFolder ? branchOf(key, row) : undefined
    lines.push({ key, index, depth, row, isOpen: branch !== undefined })
    for (const child of branch?.rows ?? []) add(child, key, index, depth + 1)
    if (branch?.lack) lines.push({ key: `${key}\0`, index, depth: depth + 1, row, lack: branch.lack })
  }
  for (const [index, row] of rows.entries())
    if (row === undefined) lines.push({ key: String(index), index, depth: 0, row })
    else add(row, '', index, 0)
  return lines
}

/** `PLACE/PATH` of each folder above a row or its copies. */
export function foldersAbove({
  place,
  path,
  copies = []
}: Pick<FileListRow, 'place' | 'path' | 'copies'>): string[] {
  const above = folderOf(path)
  const own = above === '' ? [] : [folderTarget(place, above), ...foldersAbove({ place, path: above })]
  return [...own, ...copies.flatMap(foldersAbove)]
}

/** @returns whether a row is inside one of these */
export function insideOf(rows: Iterable<FileListRow>): (row: FileListRow) => boolean {
  const folders = new Set(
    [...rows].flatMap(({ isFolder, place, path }) => (isFolder ? folderTarget(place, path) : []))
  )
  return row => folders.size > 0 && foldersAbove(row).some(folder => folders.has(folder))
}

/** Leaves out the rows that are inside another of them. */
export function outermost(rows: readonly FileListRow[]): FileListRow[] {
  const isInside = insideOf(rows)
  return rows.filter(row => !isInside(row))
}

/** A selection without some rows and their content. A selected folder above them gives way to its other rows among `shown`. */
export function without(
  selected: readonly FileListRow[],
  removed: readonly FileListRow[],
  shown: readonly FileListRow[]
): FileListRow[] {
  const keys = new Set(removed.map(({ key }) => key))
  const above = new Set(removed.flatMap(foldersAbove))
  const isAbove = ({ isFolder, place, path }: FileListRow): boolean =>
    isFolder && above.has(folderTarget(place, path))
  const isBelow = insideOf(removed)
  return [...selected, ...shown.filter(insideOf(selected.filter(isAbove)))].filter(
    row => !keys.has(row.key) && !isAbove(row) && !isBelow(row)
  )
}

/** The folders that must be listed before `without`: a selected folder would give way to only some of its content. */
export function foldersToList(
  selected: readonly FileListRow[],
  removed: readonly FileListRow[],
  shown: readonly FileListRow[]
): Array<Pick<FileListRow, 'place' | 'path'>> {
  const rows = outermost(removed)
  const above = new Set(rows.flatMap(foldersAbove))
  const folders = new Map<string, Pick<FileListRow, 'place' | 'path'>>()
  for (const folder of selected.filter(row => row.isFolder && above.has(folderTarget(row.place, row.path)))) {
    const isInside = insideOf([folder])
    const content = new Map(shown.filter(isInside).map(row => [row.path, row]))
    const kept = [...content.values()].filter(row => !above.has(folderTarget(row.place, row.path)))
    if (!folder.isUncounted && totalsOf(outermost(kept)).files === folder.files) continue
    for (const { place, path } of rows.filter(isInside))
      for (let at = folderOf(path); at.length >= folder.path.length; at = folderOf(at))
        folders.set(folderTarget(place, at), { place, path: at })
  }
  return [...folders.values()]
}

export function totalsOf(rows: readonly FileListRow[]): {
  files: number
  size: number
  isUncounted: boolean
} {
  return {
    files: rows.reduce((sum, { files }) => sum + files, 0),
    size: rows.reduce((sum, { size }) => sum + size, 0),
    isUncounted: rows.some(({ isUncounted }) => isUncounted)
  }
}

export function needsConfirmation(rows: readonly FileListRow[]): boolean {
  const { files, size, isUncounted } = totalsOf(rows)
  return isUncounted || files > MANY_FILES || size > MANY_BYTES
}
