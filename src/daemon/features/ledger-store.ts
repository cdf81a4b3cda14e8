import { detectDataFolderCopy, markOriginal } from '../../adapters/files/common/copy-detection.ts'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { LossMarker } from '../../adapters/files/common/loss-marker.ts'
import { JsonLedger } from '../../adapters/files/index.ts'
import { SqliteLedgerStore } from '../../adapters/sqlite/index.ts'
import { hadLedger, storeFormat } from '../../adapters/system/data-format.ts'
import type { LedgerEvidence } from '../../node/share/privacy/ports.ts'
import { dataPath } from '../../node/stored-state.ts'

/** Creates the store for a data folder's privacy ledger. The caller must hold the folder's lock. */
export function ledgerStoreIn(
  data: string,
  onCorrupt: (path: string, error: unknown) => void
): SqliteLedgerStore {
  const lossMarker = LossMarker.forFile(dataPath(data, 'private.db')) as LossMarker
  let isInFormatFile = false
  const evidence: LedgerEvidence = {
    async expectedCommits() {
      isInFormatFile = await hadLedger(data)
      return Math.max(lossMarker.expectedBytes(), Number(isInFormatFile))
    },
    async setExpectedCommits(commits) {
      await lossMarker.setExpectedBytes(commits)
      if (!isInFormatFile) await storeFormat(data, true)
      isInFormatFile = true
      // Rewrite the marker file that identifies the original data folder, because earlier backups now lack a privacy ledger commit.
      // A copied data folder keeps its old marker until the user confirms the copy.
      if (detectDataFolderCopy(data) === undefined) markOriginal(data)
    },
    detectCopy: () => detectDataFolderCopy(data),
    markOriginal() {
      try {
        markOriginal(data)
      } catch (error) {
        throw diskError(error, 'write', dataPath(data, 'witnesses'))
      }
    },
    legacyLedgerIn: folder => new JsonLedger(folder)
  }
  return new SqliteLedgerStore(data, evidence, onCorrupt)
}
