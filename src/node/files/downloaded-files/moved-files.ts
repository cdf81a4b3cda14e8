/**
 * Detects that the user has moved downloaded files. The evidence is their file stamps, which survive a move
 * within one disk.
 */
import { join, relative } from 'node:path'
import { pathInside } from '../../paths.ts'
import { type DownloadedFileIndex, type LocalCopy, savedPathOf } from './downloaded-file-index.ts'

const SAMPLED_FILES = 100

export interface MovePorts {
  files: { lstat(path: string): Promise<{ stamp?: string | null | undefined } | undefined> }
  downloadedFiles: Pick<DownloadedFileIndex, 'rowsBelow'>
  onError(error: unknown): void
}

/** A directory of a local copy, and its possible new path. */
export interface Move {
  copy: Pick<LocalCopy, 'id' | 'root'>
  from: string
  to: string
}

/** @param share - `most` rules out that the user has saved a few files and deleted the rest */
export async function hasMoved(
  { copy, from, to }: Move,
  share: 'some' | 'most',
  { files, downloadedFiles, onError }: MovePorts
): Promise<boolean> {
  const statsOf = (path: string) => files.lstat(path).catch(error => void onError(error))
  const rows = Iterator.from(downloadedFiles.rowsBelow(copy.id, pathInside(copy.root, from)))

  let balance = 0
  for (const row of [...rows.filter(({ written }) => written?.stamp).take(SAMPLED_FILES)]) {
    const stamp = row.written?.stamp as string
    const before = join(copy.root, savedPathOf(row))
    const stats = await statsOf(join(to, relative(from, before)))
    if (stats === undefined) balance--
    if (stats?.stamp !== stamp) continue

    // Without an inode number, a duplicate can have the same stamp as its original.
    const hasInode = !stamp.startsWith('0 ')
    if (share === 'some' && (hasInode || (await statsOf(before))?.stamp !== stamp)) return true
    if (hasInode) balance++
  }
  return share === 'most' && balance > 0
}
