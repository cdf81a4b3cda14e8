/**
 * Copies of queries that were passed on, until all who got one have reported what became of it, or had their time.
 */
import type { Counters } from '../../base/counters.ts'
import type { FloodReport, SearchMessage } from '../../wire/search-message.ts'
import { MAX_OPEN_ROUNDS } from '../constants.ts'
import { SilenceDetector } from '../silence-detector.ts'
import type { SearchDrop } from './actions.ts'
import type { HitReturn } from './hit-return.ts'
import type { Neighbours } from './neighbours.ts'
import type { FloodRound, QueryState } from './query-state.ts'
import { addReport, clampReport, emptyReport, sealReport } from './report.ts'

export interface RoundsOptions<Peer> {
  neighbours: Neighbours<Peer>
  hits: HitReturn<Peer>
  drops: Counters<SearchDrop>
  sizeOf: (message: SearchMessage) => number
  send: (to: Peer, message: SearchMessage) => void
  /** All is known of a query of ours. */
  onEnded: (query: QueryState<Peer>, report: FloodReport) => void
  /** Nothing will be heard of one copy. */
  onUnreported: (query: QueryState<Peer>) => void
}

export class Rounds<Peer> {
  readonly #options: RoundsOptions<Peer>
  /** Oldest first. */
  readonly #open = new Set<FloodRound<Peer>>()
  /** Of each child that a round with `waitMs` has waited for. */
  readonly #silences = new Map<Peer, SilenceDetector>()

  constructor(options: RoundsOptions<Peer>) {
    this.#options = options
  }

  get size(): number {
    return this.#open.size
  }

  /** When the time of the next one is over; undefined: none is open. */
  get nextDeadline(): number | undefined {
    let next: number | undefined
    for (const { endsAt, fixedEndsAt } of this.#open) next = Math.min(next ?? endsAt, endsAt, fixedEndsAt)
    for (const [child, silence] of this.#watched())
      next = Math.min(next ?? Infinity, silence.dueAt(this.#options.neighbours.link(child)))
    return next
  }

  /** Those whose copy came from `parent`. */
  from(parent: Peer): FloodRound<Peer>[] {
    return [...this.#open].filter(round => round.parent === parent)
  }

  /** Waits for the reports of a round whose copies were sent. The oldest is closed when there are too many. */
  add(round: FloodRound<Peer>, now: number): void {
    if (round.waitMs !== undefined) this.#watch(round, now)
    this.#open.add(round)
    this.closeIfDone(round, now)
    if (this.#open.size <= MAX_OPEN_ROUNDS) return
    this.#options.drops.add('rounds-full')
    this.#close(this.#open.values().next().value as FloodRound<Peer>, now)
  }

  /** Nobody wants the report any more. */
  remove(round: FloodRound<Peer>): void {
    this.#open.delete(round)
    round.query.closeRound(round)
  }

  closeIfDone(round: FloodRound<Peer>, now: number): void {
    if (round.waiting.size === 0) this.#close(round, now)
  }

  onReport(round: FloodRound<Peer>, from: Peer, given: FloodReport, now: number): void {
    const { neighbours } = this.#options
    const budget = round.waiting.get(from) ?? 0
    const report = clampReport(given, round.query.link(from).given)
    neighbours.get(from)?.refundSent(Math.max(0, budget - report.queries), now)
    round.waiting.delete(from)
    neighbours.noteReport(from, true)
    addReport(round.totals, report)
    this.closeIfDone(round, now)
  }

  /** Anything arrived from a neighbour. */
  onHeard(peer: Peer, now: number): void {
    this.#silences.get(peer)?.reset(now)
    this.#options.neighbours.frozen.delete(peer)
  }

  /** A neighbour has left, or does not answer pings: it will report nothing. */
  onLeft(peer: Peer, now: number): void {
    this.#silences.delete(peer)
    for (const round of [...this.#open]) {
      if (!round.waiting.has(peer)) continue
      this.#giveUp(round, peer)
      this.closeIfDone(round, now)
    }
  }

  /** Ends those whose time is over, and pings or abandons silent children. */
  tick(now: number): void {
    const { neighbours, send } = this.#options
    for (const round of [...this.#open]) {
      if (now >= round.endsAt) this.#close(round, now)
      else if (now >= round.fixedEndsAt) this.#onFixedDeadline(round, now)
    }
    for (const [child, silence] of this.#watched()) {
      const verdict = silence.check(neighbours.link(child), now)
      if (verdict === 'ping') send(child, { type: 'ping', nonce: 0 })
      if (verdict !== 'silent') continue
      neighbours.frozen.add(child)
      this.onLeft(child, now)
    }
  }

  #watched(): Array<[Peer, SilenceDetector]> {
    if (this.#open.size === 0) return []
    return [...this.#silences].filter(([child]) => this.#isWatched(child))
  }

  #isWatched(child: Peer): boolean {
    for (const { waitMs, waiting } of this.#open) if (waitMs !== undefined && waiting.has(child)) return true
    return false
  }

  /** Call it before the round is open. */
  #watch(round: FloodRound<Peer>, now: number): void {
    for (const child of [...round.waiting.keys()]) {
      const silence = this.#silences.get(child)
      if (this.#options.neighbours.frozen.has(child)) this.#giveUp(round, child)
      else if (silence === undefined) this.#silences.set(child, new SilenceDetector(now))
      else if (!this.#isWatched(child)) silence.reset(now)
    }
  }

  /** Only children that obey `waitMs`, and that usually report, are waited for any longer. Hits are no longer held back for them. */
  #onFixedDeadline(round: FloodRound<Peer>, now: number): void {
    const { neighbours, hits } = this.#options
    round.fixedEndsAt = Number.POSITIVE_INFINITY
    for (const child of [...round.waiting.keys()]) {
      if (neighbours.link(child).hasLibrary && !neighbours.isSilent(child)) continue
      neighbours.noteReport(child, false)
      this.#giveUp(round, child)
    }
    if (!round.query.ours) hits.release(round.query, round)
    this.closeIfDone(round, now)
  }

  #close(round: FloodRound<Peer>, now: number): void {
    const { neighbours, hits, sizeOf, send, onEnded } = this.#options
    const { query, parent, totals } = round
    const hadTime = round.waitMs === undefined || round.fixedEndsAt === Number.POSITIVE_INFINITY
    for (const child of [...round.waiting.keys()]) {
      // A short `waitMs` is not the child's fault.
      if (now >= round.endsAt && hadTime) neighbours.noteReport(child, false)
      this.#giveUp(round, child)
    }
    this.remove(round)
    if (totals.truncated && round.isRateLimited) totals.busy = true
    if (query.ours) {
      onEnded(query, totals)
      return
    }
    if (query.rounds.length === 0) hits.release(query, round)
    const rates = parent === undefined ? undefined : neighbours.get(parent)
    if (!round.wantsReport || parent === undefined || rates === undefined) return
    rates.refundReceived(Math.max(0, round.budget - totals.queries), now)
    send(parent, sealReport(query.id, totals, sizeOf))
  }

  /** No report will come from this child: what it sent is all that is known of its part. */
  #giveUp(round: FloodRound<Peer>, child: Peer): void {
    round.waiting.delete(child)
    const { frames, bytes } = round.query.link(child)
    addReport(round.totals, { ...emptyReport(), answers: frames, bytes, truncated: true })
    this.#options.drops.add('no-report')
    this.#options.onUnreported(round.query)
  }
}
