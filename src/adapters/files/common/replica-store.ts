/**
 * Stores the state of the replicas that peers store for this node, and that this node stores for them:
 * `replicas.json` and `replica-drops.json`.
 */
import * as z from 'zod'
import type { ListStore, ReplicatedFileStore } from '../../../node/features/replicas/ports.ts'
import type { Tombstone } from '../../../node/features/replicas/tombstones.ts'
import { type ReplicatedFile, replicaOrderKeyOf } from '../../../replicas/index.ts'
import { JournaledList } from './journaled-list.ts'
import type { StateFileOptions } from './state-files.ts'

const SAVED = z.object({
  cid: z.string(),
  author: z.string(),
  name: z.string(),
  size: z.number(),
  copies: z.number(),
  /** The salt, in base64. */
  salt: z.string(),
  envelope: z.string(),
  issuedAt: z.number().optional(),
  origins: z
    .array(z.object({ pathId: z.string(), name: z.string(), putAt: z.number() }))
    .min(1)
    .optional(),
  path: z.string().optional(),
  copy: z
    .object({
      hasAll: z.boolean(),
      isRepair: z.boolean().optional(),
      rehashedAt: z.number().optional(),
      since: z.number(),
      leaseUntil: z.number(),
      bytes: z.number(),
      stillMs: z.number(),
      group: z.string().optional()
    })
    .optional(),
  holders: z.array(
    z.object({
      peer: z.string(),
      since: z.number(),
      checkedAt: z.number().nullable(),
      awayMs: z.number(),
      hasAll: z.boolean(),
      bytes: z.number(),
      group: z.string().optional(),
      verdict: z.enum(['passed', 'failed']).optional(),
      badBlock: z.object({ cid: z.string(), block: z.number() }).optional(),
      auditedAt: z.number().optional(),
      isSampledOnly: z.boolean().optional()
    })
  ),
  authorAwayMs: z.number(),
  authorHeardAt: z.number()
})

const TOMBSTONE = z.object({
  cid: z.string(),
  author: z.string(),
  issuedAt: z.number(),
  /** The signed envelope, in base64. */
  envelope: z.string(),
  pending: z.array(z.string())
})

export class JsonReplicaStore implements ReplicatedFileStore {
  readonly #list: JournaledList<z.infer<typeof SAVED>>

  constructor(path: string, options?: StateFileOptions) {
    this.#list = new JournaledList(path, { schema: SAVED, keyOf: replicaOrderKeyOf }, options)
  }

  async load(): Promise<ReplicatedFile[]> {
    return (await this.#list.load()).map(
      ({ cid, author, name, size, copies, salt, issuedAt, origins, envelope, ...rest }) => ({
        ...rest,
        order: { cid, author, name, size, copies, salt: fromBase64(salt), issuedAt, origins },
        envelope: fromBase64(envelope)
      })
    )
  }

  async update(files: readonly ReplicatedFile[], removedKeys: readonly string[]): Promise<void> {
    // Parsing strips the fields that are not persisted across restarts.
    const saved = files.map(({ order, envelope, ...rest }) =>
      SAVED.parse({ ...order, ...rest, salt: toBase64(order.salt), envelope: toBase64(envelope) })
    )
    await this.#list.update(saved, removedKeys)
  }

  async compact(): Promise<void> {
    await this.#list.compact()
  }
}

export class JsonTombstoneStore implements ListStore<Tombstone> {
  readonly #list: JournaledList<z.infer<typeof TOMBSTONE>>

  constructor(path: string, options?: StateFileOptions) {
    this.#list = new JournaledList(path, { schema: TOMBSTONE, keyOf: replicaOrderKeyOf }, options)
  }

  async load(): Promise<Tombstone[]> {
    return (await this.#list.load()).map(saved => ({ ...saved, envelope: fromBase64(saved.envelope) }))
  }

  async update(tombstones: readonly Tombstone[], removedKeys: readonly string[]): Promise<void> {
    await this.#list.update(
      tombstones.map(tombstone => ({ ...tombstone, envelope: toBase64(tombstone.envelope) })),
      removedKeys
    )
  }
}

function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64')
}

function fromBase64(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'base64'))
}
