/**
 * The files and subfolders of a downloaded folder that the user has unshared. Each is recorded as a separate unshared download
 * with no files, so that files which updates and later downloads save at its path stay unshared too.
 */
import { hash } from 'node:crypto'
import { join } from 'node:path'
import {
  type DownloadedFileIndex,
  type LocalCopy,
  savedPathOf,
  UNKNOWN_SHARE
} from '../downloaded-files/downloaded-file-index.ts'
import { containsRealPath } from '../paths.ts'

/**
 * Unshares part of a local copy. The change is durable after `placed.sync`.
 *
 * @param inside - a file or subfolder of the local copy
 * @returns whether anything at that path was still shared
 */
export function unsharePart(id: string, inside: string, placed: DownloadedFileIndex): boolean {
  const copy = placed.localCopy(id)
  if (!copy?.isFolder) return false
  // The index of downloaded files ignores case, so its rows are filtered by exact path.
  const rows = [...placed.rowsAt(id, inside), ...placed.rowsBelow(id, inside)].filter(row =>
    `${savedPathOf(row)}/`.normalize().startsWith(`${inside}/`.normalize())
  )
  const isShared = rows.some(({ written, origin }) => !written || origin === 'public' || origin === 'changed')
  if (!isShared) return false
  const root = join(copy.root, inside)
  const part = hash('sha256', root).slice(0, 16)
  placed.drop(part)
  placed.create({ id: part, target: '', root, isFolder: true, share: { id: UNKNOWN_SHARE, real: root } })
  placed.write(id, { rows: rows.map(row => ({ ...row, origin: 'local' })) })
  return true
}

export function hasUnsharedPart(copy: LocalCopy | undefined, placed: DownloadedFileIndex): boolean {
  if (!copy?.isFolder) return false
  return placed
    .copies({ share: UNKNOWN_SHARE })
    .some(({ target, root }) => target === '' && root !== copy.root && containsRealPath(copy.root, root))
}
