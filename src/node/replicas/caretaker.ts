/**
 * Sees to it that files have as many copies as their authors ordered: asks the holders, has them show what they hold, and finds
 * new ones.
 */
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import {
  copiesElsewhere,
  dutiesOf,
  type KeptFile,
  onAnswer,
  onSilence,
  placesFor,
  type ReplicaOptions,
  StallWatch
} from '../../replicas/index.ts'
import { MAX_KEEP_ITEMS } from '../../wire/limits.ts'
import type { HolderContact, KeepItem, OrderKey } from '../../wire/replica-message.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { KeptFiles } from './kept-files.ts'
import type { Proofs, ReplicaLinks } from './ports.ts'

/** While a copy is on its way, its holder is asked so often, ms. */
const HURRY_MS = 1_000
/** Peers asked at once. */
const CONCURRENT_ASKS = 8
const ANSWER_TIMEOUT_MS = 10_000

export interface CaretakerPorts {
  self: PeerKey
  files: KeptFiles
  links: ReplicaLinks
  proofs: Proofs
  options: ReplicaOptions
  clock: Clock
  random: Random
  /** Time in which this machine was awake, ms. */
  uptime(): number
  onError(error: unknown): void
}

export class Caretaker {
  readonly #ports: CaretakerPorts
  /** When each file was asked for last, in uptime. */
  readonly #askedAt = new WeakMap<KeptFile, number>()
  /** What a holder was told of the others, so that it hears of changes only. */
  readonly #told = new WeakMap<KeptFile, Map<PeerKey, string>>()
  /** Who said no, and until when it is asked for nothing of that size or larger, in uptime. */
  readonly #refused = new Map<PeerKey, { until: number; size: number }>()
  /** When each holder is to show something, in uptime. */
  readonly #checkAt = new Map<PeerKey, number>()
  /** One after the other for each file: two at once would order twice as many copies. */
  readonly #placing = new Map<KeptFile, Promise<void>>()
  readonly #stalls = new StallWatch()
  #isLeaving = false

  constructor(ports: CaretakerPorts) {
    this.#ports = ports
  }

  /** While the node is about to leave, copies on it do not count. */
  set isLeaving(isLeaving: boolean) {
    this.#isLeaving = isLeaving
  }

  /** Asks those whose turn it is, and does what is missing. */
  async tick(signal: AbortSignal): Promise<void> {
    const { files, uptime, options } = this.#ports
    const now = uptime()
    const due = files.all().filter(file => {
      const isMoving = file.holders.some(({ hasAll, awayMs }) => !hasAll && awayMs === 0)
      const pause = isMoving || this.#isLeaving ? Math.min(HURRY_MS, options.pollMs) : options.pollMs
      return this.#isCared(file) && now - (this.#askedAt.get(file) ?? Number.NEGATIVE_INFINITY) >= pause
    })
    if (due.length === 0) return
    await this.#ask(due, signal)
    this.#dropStalled()
    for (const file of due.sort((a, b) => copiesElsewhere(a) - copiesElsewhere(b)))
      await this.place(file, signal)
    await this.#check(signal)
    files.saveSoon()
  }

  /** Finds holders for what is missing, if that is for this node to do. */
  async place(file: KeptFile, signal: AbortSignal): Promise<void> {
    const placing = (this.#placing.get(file) ?? Promise.resolve()).then(() => this.#place(file, signal))
    this.#placing.set(file, placing)
    try {
      await placing
    } finally {
      if (this.#placing.get(file) === placing) this.#placing.delete(file)
    }
  }

  duties(file: KeptFile): ReturnType<typeof dutiesOf> {
    return dutiesOf(file, this.#ports.self, this.#ports.options, this.#isLeaving)
  }

  /** Tells holders that the author wants their copies no more. Those who do not hear of it keep them for some time. */
  async recall(file: KeptFile, signal: AbortSignal): Promise<void> {
    const items: OrderKey[] = [{ cid: file.order.cid, author: file.order.author }]
    await Promise.allSettled(
      file.holders.map(({ peer }) => this.#request(peer, { type: 'drop', items }, signal))
    )
  }

  /** What its owner dropped is nobody's care here. */
  #isCared({ order, copy }: KeptFile): boolean {
    return copy !== undefined || order.author === this.#ports.self
  }

  async #ask(files: readonly KeptFile[], signal: AbortSignal): Promise<void> {
    const { options, uptime, links } = this.#ports
    const now = uptime()
    const byPeer = new Map<PeerKey, Array<{ file: KeptFile; elapsedMs: number }>>()
    for (const file of files) {
      // The time that a busy machine took is not the holder's.
      const elapsedMs = Math.min(now - (this.#askedAt.get(file) ?? now), 2 * options.pollMs)
      this.#askedAt.set(file, now)
      for (const { peer } of file.holders)
        byPeer.set(peer, [...(byPeer.get(peer) ?? []), { file, elapsedMs }])
    }
    const batches = [...byPeer].flatMap(([peer, all]) =>
      Array.from({ length: Math.ceil(all.length / MAX_KEEP_ITEMS) }, (_, i) => ({
        peer,
        batch: all.slice(i * MAX_KEEP_ITEMS, (i + 1) * MAX_KEEP_ITEMS)
      }))
    )
    await forEachLimit(batches, CONCURRENT_ASKS, async ({ peer, batch }) => {
      if (signal.aborted) return
      const contacts = new Map<PeerKey, HolderContact>()
      for (const { file } of batch)
        for (const holder of file.holders)
          if (!contacts.has(holder.peer)) contacts.set(holder.peer, await links.contactOf(holder.peer, peer))
      const items = batch.map(({ file }) => this.#question(file, peer, contacts))
      try {
        const answer = await this.#request(peer, { type: 'keep', items }, signal)
        if (answer.type !== 'kept' || answer.items.length !== batch.length) throw new Error('no answer to it')
        for (const [i, { file }] of batch.entries()) onAnswer(file, peer, answer.items[i] as never)
      } catch {
        if (signal.aborted) return
        for (const { file, elapsedMs } of batch) {
          this.#told.get(file)?.delete(peer)
          onSilence(file, peer, elapsedMs, options)
        }
      }
    })
  }

  #dropStalled(): void {
    const { files, uptime, options } = this.#ports
    for (const peer of this.#stalls.stalled(files.all(), uptime(), options)) {
      for (const file of files.all())
        file.holders = file.holders.filter(holder => holder.peer !== peer || holder.hasAll)
      this.#refused.set(peer, { until: uptime() + options.repairAfterMs, size: 0 })
    }
  }

  #question(file: KeptFile, peer: PeerKey, contacts: ReadonlyMap<PeerKey, HolderContact>): KeepItem {
    const { cid, author } = file.order
    const { isMine, needed } = this.duties(file)
    const others = file.holders.filter(holder => holder.peer !== peer)
    const text = others.map(holder => holder.peer).join(' ')
    const told = this.#told.get(file) ?? new Map<PeerKey, string>()
    const isNews = isMine && told.get(peer) !== text
    this.#told.set(file, told.set(peer, text))
    const holders = isNews ? others.map(holder => contacts.get(holder.peer) as HolderContact) : []
    return { cid, author, renew: isMine && needed.has(peer), holders }
  }

  async #place(file: KeptFile, signal: AbortSignal): Promise<void> {
    const { self, links, uptime, options, clock } = this.#ports
    const duties = this.duties(file)
    if (!duties.isMine || duties.missing === 0) return
    const now = uptime()
    const holding = new Set(file.holders.map(({ peer }) => peer))
    const candidates = (await links.candidates()).filter(
      ({ peer, group }) =>
        // Our LAN would take a stranger's file for one of ours.
        (file.copy?.group === undefined || group !== undefined) &&
        peer !== self &&
        peer !== file.order.author &&
        !holding.has(peer) &&
        !this.#hasRefused(peer, file.order.size, now)
    )
    const taken = new Set(file.holders.flatMap(({ group }) => group ?? []))
    let { missing } = duties
    for (const { peer, group } of placesFor(file.order, candidates, taken)) {
      if (missing === 0 || signal.aborted) return
      // It fetches from the last one: from one who has all, or else from who was asked just before. So the author sends it once.
      const others = file.holders.filter(({ awayMs }) => awayMs === 0)
      others.sort((a, b) => Number(a.hasAll) - Number(b.hasAll))
      const holders = await Promise.all(others.map(holder => links.contactOf(holder.peer, peer)))
      const answer = await this.#request(
        peer,
        { type: 'offer', order: file.envelope, holders },
        signal
      ).catch(() => undefined)
      if (answer?.type !== 'accepted') {
        const reason = answer?.type === 'refused' ? answer.reason : 'silent'
        // What its owner has dropped is no matter of room: others of that size it may take.
        if (reason !== 'dropped') {
          const until = now + (reason === 'busy' ? HURRY_MS : options.pollMs)
          this.#refused.set(peer, { until, size: reason === 'full' ? file.order.size : 0 })
        }
        continue
      }
      missing--
      const since = clock.now()
      file.holders.push({ peer, since, checkedAt: null, awayMs: 0, hasAll: false, bytes: 0, group })
    }
  }

  /** One random block out of all that is held between this node and each holder. */
  async #check(signal: AbortSignal): Promise<void> {
    const { files, proofs, options, random, uptime, clock } = this.#ports
    const byPeer = new Map<PeerKey, KeptFile[]>()
    for (const file of files.all())
      for (const { peer, hasAll, awayMs } of file.holders)
        if (hasAll && awayMs === 0) byPeer.set(peer, [...(byPeer.get(peer) ?? []), file])
    for (const peer of this.#checkAt.keys()) if (!byPeer.has(peer)) this.#checkAt.delete(peer)
    await forEachLimit([...byPeer], CONCURRENT_ASKS, async ([peer, held]) => {
      const now = uptime()
      if (signal.aborted || (this.#checkAt.get(peer) ?? 0) > now) return
      this.#checkAt.set(peer, now + options.checkMs)
      const file = held[Math.floor(random.next() * held.length)] as KeptFile
      const answer = await proofs.ask(peer, file.order.cid, signal).catch(() => 'unsure')
      if (answer === 'shown') {
        for (const { holders } of held)
          for (const holder of holders) if (holder.peer === peer) holder.checkedAt = clock.now()
      } else if (answer === 'failed') {
        file.holders = file.holders.filter(holder => holder.peer !== peer)
        this.#refused.set(peer, { until: now + options.leaseMs, size: 0 })
        // It may have lost more than this.
        this.#checkAt.set(peer, now)
      }
    })
  }

  #hasRefused(peer: PeerKey, size: number, now: number): boolean {
    const refused = this.#refused.get(peer)
    if (refused === undefined) return false
    if (refused.until > now) return size >= refused.size
    this.#refused.delete(peer)
    return false
  }

  async #request(
    peer: PeerKey,
    message: Parameters<ReplicaLinks['request']>[1],
    signal: AbortSignal
  ): ReturnType<ReplicaLinks['request']> {
    using limit = timeLimit(ANSWER_TIMEOUT_MS, signal)
    return await this.#ports.links.request(peer, message, limit.signal)
  }
}
