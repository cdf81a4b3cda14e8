/**
 * Finds out whether the user has moved or deleted a finished download, or files inside it.
 */
import { join } from 'node:path'
import { batchesOf } from '../../../base/batches.ts'
import { isInside } from '../../paths.ts'
import { isFolderRow, savedPathOf } from '../downloaded-files/downloaded-file-index.ts'
import type { MissingState } from './download-item.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'

const LARGE_FOLDER_FILES = 1_000
const BATCH_ROWS = 500

type Ports = Pick<DownloadsOptions, 'files' | 'downloadedFiles'>

export function isLargeFolder(record: DownloadRecord, { downloadedFiles }: Ports): boolean {
  return record.isFolder === true && downloadedFiles.totals(record.copy).files > LARGE_FOLDER_FILES
}

export async function isMissing(record: DownloadRecord, { files }: Ports): Promise<boolean> {
  return (await files.lstat(record.path ?? record.target)) === undefined
}

/** Reads no file, so an edited file counts as present. */
export async function findDeletion(
  record: DownloadRecord,
  ports: Ports,
  signal: AbortSignal
): Promise<MissingState> {
  const { files, downloadedFiles } = ports
  if (await isMissing(record, ports)) return 'missing'

  const copy = downloadedFiles.localCopy(record.copy)
  if (copy === undefined || record.isFolder !== true) return undefined

  for (const rows of batchesOf(downloadedFiles.rows(copy.id), BATCH_ROWS)) {
    const saved = rows
      .filter(row => !isFolderRow(row) && row.wanted && row.written)
      .map(row => join(copy.root, savedPathOf(row)))
      .filter(file => isInside(record.path ?? record.target, file))
    const stats = await files.lstatAll(saved)
    if (stats.some(each => each?.kind !== 'file')) return 'partlyDeleted'
    signal.throwIfAborted()
  }
  return undefined
}
