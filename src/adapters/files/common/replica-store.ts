/**
 * What a node remembers of the files that others keep for it, and it for them: `replicas.json`.
 */
import * as z from 'zod'
import type { KeptFileStore } from '../../../node/replicas/ports.ts'
import type { KeptFile } from '../../../replicas/index.ts'
import { JsonList, type StateFileOptions } from './state-files.ts'

const SAVED = z.object({
  cid: z.string(),
  author: z.string(),
  name: z.string(),
  size: z.number(),
  copies: z.number(),
  /** Base64. */
  salt: z.string(),
  envelope: z.string(),
  copy: z
    .object({
      hasAll: z.boolean(),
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
      group: z.string().optional()
    })
  ),
  authorAwayMs: z.number(),
  authorHeardAt: z.number()
})

export class JsonReplicaStore implements KeptFileStore {
  readonly #list: JsonList<z.infer<typeof SAVED>>

  constructor(path: string, options?: StateFileOptions) {
    const keyOf = ({ cid, author }: z.infer<typeof SAVED>): string => `${cid} ${author}`
    this.#list = new JsonList(path, { schema: SAVED, keyOf, durable: true }, options)
  }

  async load(): Promise<KeptFile[]> {
    return (await this.#list.load()).map(({ cid, author, name, size, copies, salt, envelope, ...rest }) => ({
      ...rest,
      order: { cid, author, name, size, copies, salt: new Uint8Array(Buffer.from(salt, 'base64')) },
      envelope: new Uint8Array(Buffer.from(envelope, 'base64'))
    }))
  }

  async save(files: readonly KeptFile[]): Promise<void> {
    await this.#list.save(
      files.map(({ order: { salt, ...order }, envelope, ...rest }) => ({
        ...order,
        salt: Buffer.from(salt).toString('base64'),
        envelope: Buffer.from(envelope).toString('base64'),
        ...rest
      }))
    )
  }
}
