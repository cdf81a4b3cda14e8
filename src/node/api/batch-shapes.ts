/**
 * JSON schemas for queuing many downloads in one request.
 */
import * as z from 'zod'
import { MAX_BATCH_ITEMS } from '../../base/batch-limit.ts'
import { MAX_PARAM_LENGTH } from './limits.ts'
import { reasonSchema } from './reason-shapes.ts'
import { getBodySchema } from './requests.ts'
import { downloadSchema } from './shapes.ts'

const itemSchema = getBodySchema.omit({ timeoutMs: true, rendezvous: true }).extend({
  listedBy: z.string().min(1).max(MAX_PARAM_LENGTH).optional().meta({
    description:
      'PeerId of the peer that lists the file at `listedAt`; with `parents`, files in the same folder are combined into one download where possible'
  })
})
export type BatchItem = z.infer<typeof itemSchema>

export const batchBodySchema = z.object({
  items: z.array(itemSchema).max(MAX_BATCH_ITEMS, `at most ${MAX_BATCH_ITEMS} items can be queued at once`)
})

const errorSchema = z.object({
  code: z.string(),
  message: z.string(),
  field: z.string().optional(),
  reason: reasonSchema.optional()
})

export const batchSchema = z.object({
  results: z
    .array(z.object({ id: z.string().optional(), error: errorSchema.optional() }))
    .meta({ description: 'for each item, in order: the `id` of its download, or an `error`' }),
  downloads: z
    .array(downloadSchema)
    .meta({ description: 'the queued downloads, without duplicates, in their state when queued' })
})
export type Batch = z.infer<typeof batchSchema>
