/**
 * The stored access policy. A damaged file never widens access.
 */

import * as z from 'zod'
import { type Block, blockSchema } from '../../../node/api/access-shapes.ts'
import { NodeError } from '../../../node/api/errors.ts'
import type { SavedBoundary } from '../../../node/network/peers/joined-networks.ts'
import type { SavedTrust } from '../../../node/network/peers/lan-trust.ts'
import { parseSubnet } from '../../../node/network/peers/subnet.ts'
import { JsonFile, type StateFileOptions } from './state-files.ts'

const BLOCKS = z.array(
  blockSchema.loose().refine(({ kind, target }) => kind !== 'subnet' || parseSubnet(target) === target)
)

/** The stored blocklist. A damaged one prevents the node from starting. */
export class BlocklistFile extends JsonFile<Block[]> {
  readonly #path: string

  constructor(path: string) {
    super(path, { schema: BLOCKS, empty: [] })
    this.#path = path
  }

  override quarantine(cause: unknown): never {
    const message = `${this.#path} is damaged or was lost; repair it, or delete it to start with an empty blocklist`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
}

const TRUST = z.object({
  isDecided: z.boolean(),
  isPending: z.literal(true).optional(),
  networks: z.array(
    z.looseObject({
      subnet: z.string(),
      gateway: z.string().nullable(),
      since: z.number(),
      isInherited: z.boolean().optional()
    })
  )
})

/**
 * The stored list of trusted networks. If the file is damaged, no network is trusted, and none becomes
 * trusted implicitly.
 */
export class TrustFile extends JsonFile<SavedTrust | undefined> {
  #wasDamaged = false

  constructor(path: string, options: StateFileOptions) {
    super(path, { schema: TRUST, empty: undefined }, options)
  }

  override async load(): Promise<SavedTrust | undefined> {
    const saved = await super.load()
    if (!this.#wasDamaged) return saved
    const nothing = { isDecided: true, networks: [] }
    await this.save(nothing)
    return nothing
  }

  override quarantine(error: unknown): void {
    this.#wasDamaged = true
    super.quarantine(error)
  }
}

const BOUNDARY = z.object({
  named: z.array(
    z.object({
      address: z.string(),
      peer: z.string().optional(),
      nickname: z.string().optional(),
      ip: z.string().optional(),
      isPublic: z.boolean(),
      router: z.string().optional(),
      by: z.enum(['bootstrap', 'connect'])
    })
  ),
  neighbours: z.array(
    z.object({ peer: z.string(), subnet: z.string(), isInherited: z.boolean().optional() })
  ),
  hasMetRouter: z.boolean(),
  mappedPorts: z.array(z.number()).nullable()
})

/** The stored networks that a node has joined. If the file is damaged, it has joined none, and is no server. */
export class BoundaryFile extends JsonFile<SavedBoundary | undefined> {
  readonly #first: () => Promise<SavedBoundary>
  readonly #onError: (error: unknown) => void
  #wasDamaged = false

  /** @param options.first - returns the content for a data folder that has never had this file */
  constructor(
    path: string,
    options: StateFileOptions & { first(): Promise<SavedBoundary>; onError(error: unknown): void }
  ) {
    super(path, { schema: BOUNDARY, empty: undefined }, options)
    this.#first = options.first
    this.#onError = options.onError
  }

  override async load(): Promise<SavedBoundary> {
    const saved = await super.load()
    if (saved !== undefined) return saved

    const nothing = { named: [], neighbours: [], hasMetRouter: true, mappedPorts: null }
    const created = this.#wasDamaged ? nothing : await this.#first()
    await this.save(created).catch(this.#onError)
    return created
  }

  override quarantine(error: unknown): void {
    this.#wasDamaged = true
    super.quarantine(error)
  }
}
