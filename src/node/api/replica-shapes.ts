/**
 * What a node answers about files that nodes keep for one another; as `shapes.ts`.
 */
import * as z from 'zod'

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
    /** Those that are there whole, that of this node included. */
    copies: z.number(),
    /** `lost`: nobody who answers has it. */
    state: z.enum(['safe', 'copying', 'short', 'lost']),
    /** Other nodes that hold it. */
    holders: z.array(
      z.object({
        peerId,
        nickname: z.string().nullable(),
        state: z.enum(['here', 'coming', 'away']),
        /** That have arrived there. */
        bytes: z.number(),
        since: time,
        /** When it last gave a block that it was asked for as a proof. */
        checkedAt: time.nullable()
      })
    )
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

export const putEventSchema = z.discriminatedUnion('type', [
  replicaSchema.extend({ type: z.literal('progress') }),
  /** Fewer copies than were ordered: no other node has room now, and this one goes on looking for some. */
  replicaSchema.extend({ type: z.literal('done'), link: z.string() })
])
export type PutEvent = z.infer<typeof putEventSchema>

const handOverSchema = z.object({
  files: z.number(),
  filesDone: z.number(),
  bytes: z.number(),
  bytesDone: z.number(),
  etaS: z.number().nullable(),
  /** Names of some that nobody else has yet. */
  missing: z.array(z.string())
})
export const handOverEventSchema = z.discriminatedUnion('type', [
  handOverSchema.extend({ type: z.literal('progress') }),
  handOverSchema.extend({ type: z.literal('done') })
])
export type HandOverEvent = z.infer<typeof handOverEventSchema>
