import type { DataFolder } from '../../adapters/system/data-folder.ts'
import { openAndUpgrade } from '../../migrations/index.ts'
import type { Log } from './options.ts'
import type { Privacy } from './privacy.ts'
import { withPrivacyLedger } from './privacy-ledger-store.ts'

/**
 * Locks and upgrades a node's data folder.
 *
 * @param privacy - for a group node, the privacy state of its main node
 * @throws NodeError `conflict` or `disk`
 */
export function openData(path: string, log: Log, privacy?: Privacy): Promise<DataFolder> {
  return openAndUpgrade(path, {
    isGroupNode: privacy !== undefined,
    withLedger: (use, onCorrupt) => withPrivacyLedger(privacy ?? { data: path, onCorrupt }, use),
    onUpgrade: () => log.info('upgrading the data folder'),
    onError: err => log.debug({ err }, 'upgrade')
  })
}
