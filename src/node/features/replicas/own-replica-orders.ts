/**
 * Issues this node's replica orders: signed requests that other nodes store a file.
 */
import type { Random } from '../../../base/ports.ts'
import { type ReplicatedFile, withPutOrigin } from '../../../replicas/index.ts'
import { MAX_REPLICAS, SALT_BYTES } from '../../../wire/limits.ts'
import type { ReplicaOrder } from '../../../wire/replica-order.ts'
import { badInputError } from '../../api/errors.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import type { ReplicaContext } from './replica-context.ts'
import type { Tombstones } from './tombstones.ts'

export interface ReplicaOrderRequest extends Pick<ReplicaOrder, 'cid' | 'name' | 'size' | 'copies'> {
  /** Real path of the file or folder to replicate. */
  path: string
}

export interface OwnReplicaOrdersPorts extends ReplicaContext {
  tombstones: Tombstones
  random: Random
  /** Returns a hash of a path, keyed with this node's private key. */
  pathIdOf(path: string): string
}

export class OwnReplicaOrders {
  readonly #ports: OwnReplicaOrdersPorts
  readonly #issuing = new KeyedTaskQueue(1)

  constructor(ports: OwnReplicaOrdersPorts) {
    this.#ports = ports
  }

  get(cid: string): ReplicatedFile | undefined {
    return this.#ports.files.get({ cid, author: this.#ports.self })
  }

  /**
   * Whether a replicated file is the content most recently `put` from `path`, according to its replica order.
   * A replica order can record only a limited number of paths.
   */
  isLatest({ order }: ReplicatedFile, path: string): boolean {
    const { files, pathIdOf } = this.#ports
    const id = pathIdOf(path)
    return order.origins?.find(({ pathId }) => pathId === id)?.putAt === files.lastPutAt(order.author, id)
  }

  /**
   * Issues a replica order, replacing any earlier order for this cid. Resolves once the order is durable.
   * @throws NodeError `disk`
   */
  async issue(request: ReplicaOrderRequest): Promise<ReplicatedFile> {
    const { files, signers, tombstones, clock } = this.#ports
    const file = await this.#issuing.run(request.cid, async () => {
      const order = this.#buildReplicaOrder(request)
      const file = files.setReplicaOrder({ order, envelope: await signers.order.sign(order) }, clock.now())
      for (const holder of file.holders) holder.needsOrder = true
      return Object.assign(file, { path: request.path })
    })
    await Promise.all([tombstones.removeSuperseded(file.order), files.save()])
    return file
  }

  /**
   * Withdraws a replica order for which no replica was completed. It leaves no tombstone, so replicas of
   * earlier orders remain.
   */
  async cancel(file: ReplicatedFile): Promise<void> {
    const { files, client } = this.#ports
    const { order, holders } = file
    files.delete(file)
    await files.save()
    const items = [{ cid: order.cid, author: order.author }]
    await Promise.all(holders.map(({ peer }) => client.request(peer, { type: 'drop', items })))
  }

  #buildReplicaOrder({ cid, name, size, copies, path }: ReplicaOrderRequest): ReplicaOrder {
    const { self: author, files, tombstones, clock, random, pathIdOf } = this.#ports
    const known = this.get(cid)?.order
    const pathId = pathIdOf(path)
    // The new replica order must be later than everything it supersedes, even if the clock was set back.
    const superseded = Math.max(
      known?.issuedAt ?? 0,
      tombstones.get({ cid, author })?.issuedAt ?? 0,
      files.lastPutAt(author, pathId)
    )
    const issuedAt = Math.max(Math.floor(clock.now()), superseded + 1)
    // A replica order without `origins` keeps its name when the same content is put under another name.
    const earlier =
      known?.origins ??
      (known && known.name !== name ? [{ pathId: pathIdOf(cid), name: known.name, putAt: issuedAt }] : [])
    const origins = withPutOrigin(earlier, { pathId, name, putAt: issuedAt }) ?? earlier
    const salt = known?.salt ?? random.bytes(SALT_BYTES)
    return { author, cid, name: known?.name ?? name, size, copies, salt, issuedAt, origins }
  }
}

/** @throws NodeError `bad-input` */
export function checkReplicaCount(copies: number): void {
  if (!Number.isInteger(copies) || copies < 1 || copies > MAX_REPLICAS)
    throw badInputError(
      'replicas',
      `replicas: must be from 1 to ${MAX_REPLICAS}, got ${copies}; for example: 3`
    )
}
