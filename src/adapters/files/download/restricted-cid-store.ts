/**
 * `restricted.json`, in which versions up to 0.3.0 store the cids that other nodes share privately with this
 * node.
 */
import { rm } from 'node:fs/promises'
import * as z from 'zod'
import type { LegacyCidList, RestrictedCid } from '../../../node/network/restricted/ports.ts'
import { JournaledList } from '../common/journaled-list.ts'
import type { StateFileOptions } from '../common/state-files.ts'

const RESTRICTED_CID = z.object({ cid: z.string(), name: z.string().optional(), peers: z.array(z.string()) })

export function legacyCidList(path: string, options?: StateFileOptions): LegacyCidList {
  return {
    load: () =>
      new JournaledList<RestrictedCid>(
        path,
        { schema: RESTRICTED_CID, keyOf: ({ cid }) => cid },
        options
      ).load(),
    async remove() {
      for (const file of [`${path}.journal`, path]) await rm(file, { force: true })
    }
  }
}
