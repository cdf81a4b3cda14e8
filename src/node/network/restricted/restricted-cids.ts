/**
 * Remembers which cids came from other nodes' restricted shares, so that a later request by cid alone is
 * never sent to other peers.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { EntryStore } from '../../../catalog/index.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import type { RestrictedCid, RestrictedCidStore } from './ports.ts'

/** The maximum number of cids per transaction. */
const SAVE_BATCH_SIZE = 2_000
/** The maximum number of providers per cid, which is as many as a share link can contain. */
const MAX_PEERS = 16
const RETRY_MS = 10_000

export interface RestrictedCidsPorts {
  store: RestrictedCidStore
  catalog: Pick<EntryStore, 'byCid'>
  clock: Clock
  onError(error: unknown): void
}

export class RestrictedCids {
  readonly #ports: RestrictedCidsPorts
  /**
   * The records that are not stored yet. On a full disk, they stay in memory until a later write succeeds.
   */
  readonly #unsaved = new Map<string, RestrictedCid>()
  readonly #retry: DelayedTask
  #saving: Promise<void> | undefined
  #isFailing = false

  constructor(ports: RestrictedCidsPorts) {
    this.#ports = ports
    this.#retry = new DelayedTask(ports.clock, () => this.#save(), ports.onError)
  }

  async stop(): Promise<void> {
    await this.#save()
    await this.#retry.cancel()
    this.#ports.store.close()
  }

  /**
   * Returns undefined if the cid is unknown, or its provider has since made it public.
   * @throws if the store cannot be read
   */
  get(cid: string): RestrictedCid | undefined {
    const known = this.#findRecord(cid)
    const isPublic =
      known && this.#ports.catalog.byCid(cid).some(({ provider }) => known.peers.includes(provider))
    return isPublic ? undefined : known
  }

  /** Records restricted cids. Takes effect immediately, and resolves when they are saved. Never rejects. */
  async add(
    providers: readonly PeerKey[],
    entries: ReadonlyArray<Omit<RestrictedCid, 'peers'>>
  ): Promise<void> {
    for (const { cid, name } of entries) this.#record({ cid, name, peers: [...providers] })
    await this.#save()
  }

  #findRecord(cid: string): RestrictedCid | undefined {
    return this.#unsaved.get(cid) ?? this.#ports.store.get(cid)
  }

  #record({ cid, name, peers: providers }: RestrictedCid): void {
    let known: RestrictedCid | undefined
    try {
      known = this.#findRecord(cid)
    } catch (error) {
      this.#ports.onError(error)
    }
    const peers = [...new Set([...(known?.peers ?? []), ...providers])].slice(0, MAX_PEERS)
    const next = { cid, name: name ?? known?.name, peers }
    if (known?.peers.length !== peers.length || known.name !== next.name) this.#unsaved.set(cid, next)
  }

  /** Saves the unsaved records. Concurrent callers share a transaction. */
  async #save(): Promise<void> {
    if (this.#unsaved.size > 0) this.#saving ??= this.#saveAll()
    await this.#saving
  }

  async #saveAll(): Promise<void> {
    try {
      while (this.#unsaved.size > 0) {
        await nextTurn()
        const batch = [...this.#unsaved.values().take(SAVE_BATCH_SIZE)]
        this.#ports.store.put(batch)
        for (const { cid } of batch) this.#unsaved.delete(cid)
      }
      this.#isFailing = false
    } catch (error) {
      if (!this.#isFailing) this.#ports.onError(error)
      this.#isFailing = true
      this.#retry.scheduleWithin(RETRY_MS)
    }
    this.#saving = undefined
  }
}
