/**
 * Files that outlive their node: what this node has others keep, and what it keeps for them.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { PeerBuckets } from '../../base/peer-buckets.ts'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import {
  copiesElsewhere,
  type KeptFile,
  type Pledge,
  REPLICA_DEFAULTS,
  type ReplicaOptions
} from '../../replicas/index.ts'
import type { BlockSource } from '../../swarm/index.ts'
import { MAX_COPIES, SALT_BYTES } from '../../wire/limits.ts'
import { encodeOrder, type Order, type ReplicaMessage } from '../../wire/replica-message.ts'
import type { Replica, Replicas as ReplicaList } from '../api/api.ts'
import { badInput, NodeError, nodeStops } from '../api/errors.ts'
import { Caretaker } from './caretaker.ts'
import { Copies } from './copies.ts'
import { KeptFiles } from './kept-files.ts'
import type { CopyFiles, KeptFileStore, OrderSeal, Proofs, ReplicaLinks, ReplicaServer } from './ports.ts'

/** How often it is looked for what is due, ms. */
const TICK_MS = 1_000
/** Pause between two looks at how copies come along, ms. */
const LOOK_MS = 250
/** Requests of one peer. A folder of files is offered one by one. */
const REQUEST_RATE = { perSecond: 20, burst: 500 }
const MAX_LIMITED_PEERS = 1_024

export interface ReplicasPorts {
  self: PeerKey
  links: ReplicaLinks
  seal: OrderSeal
  store: KeptFileStore
  /** Undefined: there is nothing, and nothing will be. */
  disk: CopyFiles | undefined
  proofs: Proofs
  /** What this node has itself: shares, and copies. */
  own: BlockSource
  /** Undefined: it keeps nothing for others. */
  pledge: (Pledge & { peers: readonly PeerKey[] }) | undefined
  options?: Partial<ReplicaOptions> | undefined
  nicknameOf(peer: PeerKey): string | undefined
  clock: Clock
  random: Random
  /** Time in which this machine was awake, ms. That of this process without it. */
  uptime?: () => number
  onError(error: unknown): void
}

const NO_DISK: CopyFiles = {
  start: async () => [],
  verify: async () => false,
  stop: async () => undefined,
  fetch: async () => Promise.reject(new Error('this node keeps nothing for others')),
  has: async () => false,
  remove: async () => undefined,
  freeBytes: async () => 0
}

export class Replicas implements ReplicaServer {
  readonly #ports: ReplicasPorts
  readonly #options: ReplicaOptions
  readonly #files: KeptFiles
  readonly #copies: Copies
  readonly #caretaker: Caretaker
  readonly #rates = new PeerBuckets(REQUEST_RATE, MAX_LIMITED_PEERS)
  readonly #uptime: () => number
  readonly #stopping = new AbortController()
  #running: Promise<void> = Promise.resolve()
  #isReady = false
  /** Names. */
  #lost: string[] = []

  constructor(ports: ReplicasPorts) {
    const { self, links, seal, disk = NO_DISK, proofs, pledge, clock, random, onError } = ports
    this.#ports = ports
    this.#options = { ...REPLICA_DEFAULTS, ...ports.options }
    this.#uptime = ports.uptime ?? (() => performance.now())
    this.#files = new KeptFiles(ports.store, onError)
    const common = { self, files: this.#files, links, proofs, options: this.#options, clock, onError }
    this.#copies = new Copies({
      ...common,
      disk,
      seal,
      pledge: pledge ?? { size: 0, forAll: false },
      named: new Set(pledge?.peers)
    })
    this.#caretaker = new Caretaker({ ...common, random, uptime: this.#uptime })
  }

  /** Before peers hear which protocols this node speaks. */
  async serve(): Promise<void> {
    await this.#files.load()
    // Also without a pledge, while it holds something from a time with one.
    if (this.#ports.pledge !== undefined || this.#files.copies().length > 0)
      await this.#ports.links.serve(this)
  }

  start(signal: AbortSignal): void {
    signal.addEventListener('abort', () => this.#stopping.abort(nodeStops()), { once: true })
    this.#running = this.#run(this.#stopping.signal).catch(error => {
      if (!this.#stopping.signal.aborted) this.#ports.onError(error)
    })
  }

  async stop(): Promise<void> {
    this.#stopping.abort(nodeStops())
    await this.#ports.links.serve(undefined)
    await this.#running
    await this.#copies.stop()
    await this.#ports.disk?.stop()
    await this.#files.close()
  }

  async answer(from: PeerKey, request: ReplicaMessage): Promise<ReplicaMessage | undefined> {
    // What an earlier run has kept is not served yet: silence is better than a no.
    if (!this.#isReady) throw new Error('not ready yet')
    const now = this.#ports.clock.now()
    if (!this.#rates.of(from, now).take(1, now)) return { type: 'refused', reason: 'busy' }
    switch (request.type) {
      case 'offer':
        return await this.#copies.onOffer(from, request.order, request.holders)
      case 'keep': {
        const items = []
        for (const item of request.items) items.push(await this.#copies.onKeep(from, item))
        return { type: 'kept', items }
      }
      case 'drop':
        await this.#copies.onDrop(from, request.items)
        return { type: 'kept', items: request.items.map(() => ({ state: 'gone', bytes: 0 })) }
      default:
        return undefined
    }
  }

  /** What nobody has any more, for people. */
  warnings(): string[] {
    return this.#lost.map(
      name => `${name} is lost: this node no longer has it, and none of its holders answers`
    )
  }

  async list(cid?: string): Promise<ReplicaList> {
    const { pledge, self } = this.#ports
    const files = this.#files
      .all()
      .filter(({ order, copy }) => copy !== undefined || order.author === self)
      .filter(({ order }) => cid === undefined || order.cid === cid)
    const replicas: Replica[] = []
    for (const file of files) replicas.push(await this.#view(file))
    const room = pledge && { size: pledge.size, used: this.#copies.used, forAll: pledge.forAll }
    return { replicas, pledge: room ?? null }
  }

  /** Orders copies of something that this node shares. Again: with another number of copies. */
  async order({
    cid,
    name,
    size,
    copies
  }: Pick<Order, 'cid' | 'name' | 'size' | 'copies'>): Promise<KeptFile> {
    if (copies < 1 || copies > MAX_COPIES)
      throw badInput('replicas', `replicas: must be from 1 to ${MAX_COPIES}, got ${copies}; for example: 3`)
    const { self, random, seal, clock } = this.#ports
    const known = this.ordered(cid)
    if (known?.order.copies === copies) return known
    const order = {
      author: self,
      cid,
      name,
      size,
      copies,
      salt: known?.order.salt ?? random.bytes(SALT_BYTES)
    }
    const envelope = await seal.seal(encodeOrder(order))
    const file = known ?? { order, envelope, holders: [], authorAwayMs: 0, authorHeardAt: clock.now() }
    Object.assign(file, { order, envelope })
    this.#files.set(file)
    await this.#files.save()
    return file
  }

  ordered(cid: string): KeptFile | undefined {
    return this.#files.get({ cid, author: this.#ports.self })
  }

  /** Finds holders for what is missing of a file. */
  async place(file: KeptFile, signal: AbortSignal): Promise<void> {
    await this.#caretaker.place(file, signal)
  }

  /** How the copies of a file come along, until all are there or nobody is left to ask. */
  async *follow(file: KeptFile, { signal }: { signal: AbortSignal }): AsyncGenerator<Replica> {
    const ended = AbortSignal.any([signal, this.#stopping.signal])
    for (;;) {
      await this.#caretaker.place(file, ended)
      const view = await this.#view(file)
      yield view
      if (view.copies === 0 && (await this.#ports.own.find(view.cid, view.author)) === undefined) {
        const message = `${view.name} has changed or was deleted before it was copied: put it again`
        await this.drop(file.order.cid)
        throw new NodeError({ code: 'conflict', message })
      }
      const isMoving = view.holders.some(({ state }) => state === 'coming')
      if (view.copies >= view.wanted || !isMoving) return
      await wait(LOOK_MS, undefined, { signal: ended })
    }
  }

  /**
   * Ends copies: of a cid, of an author, or `all` that this node keeps for others.
   *
   * @throws NodeError `not-found`
   */
  async drop(target: string): Promise<Replica[]> {
    const { self } = this.#ports
    const all = this.#files.all().filter(({ order, copy }) => copy !== undefined || order.author === self)
    const dropped = all.filter(({ order, copy }) =>
      target === 'all'
        ? copy !== undefined
        : order.cid === target || (copy !== undefined && order.author === target)
    )
    if (dropped.length === 0 && target !== 'all') {
      const message = `nothing is kept here under ${target}; see: p2pnode replicas`
      throw new NodeError({ code: 'not-found', message })
    }
    const views: Replica[] = []
    for (const file of dropped) {
      views.push(await this.#view(file))
      if (file.copy !== undefined) await this.#copies.end(file, true)
      else {
        this.#files.delete(file.order)
        await this.#files.save()
        await this.#caretaker.recall(file, this.#stopping.signal)
      }
    }
    return views
  }

  /** Copies here count no more until that is taken back: others are asked to take their place. Gives what that is about. */
  setLeaving(isLeaving: boolean): KeptFile[] {
    this.#caretaker.isLeaving = isLeaving
    const { self } = this.#ports
    return this.#files.all().filter(({ order, copy }) => copy?.hasAll === true || order.author === self)
  }

  async #run(signal: AbortSignal): Promise<void> {
    await this.#ports.disk?.start(this.#files.copies(), signal)
    this.#isReady = true
    this.#copies.start()
    let lookedAt = this.#uptime()
    for (let before = lookedAt; !signal.aborted; ) {
      const now = this.#uptime()
      if (now - lookedAt >= this.#options.pollMs) {
        this.#lost = await this.#findLost()
        lookedAt = now
      }
      await this.#copies.tick(Math.min(now - before, this.#options.pollMs))
      before = now
      await this.#caretaker.tick(signal).catch(error => {
        if (!signal.aborted) this.#ports.onError(error)
      })
      await wait(Math.min(TICK_MS, this.#options.pollMs), undefined, { signal }).catch(() => undefined)
    }
  }

  async #findLost(): Promise<string[]> {
    const lost: string[] = []
    for (const file of this.#files.all())
      if (file.copy === undefined && file.order.author === this.#ports.self && file.holders.length > 0)
        if (copiesElsewhere(file) === 0 && (await this.#view(file)).state === 'lost')
          lost.push(file.order.name)
    return lost
  }

  async #view(file: KeptFile): Promise<Replica> {
    const { self, nicknameOf, own } = this.#ports
    const { order, copy, holders } = file
    const { cid, name, size, author } = order
    const others = copiesElsewhere(file)
    const copies = others + Number(copy?.hasAll === true)
    const isMoving = holders.some(({ hasAll, awayMs }) => !hasAll && awayMs === 0) || copy?.hasAll === false
    const isLost = copies === 0 && !isMoving && (await own.find(cid, self)) === undefined
    const short = isMoving ? 'copying' : 'short'
    return {
      cid,
      name,
      size,
      author,
      nickname: nicknameOf(author) ?? null,
      isOwn: copy === undefined,
      wanted: order.copies,
      copies,
      state: isLost ? 'lost' : copies >= order.copies ? 'safe' : short,
      holders: holders.map(({ peer, hasAll, awayMs, bytes, since, checkedAt }) => ({
        peerId: peer,
        nickname: nicknameOf(peer) ?? null,
        state: awayMs > 0 ? 'away' : hasAll ? 'here' : 'coming',
        bytes,
        since,
        checkedAt
      }))
    }
  }
}
