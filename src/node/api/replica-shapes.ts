/**
 * Response schemas for replicas, the files that nodes store for one another. Used like those in `shapes.ts`.
 */

import { isAbsolute } from 'node:path'
import * as z from 'zod'
import { MAX_PARAM_LENGTH } from './limits.ts'
import { validationIssue } from './reason-shapes.ts'
import { downloadSchema } from './shapes.ts'

const peerId = z.string()
/** A timestamp, in ms since the epoch. */
const time = z.number()

/** A file that other nodes store for this node, or that this node stores for another. */
export const replicaSchema = z
  .object({
    cid: z.string(),
    name: z.string(),
    size: z.number(),
    author: peerId,
    nickname: z.string().nullable(),
    /** True if this node requested the replicas; false if it stores one of them. */
    isOwn: z.boolean(),
    /** The number of replicas requested, not counting the author's original. */
    wanted: z.number(),
    /** The number of verified replicas at responsive replica hosts, including this node's replica. */
    copies: z.number(),
    /** `lost`: neither this node nor any responsive replica host has the content intact. */
    state: z.enum(['safe', 'copying', 'short', 'lost']),
    /** The other nodes that hold a replica. */
    holders: z.array(
      z.object({
        peerId,
        nickname: z.string().nullable(),
        /** `here`: this peer's replica has passed the last audit. */
        state: z.enum(['here', 'coming', 'away']),
        /** The number of bytes that the replica host has received. */
        bytes: z.number(),
        since: time,
        /** The start time of the last audit that this replica passed. */
        checkedAt: time.nullable(),
        /** This peer's replica failed an audit, is being repaired, or has stalled. */
        isDamaged: z.boolean().optional()
      })
    ),
    putAt: time.optional(),
    /** A newer version from the same path has been replicated since. */
    isOld: z.boolean().optional(),
    /** The original file has changed since its replicas were requested. */
    hasChanged: z.boolean().optional(),
    isEncrypted: z.boolean().optional(),
    /** A human-readable explanation of why the state is not `safe`. */
    reason: z.string().optional(),
    /** The path of the original file. For administrators only. */
    path: z.string().optional(),
    /**
     * The link, including the key of an encrypted put. For administrators only, and only when a single cid is
     * requested.
     */
    link: z.string().optional()
  })
  .meta({ id: 'Replica' })
export type Replica = z.infer<typeof replicaSchema>

export const replicasSchema = z
  .object({
    replicas: z.array(replicaSchema),
    /** The space pledged to other nodes, in bytes; null if this node pledges none. */
    pledge: z.object({ size: z.number(), used: z.number(), forAll: z.boolean() }).nullable(),
    /** Set if a connected peer offers space for replicas. */
    isSpaceOffered: z.literal(true).optional()
  })
  .meta({ id: 'Replicas' })
export type Replicas = z.infer<typeof replicasSchema>

const leftOutSchema = z.object({ path: z.string(), reason: z.string() })
/** A path that is not included in the replicas, and why. */
export type LeftOut = z.infer<typeof leftOutSchema>
const leftOut = z.array(leftOutSchema).optional()
/** Warnings that replicating the content publishes something that the user may not expect. */
const warnings = z.array(z.string()).optional()

export const putEventSchema = z.discriminatedUnion('type', [
  /** Only the first `progress` event has `link`, `leftOut` and `warnings`. */
  replicaSchema.extend({ type: z.literal('progress'), leftOut, warnings }),
  /**
   * May report fewer replicas than requested if no other node has space now; this node then keeps searching.
   */
  replicaSchema.extend({
    type: z.literal('done'),
    link: z.string(),
    leftOut,
    warnings,
    /** The replicas are encrypted, but the original is in a public share. */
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
  /**
   * The names of files whose replica no live peer has confirmed: a sample in `progress` events, all of them
   * in `done`.
   */
  missing: z.array(z.string())
})
export const handOverEventSchema = z.discriminatedUnion('type', [
  handOverSchema.extend({ type: z.literal('progress'), reason: z.string().optional() }),
  /** `leftOut` lists every missing file and every excluded file. */
  handOverSchema.extend({ type: z.literal('done'), leftOut })
])
export type HandOverEvent = z.infer<typeof handOverEventSchema>

export const restoreBodySchema = z.object({
  folder: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .refine(isAbsolute, validationIssue('relative-path', 'must be an absolute path'))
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
  /** `state` is the state of the file's download. */
  versionSchema.extend({ type: z.literal('progress'), bytesDone: z.number(), state: z.string() }),
  versionSchema.extend({
    type: z.literal('restored'),
    path: z.string(),
    renamed: downloadSchema.shape.renamed
  }),
  versionSchema.extend({ type: z.literal('failed'), reason: z.string() }),
  /** `unlisted` names the replica hosts that did not send the list of what they store for this node. */
  z.object({ type: z.literal('done'), restored: z.number(), failed: z.number(), unlisted: z.array(peerId) })
])
export type RestoreEvent = z.infer<typeof restoreEventSchema>
