/**
 * What this node keeps for others: offers are judged, files fetched, and let go when their time is over.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import {
  endOf,
  isSurplus,
  judgeOffer,
  type KeptFile,
  type Pledge,
  type ReplicaOptions,
  sizeOf
} from '../../replicas/index.ts'
import {
  decodeOrder,
  type HolderContact,
  type KeepItem,
  type KeptItem,
  type Order,
  type OrderKey,
  type ReplicaMessage
} from '../../wire/replica-message.ts'
import type { KeptFiles } from './kept-files.ts'
import type { CopyFiles, OrderSeal, Proofs, ReplicaLinks } from './ports.ts'

/** Files that are fetched for others and dropped are remembered; the oldest goes. */
const MAX_DROPPED = 10_000

export interface CopiesPorts {
  self: PeerKey
  files: KeptFiles
  disk: CopyFiles
  seal: OrderSeal
  links: ReplicaLinks
  proofs: Proofs
  pledge: Pledge
  /** Authors that the owner named, whoever offers their files. */
  named: ReadonlySet<PeerKey>
  options: ReplicaOptions
  clock: Clock
  onError(error: unknown): void
}

export class Copies {
  readonly #ports: CopiesPorts
  readonly #fetches = new Map<KeptFile, AbortController>()
  readonly #running = new Set<Promise<void>>()
  #stopping = new AbortController()
  /** Something came for one of them since the last tick. */
  #hasMoved = false

  constructor(ports: CopiesPorts) {
    this.#ports = ports
  }

  get used(): number {
    return sizeOf(this.#ports.files.copies().map(({ order }) => order))
  }

  /** What an earlier run has not finished goes on. */
  start(): void {
    this.#stopping = new AbortController()
    for (const file of this.#ports.files.copies()) if (!file.copy.hasAll) this.#fetch(file)
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node stops'))
    await Promise.all(this.#running)
  }

  async onOffer(
    from: PeerKey,
    envelope: Uint8Array,
    holders: readonly HolderContact[]
  ): Promise<ReplicaMessage> {
    const { files, disk, links, self, pledge, named, options, clock } = this.#ports
    const order = await this.#open(envelope)
    if (order === undefined || order.author === self) return { type: 'refused', reason: 'unwilling' }
    await this.#learn(from, holders)
    const freeBytes = await disk.freeBytes()
    // No waiting from here until it is counted, or many offers at once would each find the same room.
    const known = files.get(order)
    const accepted: ReplicaMessage = {
      type: 'accepted',
      leaseS: Math.max(1, Math.floor(options.leaseMs / 1000))
    }
    if (known?.copy !== undefined) return accepted
    if (known !== undefined) return { type: 'refused', reason: 'dropped' }
    const { isNear, group } = links.standing(from)
    const isKnown = isNear || named.has(order.author)
    const offer = { author: order.author, size: order.size, group: isKnown ? undefined : group, isKnown }
    const claims = files
      .copies()
      .map(({ order: { author, size }, copy }) => ({ author, size, group: copy.group }))
    const promisedBytes = files
      .copies()
      .reduce((sum, { order, copy }) => sum + (copy.hasAll ? 0 : order.size - copy.bytes), 0)
    const verdict = judgeOffer(offer, claims, pledge, freeBytes - promisedBytes)
    if (verdict !== 'accept') {
      // The next offer may find room.
      if (verdict === 'full' && isKnown) this.#track(this.#letGo(order.size))
      return { type: 'refused', reason: verdict }
    }
    const now = clock.now()
    const others = holders.filter(({ peer }) => peer !== self && peer !== order.author)
    const file: KeptFile = {
      order,
      envelope,
      copy: {
        hasAll: false,
        since: now,
        leaseUntil: now + options.leaseMs,
        bytes: 0,
        stillMs: 0,
        group: offer.group
      },
      holders: others.map(({ peer }) => holderSeen(peer, now)),
      authorAwayMs: 0,
      authorHeardAt: now
    }
    files.set(file)
    try {
      await files.save()
    } catch {
      // What would be forgotten after a crash cannot be promised.
      files.delete(order)
      return { type: 'refused', reason: 'full' }
    }
    this.#fetch(file, [holders.at(-1)?.peer ?? from])
    return accepted
  }

  /** Somebody who cares for a file asks for it. */
  async onKeep(from: PeerKey, item: KeepItem): Promise<KeptItem> {
    const { files, disk, self, options, clock } = this.#ports
    const file = files.get(item)
    const copy = file?.copy
    if (file === undefined || copy === undefined) return { state: 'gone', bytes: 0 }
    const isAuthor = from === file.order.author
    if (isAuthor || file.holders.some(({ peer }) => peer === from)) {
      const now = clock.now()
      if (isAuthor) Object.assign(file, { authorAwayMs: 0, authorHeardAt: now })
      if (item.renew && copy.leaseUntil - now < options.leaseMs / 2) copy.leaseUntil = now + options.leaseMs
      await this.#learn(from, item.holders)
      for (const { peer } of item.holders) {
        const isNew =
          peer !== self && peer !== file.order.author && !file.holders.some(each => each.peer === peer)
        if (isNew && file.holders.length < 2 * file.order.copies) file.holders.push(holderSeen(peer, now))
      }
      files.saveSoon()
    }
    if (!copy.hasAll) return { state: 'coming', bytes: copy.bytes }
    if (await disk.has(file.order)) return { state: 'here', bytes: file.order.size }
    // Somebody has deleted or changed it on the disk.
    Object.assign(copy, { hasAll: false, bytes: 0, stillMs: 0 })
    this.#fetch(file)
    return { state: 'coming', bytes: 0 }
  }

  /** The author wants no copies any more. */
  async onDrop(from: PeerKey, items: readonly OrderKey[]): Promise<void> {
    for (const item of items) {
      const file = this.#ports.files.get(item)
      if (from === item.author && file?.copy !== undefined) await this.end(file)
    }
  }

  /** Time has passed in which this node ran, ms. */
  async tick(elapsedMs: number): Promise<void> {
    const { files, options, clock } = this.#ports
    const isMoving = this.#hasMoved
    this.#hasMoved = false
    for (const file of files.copies()) {
      file.authorAwayMs += elapsedMs
      // Of many that are promised some wait for their turn.
      const isWaiting = isMoving && file.copy.bytes === 0
      if (!file.copy.hasAll && !isWaiting) file.copy.stillMs += elapsedMs
      if (endOf(file, clock.now(), options) !== undefined) await this.end(file)
    }
  }

  /** @param isDropped - by the owner of this node: it is not taken again */
  async end(file: KeptFile, isDropped = false): Promise<void> {
    const { files, disk } = this.#ports
    this.#fetches.get(file)?.abort(new Error('the copy has ended'))
    file.copy = undefined
    file.holders = []
    if (isDropped) this.#forgetOldestDropped()
    else files.delete(file.order)
    await files.save()
    await disk.remove(file.order)
  }

  #forgetOldestDropped(): void {
    const { files, self } = this.#ports
    const dropped = files.all().filter(({ order, copy }) => copy === undefined && order.author !== self)
    for (const { order } of dropped.slice(0, Math.max(0, dropped.length - MAX_DROPPED))) files.delete(order)
  }

  async #open(envelope: Uint8Array): Promise<Order | undefined> {
    const opened = await this.#ports.seal.open(envelope)
    try {
      const order = opened && decodeOrder(opened.payload)
      return order?.author === opened?.signer ? order : undefined
    } catch {
      // A codec throws nothing but WireError, and which field was wrong helps nobody here.
      return undefined
    }
  }

  async #learn(from: PeerKey, contacts: readonly HolderContact[]): Promise<void> {
    for (const contact of contacts)
      if (contact.peer !== this.#ports.self && contact.addresses.length > 0)
        await this.#ports.links.learn(contact, from)
  }

  #fetch(file: KeptFile, sources: readonly PeerKey[] = []): void {
    const { copy, order } = file
    if (copy === undefined) return
    const { disk, files, onError } = this.#ports
    const ended = new AbortController()
    this.#fetches.set(file, ended)
    const signal = AbortSignal.any([ended.signal, this.#stopping.signal])
    const onBytes = (bytes: number): void => {
      if (bytes <= copy.bytes) return
      Object.assign(copy, { bytes, stillMs: 0 })
      this.#hasMoved = true
    }
    const fetching = disk
      .fetch(order, { envelope: file.envelope, sources, onBytes, signal })
      .then(async () => {
        if (signal.aborted) return
        copy.hasAll = true
        await files.save()
      })
      .catch(async error => {
        if (signal.aborted) return
        onError(error)
        await this.end(file)
      })
      .finally(() => this.#fetches.delete(file))
    this.#track(fetching)
  }

  /** Makes room by copies that are surely too many. */
  async #letGo(bytes: number): Promise<void> {
    const { files, proofs, clock } = this.#ports
    let freed = 0
    for (const file of files.copies()) {
      if (freed >= bytes || this.#stopping.signal.aborted) return
      if (!isSurplus(file, clock.now())) continue
      const { order, holders } = file
      const answers = await Promise.all(
        holders.map(({ peer }) => proofs.ask(peer, order.cid, this.#stopping.signal))
      )
      if (answers.filter(answer => answer === 'shown').length < order.copies) continue
      freed += order.size
      await this.end(file)
    }
  }

  #track(work: Promise<void>): void {
    const tracked = work.catch(this.#ports.onError).finally(() => this.#running.delete(tracked))
    this.#running.add(tracked)
  }
}

/** Somebody says that it holds the file, too: it will be asked. */
function holderSeen(peer: PeerKey, now: number): KeptFile['holders'][number] {
  return { peer, since: now, checkedAt: null, awayMs: 0, hasAll: false, bytes: 0 }
}
