/**
 * Cids that other nodes share with this one in private: `restricted.json`.
 */
import * as z from 'zod'
import type { RestrictedCid, RestrictedCidStore } from '../../../node/restricted/ports.ts'
import { JournaledList } from '../common/journaled-list.ts'
import type { StateFileOptions } from '../common/state-files.ts'

const RESTRICTED_CID = z.object({ cid: z.string(), name: z.string().optional(), peers: z.array(z.string()) })

export class JsonRestrictedCidStore extends JournaledList<RestrictedCid> implements RestrictedCidStore {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: RESTRICTED_CID, keyOf: ({ cid }) => cid }, options)
  }
}
