/**
 * Writes a large change to the downloaded-file index in several transactions, so that the node stays
 * responsive.
 */
import { setImmediate as yieldTurn } from 'node:timers/promises'
import type { DownloadedFileIndex, DownloadedFileRow, IndexChange } from './downloaded-file-index.ts'

export const SLICE_ROWS = 2_000

/**
 * Writes the rows in slices. The local copy is marked unfinished until the last transaction, so after a crash
 * the next run compares every row with the folder version being downloaded.
 *
 * @param rows - read one slice at a time
 * @throws NodeError `disk`, or the reason of `signal`
 */
export async function writeInSlices(
  downloadedFiles: DownloadedFileIndex,
  id: string,
  { rows, ...change }: Omit<IndexChange, 'rows'> & { rows: Iterable<DownloadedFileRow> },
  signal: AbortSignal
): Promise<void> {
  const hasFinished = downloadedFiles.localCopy(id)?.hasFinished
  const slice: DownloadedFileRow[] = []
  for (const row of rows) {
    if (slice.push(row) < SLICE_ROWS) continue
    downloadedFiles.write(id, { copy: { hasFinished: false }, rows: slice.splice(0) })
    await yieldTurn()
    signal.throwIfAborted()
  }
  await downloadedFiles.writeBatched(id, { ...change, copy: { hasFinished, ...change.copy }, rows: slice })
}
