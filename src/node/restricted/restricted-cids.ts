/**
 * Remembers which cids came from restricted shares of other nodes, so that a later request by cid alone asks no strangers.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { EntryStore } from '../../catalog/index.ts'
import { DelayedTask } from '../timing/delayed-task.ts'
import type { LegacyCidList, RestrictedCid, RestrictedCidStore } from './ports.ts'

/** Cids in one transaction. */
const SAVED_AT_ONCE = 2_000
/** Providers of one cid: as many as a link can name. */
const MAX_PEERS = 16
const RETRY_MS = 10_000

export interface RestrictedCidsPorts {
  store: RestrictedCidStore
  released: LegacyCidList
  catalog: Pick<EntryStore, 'byCid'>
  clock: Clock
  onError(error: unknown): void
}

export class RestrictedCids {
  readonly #ports: RestrictedCidsPorts
  /** On a full disk, they stay here until a later write succeeds. */
  readonly #unsaved = new Map<string, RestrictedCid>()
  readonly #retry: DelayedTask
  #saving: Promise<void> | undefined
  #isFailing = false

  constructor(ports: RestrictedCidsPorts) {
    this.#ports = ports
    this.#retry = new DelayedTask(ports.clock, () => this.#save(), ports.onError)
  }

  async start(): Promise<void> {
    const { released, onError } = this.#ports
    const cids = await released.load()
    for (const cid of cids) this.#note(cid)
    await this.#save()
    if (cids.length > 0 && this.#unsaved.size === 0) await released.remove().catch(onError)
  }

  async stop(): Promise<void> {
    await this.#save()
    await this.#retry.cancel()
    this.#ports.store.close()
  }

  /** Undefined for an unknown cid, and for one that its provider has made public since. @throws if the store cannot be read */
  get(cid: string): RestrictedCid | undefined {
    const known = this.#known(cid)
    const isPublic =
      known && this.#ports.catalog.byCid(cid).some(({ provider }) => known.peers.includes(provider))
    return isPublic ? undefined : known
  }

  /** Takes effect at once, and resolves when it is saved. Never rejects. */
  async add(
    providers: readonly PeerKey[],
    entries: ReadonlyArray<Omit<RestrictedCid, 'peers'>>
  ): Promise<void> {
    for (const { cid, name } of entries) this.#note({ cid, name, peers: [...providers] })
    await this.#save()
  }

  #known(cid: string): RestrictedCid | undefined {
    return this.#unsaved.get(cid) ?? this.#ports.store.get(cid)
  }

  #note({ cid, name, peers: providers }: RestrictedCid): void {
    let known: RestrictedCid | undefined
    try {
      known = this.#known(cid)
    } catch (error) {
      this.#ports.onError(error)
    }
    const peers = [...new Set([...(known?.peers ?? []), ...providers])].slice(0, MAX_PEERS)
    const next = { cid, name: name ?? known?.name, peers }
    if (known?.peers.length !== peers.length || known.name !== next.name) this.#unsaved.set(cid, next)
  }

  /** Concurrent callers share a transaction. */
  async #save(): Promise<void> {
    if (this.#unsaved.size > 0) this.#saving ??= this.#saveAll()
    await this.#saving
  }

  async #saveAll(): Promise<void> {
    try {
      while (this.#unsaved.size > 0) {
        await nextTurn()
        const some = [...this.#unsaved.values().take(SAVED_AT_ONCE)]
        this.#ports.store.put(some)
        for (const { cid } of some) this.#unsaved.delete(cid)
      }
      this.#isFailing = false
    } catch (error) {
      if (!this.#isFailing) this.#ports.onError(error)
      this.#isFailing = true
      this.#retry.within(RETRY_MS)
    }
    this.#saving = undefined
  }
}
