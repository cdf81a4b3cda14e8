/**
 * Signed revocations of dropped files. The author and each holder keep them and forward them to the holders that they know, so a
 * holder that was offline can neither keep a dropped file nor bring it back.
 */
import type { PeerKey } from '../../base/ports.ts'
import { keyOf, MAX_REPLICAS_HELD, type ReplicatedFile } from '../../replicas/index.ts'
import { MAX_KEEP_ITEMS } from '../../wire/limits.ts'
import type { OrderKey, ReplicaOrder, Revocation } from '../../wire/replica-order.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import type { ListStore } from './ports.ts'
import type { ReplicaContext } from './replica-context.ts'

export interface Tombstone extends Revocation {
  envelope: Uint8Array
  /** Holders that have not acknowledged it. */
  pending: PeerKey[]
}

export interface TombstonesPorts extends ReplicaContext {
  store: ListStore<Tombstone>
  /** Deletes a revoked file from the list, and its copy from the disk. */
  end(file: ReplicatedFile): Promise<void>
}

export class Tombstones {
  readonly #ports: TombstonesPorts
  readonly #stones = new Map<string, Tombstone>()
  /** Keys of those by other authors, oldest first. Their number is limited. */
  readonly #foreign = new Set<string>()
  readonly #deliveries = new TaskLanes<PeerKey>(1)

  constructor(ports: TombstonesPorts) {
    this.#ports = ports
  }

  async load(): Promise<void> {
    for (const stone of await this.#ports.store.load()) this.#remember(stone)
  }

  async idle(): Promise<void> {
    await this.#deliveries.idle()
  }

  get(key: OrderKey): Tombstone | undefined {
    return this.#stones.get(keyOf(key))
  }

  all(): Tombstone[] {
    return [...this.#stones.values()]
  }

  isRevoked(order: ReplicaOrder): boolean {
    return (order.issuedAt ?? 0) <= (this.get(order)?.issuedAt ?? -1)
  }

  /** Drops a file of this node. @returns the holders that could not be reached */
  async revoke({ order, holders }: ReplicatedFile): Promise<PeerKey[]> {
    const { signers, clock } = this.#ports
    const { cid, author, issuedAt = 0 } = order
    const revocation = { cid, author, issuedAt: Math.max(issuedAt, Math.floor(clock.now())) }
    await this.#apply(revocation, await signers.revocation.sign(revocation))
    await Promise.all(holders.map(({ peer }) => this.#deliverTo(peer)))
    return this.get(order)?.pending ?? []
  }

  /** Applies a revocation that any peer sent, if it concerns this node. */
  async receive(envelope: Uint8Array): Promise<void> {
    const { signers, files, self, isExcluded } = this.#ports
    const revocation = await signers.revocation.open(envelope)
    if (revocation === undefined) return
    if (revocation.author === self || (files.get(revocation) !== undefined && !isExcluded(revocation.author)))
      await this.#apply(revocation, envelope)
  }

  /** A peer turns out to have a copy of a file that may be revoked. */
  async recall(key: OrderKey, peer: PeerKey): Promise<void> {
    const stone = this.get(key)
    if (stone === undefined || stone.pending.includes(peer)) return
    stone.pending.push(peer)
    await this.#ports.store.update([stone], [])
    await this.#deliverTo(peer)
  }

  /** The file was put again. */
  async lift(order: ReplicaOrder): Promise<void> {
    const key = keyOf(order)
    if (this.isRevoked(order) || !this.#stones.delete(key)) return
    this.#foreign.delete(key)
    await this.#ports.store.update([], [key])
  }

  /** Retries pending deliveries in the background. */
  deliver(peers: Iterable<PeerKey> = this.#awaited()): void {
    for (const peer of peers)
      if (!this.#deliveries.isBusy(peer)) this.#deliverTo(peer).catch(this.#ports.onError)
  }

  /** After `keepMs` a copy has expired, so its holder is not dialled any more. */
  #awaited(): Set<PeerKey> {
    const { clock, options } = this.#ports
    return new Set(
      this.all().flatMap(({ issuedAt, pending }) => (clock.now() - issuedAt < options.keepMs ? pending : []))
    )
  }

  async #apply(revocation: Revocation, envelope: Uint8Array): Promise<void> {
    const { files, store, end } = this.#ports
    const file = files.get(revocation)
    const known = this.get(revocation)
    if (revocation.issuedAt < Math.max(file?.order.issuedAt ?? 0, known?.issuedAt ?? 0)) return
    const pending = new Set([...(known?.pending ?? []), ...(file?.holders ?? []).map(({ peer }) => peer)])
    const stone = { ...revocation, envelope, pending: [...pending] }
    await store.update([stone], this.#remember(stone))
    if (file !== undefined && files.isActive(file) && this.isRevoked(file.order)) await end(file)
  }

  /** @returns the keys that were evicted */
  #remember(stone: Tombstone): string[] {
    this.#stones.set(keyOf(stone), stone)
    if (stone.author !== this.#ports.self) this.#foreign.add(keyOf(stone))
    const [oldest] = this.#foreign
    if (oldest === undefined || this.#foreign.size <= MAX_REPLICAS_HELD) return []
    this.#foreign.delete(oldest)
    this.#stones.delete(oldest)
    return [oldest]
  }

  async #deliverTo(peer: PeerKey): Promise<void> {
    const { client, store } = this.#ports
    await this.#deliveries.run(peer, async () => {
      for (;;) {
        const stones = this.#stones
          .values()
          .filter(({ pending }) => pending.includes(peer))
          .take(MAX_KEEP_ITEMS)
          .toArray()
        const items = stones.map(({ cid, author, envelope }) => ({ cid, author, revocation: envelope }))
        if (items.length === 0 || (await client.request(peer, { type: 'drop', items }))?.type !== 'kept')
          return
        for (const stone of stones) stone.pending = stone.pending.filter(each => each !== peer)
        await store.update(
          stones.filter(stone => this.get(stone) === stone),
          []
        )
      }
    })
  }
}
