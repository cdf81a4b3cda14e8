import { detectDataFolderCopy, markDataFolderAsOriginal } from '../../adapters/files/common/copy-detection.ts'
import { DataLossMarker } from '../../adapters/files/common/data-loss-marker.ts'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { JsonPrivacyLedger } from '../../adapters/files/index.ts'
import { SqlitePrivacyLedgerStore } from '../../adapters/sqlite/index.ts'
import { hadStore, writeFormatVersion } from '../../adapters/system/data-format.ts'
import type { PrivacyLedgerEvidence } from '../../node/files/share/privacy/ports.ts'
import { dataPath } from '../../node/stored-state.ts'

/** Creates the store for a data folder's privacy ledger. The caller must hold the folder's lock. */
export function createPrivacyLedgerStore(
  data: string,
  onCorrupt: (path: string, error: unknown) => void
): SqlitePrivacyLedgerStore {
  const lossMarker = DataLossMarker.forFile(dataPath(data, 'private.db')) as DataLossMarker
  const groupMarker = DataLossMarker.forFile(dataPath(data, 'private.db'), '.groups') as DataLossMarker
  let isInFormatFile = false

  const evidence: PrivacyLedgerEvidence = {
    async expectedCommits() {
      isInFormatFile = await hadStore(data, 'hasLedger')
      return Math.max(lossMarker.expectedBytes(), Number(isInFormatFile))
    },
    expectedGroupCommits: () => groupMarker.expectedBytes(),
    async setExpectedCommits(commits, groupCommits) {
      await lossMarker.setExpectedBytes(commits)
      if (groupCommits !== undefined) await groupMarker.setExpectedBytes(groupCommits)
      if (!isInFormatFile) await writeFormatVersion(data, 'hasLedger')
      isInFormatFile = true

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
    },
    legacyPrivacyLedgerIn: folder => new JsonPrivacyLedger(folder)
  }

  return new SqlitePrivacyLedgerStore(data, evidence, onCorrupt)
}
