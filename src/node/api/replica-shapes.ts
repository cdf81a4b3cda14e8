/**
 * What a node answers about files that nodes keep for one another; as `shapes.ts`.
 */

import { isAbsolute } from 'node:path'
import * as z from 'zod'
import { MAX_PARAM_LENGTH } from './limits.ts'
import { failsWith } from './reason-shapes.ts'
import { downloadSchema } from './shapes.ts'

const peerId = z.string()
/** ms since the epoch. */
const time = z.number()

/** A file that other nodes keep for this one, or this one for others. */
export const replicaSchema = z
  .object({
    cid: z.string(),
    name: z.string(),
    size: z.number(),
    author: peerId,
    nickname: z.string().nullable(),
    /** This node ordered the copies; else it keeps one. */
    isOwn: z.boolean(),
    /** Copies that were ordered, besides the author's. */
    wanted: z.number(),
    /** Verified copies at holders that answer, that of this node included. */
    copies: z.number(),
    /** `lost`: neither this node nor a holder that answers has an intact copy. */
    state: z.enum(['safe', 'copying', 'short', 'lost']),
    /** Other nodes that hold it. */
    holders: z.array(
      z.object({
        peerId,
        nickname: z.string().nullable(),
        /** `here`: its copy has passed the last audit. */
        state: z.enum(['here', 'coming', 'away']),
        /** That have arrived there. */
        bytes: z.number(),
        since: time,
        /** When the last audit that this copy passed began. */
        checkedAt: time.nullable(),
        /** Its copy failed an audit, is being repaired, or has stalled. */
        isDamaged: z.boolean().optional()
      })
    ),
    putAt: time.optional(),
    /** Other content was put from the same path later. */
    isOld: z.boolean().optional(),
    /** The original has other content now. */
    hasChanged: z.boolean().optional(),
    isEncrypted: z.boolean().optional(),
    /** Why it is not `safe`, for people. */
    reason: z.string().optional(),
    /** Of the original. For administrators only. */
    path: z.string().optional(),
    /** Includes the key of an encrypted put. For administrators only, and only when one cid is asked for. */
    link: z.string().optional()
  })
  .meta({ id: 'Replica' })
export type Replica = z.infer<typeof replicaSchema>

export const replicasSchema = z
  .object({
    replicas: z.array(replicaSchema),
    /** Room for others, bytes; null: this node offers none. */
    pledge: z.object({ size: z.number(), used: z.number(), forAll: z.boolean() }).nullable()
  })
  .meta({ id: 'Replicas' })
export type Replicas = z.infer<typeof replicasSchema>

const leftOutSchema = z.object({ path: z.string(), reason: z.string() })
/** Something that is not in the copies. */
export type LeftOut = z.infer<typeof leftOutSchema>
const leftOut = z.array(leftOutSchema).optional()
/** What a put publishes that its author may not expect. */
const warnings = z.array(z.string()).optional()

export const putEventSchema = z.discriminatedUnion('type', [
  /** The first one has `link`, `leftOut` and `warnings`. */
  replicaSchema.extend({ type: z.literal('progress'), leftOut, warnings }),
  /** Fewer copies than requested: no other node has space now, and this node keeps searching. */
  replicaSchema.extend({
    type: z.literal('done'),
    link: z.string(),
    leftOut,
    warnings,
    /** The copies are encrypted, but the original is in a public share. */
    isOriginalPublic: z.boolean().optional()
  })
])
export type PutEvent = z.infer<typeof putEventSchema>

const handOverSchema = z.object({
  files: z.number(),
  filesDone: z.number(),
  bytes: z.number(),
  bytesDone: z.number(),
  etaS: z.number().nullable(),
  /** Names of what no live holder has confirmed: some during the hand-over, all at its end. */
  missing: z.array(z.string())
})
export const handOverEventSchema = z.discriminatedUnion('type', [
  handOverSchema.extend({ type: z.literal('progress'), reason: z.string().optional() }),
  /** `leftOut`: all that is missing, and all that was excluded. */
  handOverSchema.extend({ type: z.literal('done'), leftOut })
])
export type HandOverEvent = z.infer<typeof handOverEventSchema>

export const restoreBodySchema = z.object({
  folder: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .refine(isAbsolute, failsWith('relative-path', 'must be an absolute path'))
    .meta({
      description: 'the destination folder; existing files are never overwritten',
      examples: ['/home/ana/restored']
    })
})
export type RestoreRequest = z.infer<typeof restoreBodySchema>

const versionSchema = z.object({
  cid: z.string(),
  name: z.string(),
  size: z.number(),
  putAt: time,
  isOld: z.boolean()
})
export const restoreEventSchema = z.discriminatedUnion('type', [
  /** `state`: of its download. */
  versionSchema.extend({ type: z.literal('progress'), bytesDone: z.number(), state: z.string() }),
  versionSchema.extend({
    type: z.literal('restored'),
    path: z.string(),
    renamed: downloadSchema.shape.renamed
  }),
  versionSchema.extend({ type: z.literal('failed'), reason: z.string() }),
  /** `unlisted`: holders that did not send their list. */
  z.object({ type: z.literal('done'), restored: z.number(), failed: z.number(), unlisted: z.array(peerId) })
])
export type RestoreEvent = z.infer<typeof restoreEventSchema>
