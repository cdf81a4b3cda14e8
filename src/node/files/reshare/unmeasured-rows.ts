/**
 * Completes the index rows that a migration has left without a size and a file stamp, because it could not rely
 * on their disks.
 */
import { join } from 'node:path'
import type { LocalCopy } from '../downloaded-files/downloaded-file-index.ts'
import type { PartFiles } from '../saving/ports.ts'
import type { SharePorts } from '../share/share-ports.ts'

export interface MeasuringPorts
  extends Pick<SharePorts, 'scanner' | 'index' | 'downloadedFiles' | 'onCacheError'> {
  files: Pick<PartFiles, 'lstat' | 'list' | 'checkMounted'>
}

/** Uses the hash cache, to avoid reading the files. */
export async function backfillRows(
  copy: LocalCopy,
  ports: MeasuringPorts,
  signal: AbortSignal
): Promise<void> {
  const { downloadedFiles, index: cache, scanner, files } = ports
  for (const row of copy.cid === undefined ? downloadedFiles.rows(copy.id) : []) {
    if (row.written?.stamp !== null || row.written.size > 0 || signal.aborted) continue
    const path = join(copy.root, row.path)
    const [stats, file] = [await files.lstat(path).catch(ports.onCacheError), await scanner.metadata(path)]
    if (!stats || file === undefined) continue
    const { cid } = row.written
    const digests = cached(() => (cache.cidOf(file) === cid ? cache.digests(file) : undefined), ports) ?? null
    const stamp = digests !== null || cid === '' ? stats.stamp : null
    downloadedFiles.write(copy.id, { rows: [{ ...row, written: { cid, size: file.size, stamp, digests } }] })
  }
}

function cached<T>(read: () => T, { onCacheError }: MeasuringPorts): T | undefined {
  try {
    return read()
  } catch (error) {
    return void onCacheError(error)
  }
}
