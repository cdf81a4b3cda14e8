/**
 * Remembers which cids came from restricted shares of other nodes, so that a later request by cid alone asks no strangers.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { EntryStore } from '../../catalog/index.ts'
import type { RestrictedCid, RestrictedCidStore } from './ports.ts'

/** About 20 MB on disk. The oldest are forgotten. */
const MAX_CIDS = 100_000
/** Providers of one cid: as many as a link can name. */
const MAX_PEERS = 16

export interface RestrictedCidsPorts {
  store: RestrictedCidStore
  catalog: Pick<EntryStore, 'byCid'>
  onError(error: unknown): void
}

export class RestrictedCids {
  readonly #ports: RestrictedCidsPorts
  readonly #known = new Map<string, RestrictedCid>()

  constructor(ports: RestrictedCidsPorts) {
    this.#ports = ports
  }

  async start(): Promise<void> {
    for (const saved of await this.#ports.store.load()) this.#known.set(saved.cid, saved)
  }

  async stop(): Promise<void> {
    await this.#ports.store.compact().catch(this.#ports.onError)
  }

  /** Undefined for an unknown cid, and for one that its provider has made public since. */
  get(cid: string): RestrictedCid | undefined {
    const known = this.#known.get(cid)
    const isPublic =
      known && this.#ports.catalog.byCid(cid).some(({ provider }) => known.peers.includes(provider))
    return isPublic ? undefined : known
  }

  /** Takes effect at once, and resolves when it is saved. Never rejects. */
  async add(
    providers: readonly PeerKey[],
    entries: ReadonlyArray<Omit<RestrictedCid, 'peers'>>
  ): Promise<void> {
    const changed: RestrictedCid[] = []
    for (const { cid, name } of entries) {
      const known = this.#known.get(cid)
      const peers = [...new Set([...(known?.peers ?? []), ...providers])].slice(0, MAX_PEERS)
      const next = { cid, name: name ?? known?.name, peers }
      if (known?.peers.length === peers.length && known.name === next.name) continue
      this.#known.set(cid, next)
      changed.push(next)
    }
    if (changed.length === 0) return
    const oldest = [...this.#known.keys().take(Math.max(0, this.#known.size - MAX_CIDS))]
    for (const cid of oldest) this.#known.delete(cid)
    await this.#ports.store.update(changed, oldest).catch(this.#ports.onError)
  }
}
