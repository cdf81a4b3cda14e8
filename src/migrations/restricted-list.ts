/**
 * Up to 0.3.0, the cids of peers' restricted shares were in `restricted.json`.
 */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { JournaledList } from '../adapters/files/common/journaled-list.ts'
import { SqliteRestrictedCidStore } from '../adapters/sqlite/restricted-cid-store.ts'
import type { RestrictedCid } from '../node/network/restricted/ports.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Migration } from './migration.ts'

const LIST = 'restricted.json'
const FILES = [`${LIST}.journal`, LIST]
const RESTRICTED_CID = z.object({ cid: z.string(), name: z.string().optional(), peers: z.array(z.string()) })

export const RESTRICTED_LIST: Migration = {
  reads: FILES,
  async run({ data, onCorrupt }) {
    const kind = { schema: RESTRICTED_CID, keyOf: ({ cid }: RestrictedCid) => cid }
    const cids = await new JournaledList<RestrictedCid>(join(data, LIST), kind, { onCorrupt }).load()

    const store = new SqliteRestrictedCidStore(dataPath(data, 'restricted.db'), onCorrupt)
    try {
      store.put(cids.filter(({ cid }) => store.get(cid) === undefined))
    } finally {
      store.close()
    }

    for (const name of FILES) await rm(join(data, name), { force: true })
  }
}
