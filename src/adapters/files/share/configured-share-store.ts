/**
 * The shares that were added from the node's settings: `configured-shares.json`.
 */
import * as z from 'zod'
import { JsonList, type StateFileOptions } from '../common/state-files.ts'

/** A configured share. `path` is spelled as in the settings. */
const CONFIGURED_SHARE = z.object({ id: z.string(), path: z.string(), fromFile: z.boolean() })
export type ConfiguredShare = z.infer<typeof CONFIGURED_SHARE>

export class JsonConfiguredShareStore extends JsonList<ConfiguredShare> {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: CONFIGURED_SHARE }, options)
  }
}
