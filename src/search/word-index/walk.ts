/**
 * The iterative lookup of Kademlia (Maymounkov and Mazières, 2002): queries the closest known servers, which name closer
 * ones, until the closest that are alive have answered. At most ALPHA queries are pending at a time.
 *
 *   new ──query──▶ pending ──answer──▶ queried
 *                     ├──silent too long──▶ late ──answer──▶ queried
 *                     └──error──▶ failed
 *
 * Pure. The caller sends the queries that `next` gives, and hands back the answers.
 */
import { firstIndex } from '../../base/first-index.ts'
import { ALPHA, COLD_TIMEOUT_MS, HEDGE_MS, MAX_CLOSER, MAX_WALK_CANDIDATES } from './constants.ts'
import type { IndexSpace } from './ports.ts'

export interface WalkOptions<Peer, Key> {
  key: Key
  space: IndexSpace<Peer, Key>
  /** Known servers to begin with, without this node itself. */
  known: readonly Peer[]
  /** How many of the closest servers must have answered. */
  closest: number
  /** How many more are queried when these had nothing to rely on. */
  extra: number
  maxRequests: number
  timeoutMs(peer: Peer): number
  /**
   * Of peers with the same group, such as one subnet, only the closest counts: whoever owns the group could otherwise be
   * all the holders of a word. Undefined: a group of its own.
   */
  groupOf?: ((peer: Peer) => string | number | undefined) | undefined
}

export interface WalkRequest<Peer> {
  peer: Peer
  timeoutMs: number
}

interface Candidate<Peer> {
  readonly peer: Peer
  readonly group: string | number | undefined
  state: 'new' | 'pending' | 'late' | 'queried' | 'failed'
  sentAt: number
  timeoutMs: number
}

export class IndexWalk<Peer extends string | number, Key> {
  readonly #options: WalkOptions<Peer, Key>
  readonly #byPeer = new Map<Peer, Candidate<Peer>>()
  /** Closest first. */
  readonly #candidates: Candidate<Peer>[] = []
  #count: number
  #requests = 0
  #found = 0
  #isDone = false

  constructor(options: WalkOptions<Peer, Key>) {
    this.#options = options
    this.#count = options.closest
    this.add(options.known)
  }

  get isDone(): boolean {
    return this.#isDone
  }

  get requests(): number {
    return this.#requests
  }

  /** Those that answered, closest first. */
  get queried(): Peer[] {
    return this.#candidates.flatMap(({ peer, state }) => (state === 'queried' ? [peer] : []))
  }

  /** The closest that answered, at most one of each group: the holders of the key. */
  get holders(): Peer[] {
    const eligible = this.#eligible(({ state }) => state === 'queried')
    return eligible.slice(0, this.#options.closest).map(({ peer }) => peer)
  }

  /** Further servers that may be close. */
  add(peers: readonly Peer[]): void {
    for (const peer of peers) if (!this.#byPeer.has(peer)) this.#insert(peer)
  }

  /** Whom to query now. Call it after each answer, and now and then: waits end without an event. */
  next(now: number): WalkRequest<Peer>[] {
    if (this.#isDone) return []
    this.#expire(now)
    const asks = this.#ask(now)
    if (asks.length === 0 && this.#hasConverged(now) && this.#found === 0 && this.#widen()) {
      asks.push(...this.#ask(now))
    }
    this.#isDone = !this.#candidates.some(
      candidate => isPending(candidate) || this.#mayStillAnswer(candidate, now)
    )
    return asks
  }

  /** @param answer.found - results that can be relied on by now; `closer`: servers that the peer thinks are closer */
  onAnswer(peer: Peer, answer: { found: number; closer: readonly Peer[] }): void {
    const candidate = this.#byPeer.get(peer)
    if (this.#isDone || (candidate?.state !== 'pending' && candidate?.state !== 'late')) return
    candidate.state = 'queried'
    this.#found += answer.found
    this.add(answer.closer.slice(0, MAX_CLOSER))
  }

  onFailed(peer: Peer): void {
    const candidate = this.#byPeer.get(peer)
    if (candidate?.state === 'pending' || candidate?.state === 'late') candidate.state = 'failed'
  }

  #ask(now: number): WalkRequest<Peer>[] {
    const asks: WalkRequest<Peer>[] = []
    const pending = this.#candidates.filter(candidate => isPending(candidate) && !isSlow(candidate, now))
    let room = ALPHA - pending.length
    for (const candidate of this.#closest(now)) {
      if (room <= 0 || this.#requests >= this.#options.maxRequests) break
      if (candidate.state !== 'new') continue
      candidate.state = 'pending'
      candidate.sentAt = now
      candidate.timeoutMs = this.#options.timeoutMs(candidate.peer)
      asks.push({ peer: candidate.peer, timeoutMs: candidate.timeoutMs })
      this.#requests++
      room--
    }
    return asks
  }

  /** The closest that are not known to be dead or slow. */
  #closest(now: number): Candidate<Peer>[] {
    const eligible = this.#eligible(
      candidate => !isGone(candidate) && !(isPending(candidate) && isSlow(candidate, now))
    )
    return eligible.slice(0, this.#count)
  }

  #eligible(isGood: (candidate: Candidate<Peer>) => boolean): Candidate<Peer>[] {
    const groups = new Set<string | number>()
    return this.#candidates.filter(candidate => {
      const { group } = candidate
      if (!isGood(candidate) || (group !== undefined && groups.has(group))) return false
      if (group !== undefined) groups.add(group)
      return true
    })
  }

  #hasConverged(now: number): boolean {
    return this.#closest(now).every(({ state }) => state === 'queried')
  }

  /** True: there are more to query than before. */
  #widen(): boolean {
    const { closest, extra } = this.#options
    if (extra === 0 || this.#count > closest) return false
    this.#count = closest + extra
    return true
  }

  #expire(now: number): void {
    for (const candidate of this.#candidates) {
      if (isPending(candidate) && now >= candidate.sentAt + candidate.timeoutMs) candidate.state = 'late'
    }
  }

  /** Too few have answered to give up those who are only late. */
  #mayStillAnswer({ state, sentAt }: Candidate<Peer>, now: number): boolean {
    return state === 'late' && now < sentAt + COLD_TIMEOUT_MS && this.queried.length < this.#options.closest
  }

  #insert(peer: Peer): void {
    const { key, space, groupOf } = this.#options
    const candidates = this.#candidates
    const place = firstIndex(
      candidates.length,
      i => space.compare(key, (candidates[i] as Candidate<Peer>).peer, peer) > 0
    )
    if (place >= MAX_WALK_CANDIDATES) return
    const candidate: Candidate<Peer> = {
      peer,
      group: groupOf?.(peer),
      state: 'new',
      sentAt: Number.NEGATIVE_INFINITY,
      timeoutMs: 0
    }
    this.#candidates.splice(place, 0, candidate)
    this.#byPeer.set(peer, candidate)
    this.#forgetFarthest()
  }

  #forgetFarthest(): void {
    const farthest = this.#candidates.at(-1)
    if (this.#candidates.length <= MAX_WALK_CANDIDATES || farthest?.state !== 'new') return
    this.#candidates.pop()
    this.#byPeer.delete(farthest.peer)
  }
}

function isPending<Peer>({ state }: Candidate<Peer>): boolean {
  return state === 'pending'
}

function isGone<Peer>({ state }: Candidate<Peer>): boolean {
  return state === 'failed' || state === 'late'
}

function isSlow<Peer>({ sentAt }: Candidate<Peer>, now: number): boolean {
  return now >= sentAt + HEDGE_MS
}
