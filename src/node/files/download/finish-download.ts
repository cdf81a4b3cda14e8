/**
 * Finishes a download whose run has finalized its files: records the files, and reshares them.
 *
 * A file that was already at the destination is not reshared here, because its sources may never have been
 * asked whether it is restricted.
 */

import { dirname } from 'node:path'
import { problemOf } from '../../../base/reasons.ts'
import { hasChosenName } from '../placement/placements.ts'
import type { DownloadItem } from './download-item.ts'
import type { DownloadsOptions } from './download-ports.ts'
import { isReceivedPrivately } from './download-record.ts'
import type { FinishedRun } from './download-run.ts'
import { resharedDownloadOf, resultFieldsOf, savedFilesOf } from './finished-result.ts'

/** @throws the error of an update that could not save some files, after the other files have been recorded */
export async function finishDownload(
  item: DownloadItem,
  finished: FinishedRun,
  ports: DownloadsOptions,
  halted: AbortSignal
): Promise<void> {
  const { files, clock, destinations } = ports
  const [{ record }, { result, updater }] = [item, finished]

  if (!('files' in result) && result.outcome === 'written') await files.syncFolder(dirname(result.path))
  // The files are recorded as private before they enter the downloaded-file index, because a retry's result
  // omits indexed files.
  if (isReceivedPrivately(record))
    await ports.ledger.finishDownload(record, await savedFilesOf(record, result, files, halted))
  await updater.saveToIndex()

  // A file that already existed at the destination may be private.
  const isFetched = 'files' in result || result.outcome === 'written'
  const saved = ports.placements.get(updater.copy.id)
  const isNamedByNode =
    (saved !== undefined && hasChosenName(saved)) ||
    destinations.groupFolderName(dirname(record.target)) !== undefined
  if (item.isInUserList && record.finish === 'hold' && isFetched)
    await ports.reshares
      .add(resharedDownloadOf(record, result, updater, isNamedByNode), halted)
      .catch(error => {
        if (error === halted.reason) return
        const { message, reason } = problemOf(error)
        item.setError({ message: `finished, but not shared: ${message}`, reason })
      })

  if ('files' in result && result.failure !== undefined) throw result.failure

  await ports.versions.whenLearned(record, halted)
  const stats = await files.stat(result.path)
  const fields = {
    ...resultFieldsOf(record, result),
    path: result.path,
    size: record.size ?? ('manifest' in result ? result.manifest.size : 0),
    finishedAt: clock.now(),
    mtimeMs: stats?.mtimeMs ?? 0
  }
  item.finish(fields, finished)
}
