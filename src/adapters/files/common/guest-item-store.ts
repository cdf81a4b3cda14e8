/**
 * `account-items.json`: which account started which download, or uploaded which file.
 */
import * as z from 'zod'
import type { GuestItem } from '../../../node/features/guests/guest-items.ts'
import { JsonList, type StateFileOptions } from './state-files.ts'

const ITEM = z.object({
  id: z.string(),
  account: z.string(),
  hasSecret: z.boolean().optional(),
  isStarter: z.boolean().optional(),
  isUpload: z.boolean().optional()
})

export class JsonGuestItemStore extends JsonList<GuestItem> {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: ITEM }, options)
  }
}
