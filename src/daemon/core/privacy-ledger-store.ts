import { detectDataFolderCopy, markDataFolderAsOriginal } from '../../adapters/files/common/copy-detection.ts'
import { DataLossMarker } from '../../adapters/files/common/data-loss-marker.ts'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { SqlitePrivacyLedgerStore } from '../../adapters/sqlite/index.ts'
import { hadStore, writeFormatVersion } from '../../adapters/system/data-format.ts'
import type { PrivacyLedgerEvidence } from '../../node/files/share/privacy/ports.ts'
import { dataPath } from '../../node/stored-state.ts'
import type { Privacy } from './privacy.ts'

/** Creates the store for a data folder's privacy ledger. The caller must hold the folder's lock. */
export function createPrivacyLedgerStore(
  data: string,
  onCorrupt: (path: string, error: unknown) => void
): SqlitePrivacyLedgerStore {
  const lossMarker = DataLossMarker.forFile(dataPath(data, 'private.db')) as DataLossMarker
  let isInFormatFile = false

  const evidence: PrivacyLedgerEvidence = {
    async expectedCommits() {
      isInFormatFile = await hadStore(data, 'hasLedger')
      return Math.max(lossMarker.expectedBytes(), Number(isInFormatFile))
    },
    async setExpectedCommits(commits) {
      if (!isInFormatFile) await writeFormatVersion(data, { hasLedger: true })
      isInFormatFile = true
      await lossMarker.setExpectedBytes(commits)

      // Rewrite the marker file that identifies the original data folder, because earlier backups now lack a
      // privacy ledger commit.
      const copy = detectDataFolderCopy(data)
      if (copy === undefined || copy.foundAt !== undefined) markDataFolderAsOriginal(data, copy)
    },
    detectDataFolderCopy: () => detectDataFolderCopy(data),
    markDataFolderOriginal(unconfirmed) {
      try {
        markDataFolderAsOriginal(data, unconfirmed)
      } catch (error) {
        throw diskError(error, 'write', dataPath(data, 'witnesses'))
      }
    }
  }

  return new SqlitePrivacyLedgerStore(data, evidence, onCorrupt)
}

/**
 * Runs `use` on a privacy ledger. Its changes are durable when the promise resolves.
 *
 * @param source - the privacy state of a running process, or else a locked data folder
 * @throws NodeError `disk`
 */
export async function withPrivacyLedger<Result>(
  source: Privacy | { data: string; onCorrupt(path: string, error: unknown): void },
  use: (store: SqlitePrivacyLedgerStore) => Result
): Promise<Result> {
  await using opened = new AsyncDisposableStack()
  if ('data' in source) {
    const store = createPrivacyLedgerStore(source.data, source.onCorrupt)
    opened.defer(() => store.close())
    await store.open()
    return use(store)
  }

  await source.ledger.open()
  opened.defer(() => source.store.flush())
  opened.defer(() => source.ledger.paths.load())
  return use(source.store)
}
