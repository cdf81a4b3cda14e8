/**
 * Resolves the conflicts that the update of a download has reported.
 */
import { join } from 'node:path'
import type { UpdateReport } from '../../api/api.ts'
import { busyError, conflictError, notFoundError } from '../../api/errors.ts'
import type { ResolveConflictRequest } from '../../api/follow-shapes.ts'
import { pathInside } from '../../paths.ts'
import { type DownloadedFileRow, type LocalCopy, newRow } from '../downloaded-files/downloaded-file-index.ts'
import { keepVersion } from '../saving/conflicts.ts'
import { releaseFiles } from '../saving/take-over.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'
import type { DiscoveredRecordFields } from './job-ports.ts'
import { followConflictError } from './owners.ts'

type Ports = Pick<
  DownloadsOptions,
  'files' | 'downloadedFiles' | 'destinations' | 'reshares' | 'clock' | 'placements' | 'onError'
>

/**
 * Keeps one version of a file. Returns the path of the user's version, which identifies the conflict.
 *
 * @throws NodeError `not-found`, `busy` during an update, or as `keepVersion` does
 */
export async function resolveDownloadConflict(
  id: string,
  conflicts: UpdateReport['conflicts'],
  { path: named, keep }: ResolveConflictRequest,
  ports: Ports
): Promise<string> {
  const { files, downloadedFiles, destinations, reshares } = ports
  const copy = downloadedFiles.localCopy(id)
  const conflict =
    copy &&
    conflicts.find(({ path, savedAs }) =>
      [named, join(copy.root, named)].some(each => each === path || each === savedAs)
    )
  const name = ports.placements.get(id)?.name ?? id
  if (!copy || !conflict) throw notFoundError(`${named} has no conflict in ${name}`)

  const { path, savedAs } = conflict
  const followed = await destinations.followedFolderAround(path)
  if (followed) throw followConflictError(followed.path, 'resolve the conflict there')

  // The user may have deleted or renamed the chosen version, and the other one would then be the last.
  const kept = keep === 'mine' ? path : savedAs
  if (kept !== null && savedAs !== null && (await files.lstat(kept)) === undefined)
    throw conflictError(`${kept} no longer exists; update ${name} again`, 'path-missing')

  if (destinations.isWriting(copy.id)) throw busyError(`${name} is being updated`)

  const row = rowOf(copy, conflict, ports)
  if (row === undefined) throw conflictError(`${path} has changed since its update; update ${name} again`)

  await keepVersion(copy, row, keep, ports)
  releaseFiles(copy, [row, { ...row, savedAs: null }], ports)
  reshares.onFilesChanged(copy)
  return path
}

/** Returns the changed fields of a record after a conflict has been resolved. Undefined if it had none there. */
export function afterResolution(
  { updated, path, renamed }: Readonly<DownloadRecord>,
  resolved: string,
  keep: ResolveConflictRequest['keep']
): DiscoveredRecordFields | undefined {
  const conflict = updated?.conflicts.find(each => each.path === resolved)
  if (!updated || !conflict) return undefined

  const conflicts = updated.conflicts.filter(each => each !== conflict)
  const listForTheirs = conflict.savedAs === null ? 'removed' : 'replaced'
  const list = keep === 'mine' ? 'edited' : listForTheirs

  return {
    updated: { ...updated, conflicts, [list]: [...(updated[list] ?? []), resolved] },
    // The path of a single file is that of its author's version.
    ...(path === conflict.savedAs && { path: resolved }),
    ...(renamed && { renamed: renamed.filter(each => each.path !== conflict.savedAs) })
  }
}

/** Returns undefined if the index no longer describes the conflict. */
function rowOf(
  { id, root }: LocalCopy,
  { path, savedAs }: { path: string; savedAs: string | null },
  { downloadedFiles }: Pick<Ports, 'downloadedFiles'>
): DownloadedFileRow | undefined {
  const inside = pathInside(root, path)
  const rows = downloadedFiles.rowsAt(id, pathInside(root, savedAs ?? path))
  if (savedAs !== null) return rows.find(row => row.path === inside && row.savedAs !== null)

  // Up to p2pnode 0.10.0, a download dropped the row of an edited file that its author had deleted.
  const [row = newRow(inside, inside)] = rows
  return row.wanted === null ? row : undefined
}
