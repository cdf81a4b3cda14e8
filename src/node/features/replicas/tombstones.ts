/**
 * Tombstones: the signed revocations with which an author ends the replication of a file. The author and each
 * replica holder store them and forward them to the holders that they know, so a holder that was offline can
 * neither keep a revoked file nor bring it back.
 */
import type { PeerKey } from '../../../base/ports.ts'
import { MAX_REPLICAS_HELD, type ReplicatedFile, replicaOrderKeyOf } from '../../../replicas/index.ts'
import { MAX_REPLICA_REQUEST_ITEMS } from '../../../wire/limits.ts'
import type { ReplicaOrder, ReplicaOrderKey, ReplicaOrderRevocation } from '../../../wire/replica-order.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import type { ListStore } from './ports.ts'
import type { ReplicaContext } from './replica-context.ts'

export interface Tombstone extends ReplicaOrderRevocation {
  envelope: Uint8Array
  /** The replica holders that have not acknowledged the revocation. */
  pending: PeerKey[]
}

export interface TombstonesPorts extends ReplicaContext {
  store: ListStore<Tombstone>
  /** Deletes a revoked file from the list, and its replica from the disk. */
  remove(file: ReplicatedFile): Promise<void>
}

export class Tombstones {
  readonly #ports: TombstonesPorts
  readonly #tombstones = new Map<string, Tombstone>()
  /** The keys of other authors' tombstones, oldest first. Their number is limited. */
  readonly #foreign = new Set<string>()
  readonly #deliveries = new KeyedTaskQueue<PeerKey>(1)

  constructor(ports: TombstonesPorts) {
    this.#ports = ports
  }

  async load(): Promise<void> {
    for (const tombstone of await this.#ports.store.load()) this.#addTombstone(tombstone)
  }

  async whenIdle(): Promise<void> {
    await this.#deliveries.whenIdle()
  }

  get(key: ReplicaOrderKey): Tombstone | undefined {
    return this.#tombstones.get(replicaOrderKeyOf(key))
  }

  all(): Tombstone[] {
    return [...this.#tombstones.values()]
  }

  isRevoked(order: ReplicaOrder): boolean {
    return (order.issuedAt ?? 0) <= (this.get(order)?.issuedAt ?? -1)
  }

  /**
   * Revokes one of this node's replica orders. @returns the holders that have not confirmed the revocation
   */
  async revoke({ order, holders }: ReplicatedFile): Promise<PeerKey[]> {
    const { signers, clock } = this.#ports
    const { cid, author, issuedAt = 0 } = order
    const revocation = { cid, author, issuedAt: Math.max(issuedAt, Math.floor(clock.now())) }
    await this.#applyRevocation(revocation, await signers.revocation.sign(revocation))
    await Promise.all(holders.map(({ peer }) => this.#deliverTo(peer)))
    return this.get(order)?.pending ?? []
  }

  /** Applies a revocation that any peer sent, if it concerns this node. */
  async receive(envelope: Uint8Array): Promise<void> {
    const { signers, files, self, isExcluded } = this.#ports
    const revocation = await signers.revocation.verify(envelope)
    if (revocation === undefined) return
    if (revocation.author === self || (files.get(revocation) !== undefined && !isExcluded(revocation.author)))
      await this.#applyRevocation(revocation, envelope)
  }

  /** Sends a file's revocation, if there is one, to a peer that turns out to hold a replica. */
  async sendRevocation(key: ReplicaOrderKey, peer: PeerKey): Promise<void> {
    const tombstone = this.get(key)
    if (tombstone === undefined || tombstone.pending.includes(peer)) return
    tombstone.pending.push(peer)
    await this.#ports.store.update([tombstone], [])
    await this.#deliverTo(peer)
  }

  /** Removes a file's tombstone if the file has been `put` again since its revocation. */
  async removeSuperseded(order: ReplicaOrder): Promise<void> {
    const key = replicaOrderKeyOf(order)
    if (this.isRevoked(order) || !this.#tombstones.delete(key)) return
    this.#foreign.delete(key)
    await this.#ports.store.update([], [key])
  }

  /** Retries pending deliveries in the background. */
  deliver(peers: Iterable<PeerKey> = this.#pendingPeers()): void {
    for (const peer of peers)
      if (!this.#deliveries.isBusy(peer)) this.#deliverTo(peer).catch(this.#ports.onError)
  }

  /**
   * Returns the holders with pending revocations. After `keepMs` a replica has expired, so its holder is no
   * longer dialled.
   */
  #pendingPeers(): Set<PeerKey> {
    const { clock, options } = this.#ports
    return new Set(
      this.all().flatMap(({ issuedAt, pending }) => (clock.now() - issuedAt < options.keepMs ? pending : []))
    )
  }

  async #applyRevocation(revocation: ReplicaOrderRevocation, envelope: Uint8Array): Promise<void> {
    const { files, store, remove } = this.#ports
    const file = files.get(revocation)
    const known = this.get(revocation)
    if (revocation.issuedAt < Math.max(file?.order.issuedAt ?? 0, known?.issuedAt ?? 0)) return
    const pending = new Set([...(known?.pending ?? []), ...(file?.holders ?? []).map(({ peer }) => peer)])
    const tombstone = { ...revocation, envelope, pending: [...pending] }
    await store.update([tombstone], this.#addTombstone(tombstone))
    if (file !== undefined && files.isActive(file) && this.isRevoked(file.order)) await remove(file)
  }

  /** Adds a tombstone to memory. @returns the keys that were evicted */
  #addTombstone(tombstone: Tombstone): string[] {
    this.#tombstones.set(replicaOrderKeyOf(tombstone), tombstone)
    if (tombstone.author !== this.#ports.self) this.#foreign.add(replicaOrderKeyOf(tombstone))
    const [oldest] = this.#foreign
    if (oldest === undefined || this.#foreign.size <= MAX_REPLICAS_HELD) return []
    this.#foreign.delete(oldest)
    this.#tombstones.delete(oldest)
    return [oldest]
  }

  async #deliverTo(peer: PeerKey): Promise<void> {
    const { client, store } = this.#ports
    await this.#deliveries.run(peer, async () => {
      for (;;) {
        const batch = this.#tombstones
          .values()
          .filter(({ pending }) => pending.includes(peer))
          .take(MAX_REPLICA_REQUEST_ITEMS)
          .toArray()
        const items = batch.map(({ cid, author, envelope }) => ({ cid, author, revocation: envelope }))
        if (items.length === 0 || (await client.request(peer, { type: 'drop', items }))?.type !== 'kept')
          return
        for (const tombstone of batch) tombstone.pending = tombstone.pending.filter(each => each !== peer)
        await store.update(
          batch.filter(tombstone => this.get(tombstone) === tombstone),
          []
        )
      }
    })
  }
}
