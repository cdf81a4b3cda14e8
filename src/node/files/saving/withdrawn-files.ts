/**
 * Tells a withdrawal from a rename in an inbox, which keeps the files that a member deletes. A member's
 * rename may arrive in two folder versions, in either order, and must leave no file under the old name.
 */
import { join } from 'node:path'
import {
  type DownloadedFileRow,
  isFolderRow,
  isLostByAuthor,
  type LocalCopy,
  newRow,
  savedPathOf
} from '../downloaded-files/downloaded-file-index.ts'
import { foldersAbove } from '../share/published-paths.ts'
import type { PlannedPath } from './adopted-files.ts'
import type { FileCheckPorts } from './local-changes.ts'
import { cidOf, inspectPath, isIntact } from './on-disk.ts'

/**
 * Whether the author deleted the file on purpose, and the local copy has kept it. The user may have edited it
 * since.
 */
export function isWithdrawn(row: DownloadedFileRow): boolean {
  return row.state === 'kept' && row.written !== null && !isLostByAuthor(row)
}

/**
 * Returns the withdrawn files whose content arrives under another name, so that the update can move them
 * there, and the deleted folders that this may leave empty.
 *
 * @param rows - the rows of the update
 */
export async function findReturningFiles(
  copy: LocalCopy,
  rows: readonly DownloadedFileRow[],
  ports: FileCheckPorts,
  signal: AbortSignal
): Promise<DownloadedFileRow[]> {
  const changing = new Set(rows.map(({ source }) => source))
  const arriving = new Set(
    rows.filter(row => !isFolderRow(row) && row.wanted?.cid !== row.written?.cid).map(row => row.wanted?.cid)
  )

  const returning: DownloadedFileRow[] = []
  for (const row of ports.downloadedFiles.rowsWithState(copy.id, ['kept'])) {
    const isWanted = isWithdrawn(row) && !changing.has(row.source) && arriving.has(row.written?.cid)
    if (isWanted && (await isUnedited(copy, row, ports, signal))) returning.push(row)
  }

  const listed = new Set(rows.map(({ path }) => path))
  const isDeleted = ({ source, path }: DownloadedFileRow): boolean =>
    !listed.has(path) &&
    !changing.has(source) &&
    ports.downloadedFiles.row(copy.id, source) === undefined &&
    ports.downloadedFiles.rowsAt(copy.id, path).length === 0
  const folders = [...new Set(returning.flatMap(({ path }) => foldersAbove(path)))]

  return [...returning, ...folders.map(path => newRow(`${path}/`, path)).filter(isDeleted)]
}

/**
 * Removes each deleted file, instead of keeping it, if its content has already arrived under another name.
 */
export async function removeRenamedFiles(
  copy: LocalCopy,
  steps: readonly PlannedPath[],
  ports: FileCheckPorts,
  signal: AbortSignal
): Promise<void> {
  const changing = new Set(steps.map(({ row }) => row.source))
  const staying = new Set(steps.filter(({ action }) => action === 'keep').map(({ found }) => cidOf(found)))
  const isSettled = ({ source, state }: DownloadedFileRow): boolean =>
    (state === null || state === 'conflict') && !changing.has(source)

  for (const step of steps.filter(({ action }) => action === 'kept')) {
    const cid = cidOf(step.found) as string
    const twin = ports.downloadedFiles.rowsWithCid(copy.id, cid).find(isSettled)
    const remains = staying.has(cid) || (twin !== undefined && (await isUnedited(copy, twin, ports, signal)))
    if (remains) step.action = 'remove'
  }
}

/** An unreadable file counts as edited. */
async function isUnedited(
  { root }: LocalCopy,
  row: DownloadedFileRow,
  ports: FileCheckPorts,
  signal: AbortSignal
): Promise<boolean> {
  const found = await inspectPath(join(root, savedPathOf(row)), row, ports, signal).catch(error => {
    signal.throwIfAborted()
    return void ports.onError(error)
  })
  return isIntact(found, row.written)
}
