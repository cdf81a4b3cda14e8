import { detectCopy, markOriginal } from '../../adapters/files/common/copy-witness.ts'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { Witness } from '../../adapters/files/common/witness.ts'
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
  const witness = Witness.of(inData(data, 'private.db')) as Witness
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
      if (detectCopy(data) === undefined) markOriginal(data)
    },
    detectCopy: () => detectCopy(data),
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
