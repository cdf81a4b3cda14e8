/**
 * 0.1.0 trusted every LAN, and had no `networks.json`. Its catalog database shows that a node has run here.
 * `LanTrust` completes the step, because only a running node knows whether it uses the LAN.
 */
import { join } from 'node:path'
import { TrustFile } from '../adapters/files/index.ts'
import { deleteDatabase } from '../adapters/sqlite/database.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Migration } from './migration.ts'

const CATALOG = 'catalogue.db'

export const LAN_TRUST: Migration = {
  reads: [CATALOG],
  async run({ data, onCorrupt }) {
    const file = new TrustFile(dataPath(data, 'networks.json'), { onCorrupt })
    if ((await file.load()) === undefined)
      await file.save({ isDecided: false, isPending: true, networks: [] })

    deleteDatabase(join(data, CATALOG))
  }
}
