/**
 * Finds out whether the user has moved or deleted a finished download, or files inside it.
 */
import { join } from 'node:path'
import { isInside } from '../../paths.ts'
import { isFolderRow, savedPathOf } from '../downloaded-files/downloaded-file-index.ts'
import type { MissingState } from './download-item.ts'
import type { DownloadsOptions } from './download-ports.ts'
import { type DownloadRecord, localCopyIdOf } from './download-record.ts'

const MAX_RECHECKED_FILES = 1_000

type Ports = Pick<DownloadsOptions, 'files' | 'downloadedFiles'>

/** Whether a download is a folder whose files are few enough to be checked one by one. */
export function isSmallFolder(record: DownloadRecord, { downloadedFiles }: Ports): boolean {
  return (
    record.isFolder === true && downloadedFiles.totals(localCopyIdOf(record)).files <= MAX_RECHECKED_FILES
  )
}

/** Reads no file, so an edited file counts as present. */
export async function findDeletion(record: DownloadRecord, ports: Ports): Promise<MissingState> {
  const { files, downloadedFiles } = ports
  const path = record.path ?? record.target
  if ((await files.lstat(path)) === undefined) return 'missing'

  const copy = downloadedFiles.localCopy(localCopyIdOf(record))
  if (copy === undefined || !isSmallFolder(record, ports)) return undefined

  const saved = [...downloadedFiles.rows(copy.id)]
    .filter(row => !isFolderRow(row) && row.wanted && row.written)
    .map(row => join(copy.root, savedPathOf(row)))
    .filter(file => isInside(path, file))
  const stats = await files.lstatAll(saved)
  return stats.every(each => each?.kind === 'file') ? undefined : 'partlyDeleted'
}
