/**
 * The followed folders.
 */
import * as z from 'zod'
import type { FollowStore, SavedFollow } from '../../../node/follow/ports.ts'
import { JsonList, type StateFileOptions } from './state-files.ts'

const FOLLOW = z.object({
  id: z.string(),
  name: z.string(),
  path: z.string(),
  only: z.array(z.string()).optional(),
  keepDeleted: z.boolean().optional(),
  groupFolder: z.string().optional(),
  isNew: z.literal(true).optional(),
  loop: z.enum(['traced', 'echo']).optional(),
  author: z.string(),
  nickname: z.string().optional(),
  cid: z.string(),
  folder: z.object({ share: z.string(), path: z.string() }).optional(),
  restricted: z.boolean(),
  network: z.string().optional(),
  version: z.string().optional(),
  applied: z.string().optional(),
  peers: z.array(z.string()),
  asOf: z.number().nullable(),
  conflicts: z.array(z.object({ path: z.string(), savedAs: z.string().nullable() })),
  skipped: z.array(z.string()),
  renamed: z.array(z.object({ name: z.string(), path: z.string() })).default([])
})

export class JsonFollowStore extends JsonList<SavedFollow> implements FollowStore {
  constructor(path: string, options?: StateFileOptions) {
    // Version 0.2.0 would remove the files that `keepDeleted` keeps, and needs a cid.
    super(
      path,
      {
        schema: FOLLOW,
        keyOf: ({ id }) => id,
        formats: { newest: 2, of: ({ keepDeleted, groupFolder }) => (keepDeleted || groupFolder ? 2 : 1) }
      },
      options
    )
  }
}
