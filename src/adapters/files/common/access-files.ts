/**
 * The stored access policy. A damaged file never widens access.
 */
import * as z from 'zod'
import { type Block, blockSchema } from '../../../node/api/access-shapes.ts'
import { NodeError } from '../../../node/api/errors.ts'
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
