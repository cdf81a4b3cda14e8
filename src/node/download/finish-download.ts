/**
 * Finishes a download whose run has placed its files: records them, and passes them on to be served.
 */

import { problemOf } from '../../base/reasons.ts'
import type { Reshared } from '../share/finished-downloads.ts'
import type { DownloadItem, Finished } from './download-item.ts'
import type { DownloadResult, DownloadsOptions } from './download-ports.ts'
import { deviationsOf, filesOf, resharedOf } from './finished-result.ts'

export interface FinishPorts extends DownloadsOptions {
  save(item: DownloadItem): Promise<void>
  /** The node waits for this work before it stops. */
  track(work: Promise<unknown>): void
}

/** @throws the failure of an update that lacks some files, after the others are recorded */
export async function finishDownload(
  item: DownloadItem,
  { result, placement }: Finished,
  ports: FinishPorts
): Promise<void> {
  const { files, placed, clock } = ports
  const { record } = item
  // In this order: a file that the index has settled is not part of a later result.
  if (record.finish !== 'hold')
    await ports.ledger?.finish(record, await filesOf(record, result, files, item.halted))
  await placement.record()
  // A file that was already there may be private.
  const isFetched = 'files' in result || result.outcome === 'written'
  const isHeld = item.isListed && record.finish === 'hold' && isFetched
  const reshared = isHeld ? resharedOf(record, result, placement, placed) : undefined
  if ('files' in result && result.failure !== undefined) {
    if (reshared !== undefined) hold(item, result, reshared, ports)
    throw result.failure
  }
  const facts = await files.stat(result.path)
  if (item.isReplica) item.result = result
  Object.assign(record, deviationsOf(record, result), {
    state: 'done',
    path: result.path,
    size: record.size ?? ('manifest' in result ? result.manifest.size : 0),
    key: undefined,
    finishedAt: clock.now(),
    mtimeMs: facts?.mtimeMs ?? 0
  })
  if (reshared !== undefined) hold(item, result, reshared, ports)
}

function hold(item: DownloadItem, result: DownloadResult, reshared: Reshared, ports: FinishPorts): void {
  const holding = ports.hold(result, reshared).catch(async error => {
    const { message, reason } = problemOf(error)
    item.setError({ message: `finished, but not shared: ${message}`, reason })
    await ports.save(item)
    return undefined
  })
  ports.track(holding)
  // Not tracked: stopping the node must not wait for a scan.
  item.shared = holding.then(share => share && ports.scanned?.(share.id))
}
