import { detectDataFolderCopy, markOriginal } from '../../adapters/files/common/copy-detection.ts'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { LossMarker } from '../../adapters/files/common/loss-marker.ts'
import { JsonLedger } from '../../adapters/files/index.ts'
import { SqliteLedgerStore } from '../../adapters/sqlite/index.ts'
import { hadLedger, storeFormat } from '../../adapters/system/data-format.ts'
import type { LedgerEvidence } from '../../node/share/privacy/ports.ts'
import { inData } from '../../node/stored-state.ts'

/** The private ledger of a data folder, which the caller has locked. */
export function ledgerStoreIn(
  data: string,
  onCorrupt: (path: string, error: unknown) => void
): SqliteLedgerStore {
  const witness = LossMarker.of(inData(data, 'private.db')) as LossMarker
  let isInFormatFile = false
  const evidence: LedgerEvidence = {
    async expectedCommits() {
      isInFormatFile = await hadLedger(data)
      return Math.max(witness.expectedBytes(), Number(isInFormatFile))
    },
    async expect(commits) {
      await witness.expect(commits)
      if (!isInFormatFile) await storeFormat(data, true)
      isInFormatFile = true
      // From now on, earlier backups lack a commit. A copy keeps its old mark until it is confirmed.
      if (detectDataFolderCopy(data) === undefined) markOriginal(data)
    },
    detectCopy: () => detectDataFolderCopy(data),
    markOriginal() {
      try {
        markOriginal(data)
      } catch (error) {
        throw diskError(error, 'write', inData(data, 'witnesses'))
      }
    },
    releasedIn: folder => new JsonLedger(folder)
  }
  return new SqliteLedgerStore(data, evidence, onCorrupt)
}
