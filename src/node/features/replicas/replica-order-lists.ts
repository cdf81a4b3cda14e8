/**
 * Both sides of the `list` request, with which an author fetches its own signed replica orders and
 * revocations from holders. This rebuilds a lost replica list from the node's key alone, and discovers
 * holders that were added while the author was offline.
 */
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { addHolder, MAX_REPLICAS_HELD } from '../../../replicas/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import { MAX_CONTROL_FRAME_BYTES, MAX_REPLICA_REQUEST_ITEMS, MAX_REPLICAS } from '../../../wire/limits.ts'
import type { ReplicaOrderEnvelope } from '../../../wire/replica-message.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import type { ReplicaContext } from './replica-context.ts'
import { authorOf } from './replica-name.ts'
import type { Tombstones } from './tombstones.ts'

/**
 * The maximum encoded size of one item in a `list` response, excluding the signed replica order or revocation
 * in it.
 */
const ITEM_BYTES = 64
/** A holder has at most this many replicas and tombstones. */
const MAX_LISTED = 2 * MAX_REPLICAS_HELD
/** The maximum number of replica holders per file. Further peers that claim to hold the file are ignored. */
const MAX_HOLDERS = 2 * MAX_REPLICAS

/**
 * A catalog entry that claims to be a replica of a file that this node has `put`. Any peer can forge such an
 * entry, unlike a signed replica order.
 */
export interface AnnouncedReplica {
  provider: PeerKey
  entry: Entry
}

export class ReplicaOrderLists {
  readonly #ports: ReplicaContext & { tombstones: Tombstones }
  readonly #reads = new KeyedTaskQueue<PeerKey>(1)
  /** The announced replicas, by cid. */
  readonly #announced = new Map<string, AnnouncedReplica>()

  constructor(ports: ReplicaContext & { tombstones: Tombstones }) {
    this.#ports = ports
  }

  async whenIdle(): Promise<void> {
    await this.#reads.whenIdle()
  }

  /** Returns one page of the replica orders and revocations by `author` that this node holds. */
  page(author: PeerKey, after = ''): ReplicaOrderEnvelope[] {
    const { files, tombstones } = this.#ports
    const orders = files
      .heldReplicas()
      .filter(({ order, copy }) => order.author === author && (copy.hasAll || copy.isRepair === true))
      .map(({ order, envelope }) => ({ cid: order.cid, envelope, revoked: false }))
    const revocations = tombstones
      .all()
      .filter(tombstone => tombstone.author === author)
      .map(({ cid, envelope }) => ({ cid, envelope, revoked: true }))
    const items = [...orders, ...revocations]
      .filter(({ cid }) => cid > after)
      .sort((a, b) => (a.cid < b.cid ? -1 : 1))
    let bytes = 0
    return items.slice(0, MAX_REPLICA_REQUEST_ITEMS).filter(({ envelope }) => {
      bytes += ITEM_BYTES + envelope.length
      return bytes <= MAX_CONTROL_FRAME_BYTES
    })
  }

  /**
   * Records announced replicas of the files that this node has `put`.
   * @returns whether `provider` announces a replica that it was not known to store
   */
  recordAnnouncedReplicas(provider: PeerKey, entries: readonly Entry[]): boolean {
    const { files, self } = this.#ports
    const unknown = entries.filter(
      ({ cid, path }) =>
        provider !== self &&
        authorOf({ path }) === self &&
        path.split('/').length === 2 &&
        files.get({ cid, author: self })?.holders.some(({ peer }) => peer === provider) !== true
    )
    for (const entry of unknown)
      setMostRecent(this.#announced, entry.cid, { provider, entry }, MAX_REPLICAS_HELD)
    return unknown.length > 0
  }

  /** Returns the announced replicas for which this node has neither a replica order nor a revocation. */
  replicasWithoutOrder(): AnnouncedReplica[] {
    const { files, tombstones, self: author } = this.#ports
    return [...this.#announced].flatMap(([cid, replica]) =>
      (files.get({ cid, author }) ?? tombstones.get({ cid, author })) ? [] : replica
    )
  }

  /**
   * Reads the replica order lists of all connected or announced holders.
   * @returns the peers whose list did not arrive
   */
  async readAll(): Promise<PeerKey[]> {
    const connected = (await this.#ports.links.holderCandidates()).map(({ peer }) => peer)
    const peers = [...new Set([...connected, ...this.replicasWithoutOrder().map(({ provider }) => provider)])]
    const arrived = await Promise.all(peers.map(peer => this.read(peer)))
    return peers.filter((_, i) => !arrived[i])
  }

  /**
   * Merges a peer's list of replica orders and revocations into this node's list.
   * @returns whether the complete list was received
   */
  async read(peer: PeerKey): Promise<boolean> {
    return await this.#reads.run(peer, () => this.#read(peer))
  }

  readInBackground(peer: PeerKey): void {
    if (!this.#reads.isBusy(peer)) this.read(peer).catch(this.#ports.onError)
  }

  async #read(peer: PeerKey): Promise<boolean> {
    for (let after = '', count = 0; count <= MAX_LISTED;) {
      const response = await this.#ports.client.request(peer, {
        type: 'list',
        ...(after !== '' && { after })
      })
      if (response?.type !== 'listed') return false
      if (response.items.length === 0) return true
      for (const item of response.items) {
        const isValid =
          item.cid > after &&
          (await (item.revoked ? this.#mergeRevocation(item) : this.#mergeOrder(peer, item)))
        if (!isValid) return false
        after = item.cid
        count++
      }
    }
    return false
  }

  async #mergeRevocation({ cid, envelope }: ReplicaOrderEnvelope): Promise<boolean> {
    const { tombstones, files, self } = this.#ports
    const key = { cid, author: self }
    if (!hasEnvelope(tombstones.get(key), envelope)) await tombstones.receive(envelope)
    return (tombstones.get(key) ?? files.get(key)) !== undefined
  }

  async #mergeOrder(peer: PeerKey, { cid, envelope }: ReplicaOrderEnvelope): Promise<boolean> {
    const { tombstones, files, signers, self, clock } = this.#ports
    const known = files.get({ cid, author: self })
    const order = hasEnvelope(known, envelope) ? known?.order : await signers.order.verify(envelope)
    if (order?.author !== self || order.cid !== cid) return false
    if (tombstones.isRevoked(order)) {
      await tombstones.sendRevocation(order, peer)
      return true
    }
    let file = files.get(order)
    if (file === undefined || (order.issuedAt ?? 0) > (file.order.issuedAt ?? 0))
      file = files.setReplicaOrder({ order, envelope }, clock.now())
    const count = file.holders.length
    if (count < MAX_HOLDERS)
      addHolder(file, peer, clock.now()).needsOrder = (order.issuedAt ?? 0) < (file.order.issuedAt ?? 0)
    if (file.holders.length > count) files.markChanged(file)
    await tombstones.removeSuperseded(order)
    return true
  }
}

function hasEnvelope(known: { envelope: Uint8Array } | undefined, envelope: Uint8Array): boolean {
  return known !== undefined && Buffer.compare(known.envelope, envelope) === 0
}
