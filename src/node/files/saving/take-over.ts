/**
 * Gives an update or a follow the files that other downloads have saved for its origin, so that it does not
 * mistake them for the user's. The other local copies keep each file until the update changes it.
 */

import { dirname, join, posix } from 'node:path'
import { pathInside } from '../../paths.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import {
  type DownloadedFileRow,
  isSpareVersion,
  type LocalCopy,
  newRow,
  savedPathOf,
  spareVersionRow,
  unescapeSourcePath,
  withSavedContent
} from '../downloaded-files/downloaded-file-index.ts'
import { writeInSlices } from '../downloaded-files/write-in-slices.ts'
import { compareLocations, localPathOf } from '../placement/origin.ts'
import { foldersAbove } from '../share/published-paths.ts'
import { cidOf, hasOtherDate, type InspectedFile, inspectPath } from './on-disk.ts'
import type { SavingPorts } from './ports.ts'
import { filesOf, rowsOf, type SavedPart, type SavedPartPorts, type SavedTarget } from './saved-parts.ts'
import { scopeOf, scopeOfParts, widen } from './scope.ts'

const CONCURRENT_FILES = 32

export type TakeOverPorts = SavedPartPorts & Pick<SavingPorts, 'clock' | 'reshares'>

export interface TakeOver {
  copy: LocalCopy
  target: SavedTarget
  parts: readonly SavedPart[]
  /**
   * The files are of a former origin. They leave their local copies, and stay on disk if the new origin lacks
   * them.
   */
  isNewOrigin?: boolean
}

interface OfferedRow {
  row: DownloadedFileRow
  /**
   * The row counts only for a file with its bytes. Any other file may be an older version instead of an edit.
   */
  needsMatch: boolean
}

/** @throws NodeError `disk`, or the reason of `signal` */
export async function takeOverFiles(
  { copy, target, parts: all, isNewOrigin = false }: TakeOver,
  ports: TakeOverPorts,
  signal: AbortSignal
): Promise<void> {
  const { downloadedFiles, reshares } = ports
  const parts = all.filter(part => part.copy.id !== copy.id)
  const leaving = parts.filter(({ from, to }) => isNewOrigin || from !== to)
  for (const part of leaving) await reshares.copyRules(part)

  if (target.isFolder && parts.length > 0)
    downloadedFiles.write(copy.id, { copy: { scope: widen(scopeOf(copy), scopeOfParts(parts)) } })

  const offered = parts.flatMap(part =>
    Array.from(filesOf(part, target, ports), row => withSavedContent(row, part.copy))
      .filter(isDownloaded)
      .map((row): OfferedRow => ({ row, needsMatch: part.isDeclared === true }))
  )
  const rows = new Map<string, DownloadedFileRow>()
  await forEachLimit(
    [...Map.groupBy(offered, ({ row }) => row.source)],
    CONCURRENT_FILES,
    async ([, same]) => {
      signal.throwIfAborted()
      for (const row of await mergedRows(copy, same, ports, signal))
        rows.set(row.source, isNewOrigin && !isSpareVersion(row) ? { ...row, state: 'kept' } : row)
    }
  )
  for (const folder of [...rows.values()].flatMap(folderRowsAbove))
    if (!rows.has(folder.source) && downloadedFiles.row(copy.id, folder.source) === undefined)
      rows.set(folder.source, folder)

  // Without `hasFinished`, the next run compares every file, instead of only those that the owner has
  // changed.
  const change = { copy: { hasFinished: false }, rows: rows.values(), isDurable: leaving.length > 0 }
  if (rows.size > 0) await writeInSlices(downloadedFiles, copy.id, change, signal)

  for (const part of leaving) {
    if (!isNewOrigin && !(await isGone(part.from, ports))) continue
    const dropped = Array.from(rowsOf(part, target, ports), ({ source }) => source)
    downloadedFiles.write(part.copy.id, { copy: { hasFinished: false }, dropped })
  }
}

/**
 * Merges the rows that other local copies have for one remote file with the copy's own row. The disk decides
 * which of them is current. Further unedited versions under numbered names become spare versions.
 *
 * @returns the rows to write
 */
async function mergedRows(
  copy: LocalCopy,
  offered: readonly OfferedRow[],
  ports: TakeOverPorts,
  signal: AbortSignal
): Promise<DownloadedFileRow[]> {
  const stored = ports.downloadedFiles.row(copy.id, (offered[0] as OfferedRow).row.source)
  const own = [stored ?? []]
    .flat()
    .map(row => withSavedContent(row, copy))
    .filter(isDownloaded)
  const isKnown = (row: DownloadedFileRow): boolean =>
    own.some(each => savedPathOf(each) === savedPathOf(row) && each.written?.cid === row.written?.cid)
  const others = offered.flatMap(({ row }) => (isKnown(row) ? [] : row)).reverse()
  if (others.length === 0) return []

  const intact: DownloadedFileRow[] = []
  const edited: DownloadedFileRow[] = []
  for (const [path, rows] of Map.groupBy([...own, ...others], savedPathOf)) {
    const expected = { written: rows[0]?.written, hashesAnySize: rows.length > 1 }
    const found = await inspectPath(join(copy.root, path), expected, ports, signal).catch(error => {
      signal.throwIfAborted()
      ports.onError(error)
      return 'other' as const
    })
    const row = rows.find(({ written }) => written?.cid === cidOf(found))
    if (row !== undefined) intact.push(own.includes(row) ? row : withStamp(row, found as InspectedFile))
    else if (found !== undefined)
      edited.push(...rows.filter(each => offered.some(({ row, needsMatch }) => row === each && !needsMatch)))
  }

  const hasName = ({ savedAs }: DownloadedFileRow): boolean => savedAs === null
  const main = intact.find(hasName) ?? intact[0] ?? own[0] ?? edited.find(hasName)
  if (main === undefined) return []

  const spares = intact.filter(row => row !== main).map(spareVersionRow)
  if (own.includes(main)) return spares
  const isKept = main.state === 'kept'
  const taken = { wanted: stored?.wanted ?? null, state: isKept ? main.state : null, placing: null }
  return [{ ...main, ...taken, note: isKept ? main.note : null }, ...spares]
}

/**
 * A file that was copied to another disk has a new stamp. A stamp with another date marks a file that the
 * user has put there.
 */
function withStamp(row: DownloadedFileRow, { stats, content }: InspectedFile): DownloadedFileRow {
  return content === undefined || hasOtherDate(stats, row.written) ? row : { ...row, written: content }
}

function isDownloaded({ written, isUsers }: DownloadedFileRow): boolean {
  return written !== null && !isUsers
}

/**
 * Returns rows for a file's parent folders, so that an update keeps their names, and removes those that the
 * owner has deleted.
 */
function folderRowsAbove({ source, path }: DownloadedFileRow): DownloadedFileRow[] {
  const [sources, paths] = [foldersAbove(source), foldersAbove(path)]
  return sources.length === paths.length
    ? sources.map((each, i) => newRow(`${each}/`, paths[i] as string))
    : []
}

/** Whether a directory is missing from a mounted disk. */
async function isGone(path: string, { files, onError }: SavedPartPorts): Promise<boolean> {
  try {
    await files.checkMounted(path)
    return (await files.lstat(path)) === undefined
  } catch (error) {
    onError(error)
    return false
  }
}

/**
 * Withdraws the files that an update is about to change from the other local copies of their origin, which
 * would report them as edited.
 */
export function releaseFiles(
  copy: LocalCopy,
  rows: readonly DownloadedFileRow[],
  { downloadedFiles, placements, destinations }: Omit<SavedPartPorts, 'files'>
): void {
  const isOther = (placement: { copy: string }): boolean => placement.copy !== copy.id
  if (!placements.enclosing(copy.root).some(isOther) && !placements.below(copy.root).some(isOther)) return

  const origin = placements.get(copy.id)?.origin ?? {}
  const released = new Map<string, DownloadedFileRow[]>()
  for (const row of rows) {
    const path = join(copy.root, savedPathOf(row))
    const requestedPath = isSpareVersion(row)
      ? join(dirname(path), localPathOf(posix.basename(unescapeSourcePath(row.source))))
      : join(copy.root, row.path)

    for (const placement of placements.enclosing(requestedPath).filter(isOther)) {
      const other = downloadedFiles.localCopy(placement.copy)
      if (other === undefined || destinations.isWriting(other.id)) continue
      if (other.follow !== undefined && destinations.follows.has(other.root)) continue
      if (compareLocations(placement.origin, origin) === 'different') continue

      const changed = released.get(other.id) ?? []
      for (const each of downloadedFiles.rowsAt(other.id, pathInside(other.root, path)))
        if (each.written !== null && join(other.root, savedPathOf(each)) === path)
          changed.push({ ...each, written: null, savedAs: null, isUsers: false, state: 'pending' })
      if (changed.length > 0) released.set(other.id, changed)
    }
  }
  for (const [id, changed] of released) downloadedFiles.write(id, { rows: changed })
}
