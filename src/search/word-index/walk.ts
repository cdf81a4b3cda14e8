/**
 * The iterative lookup of Kademlia (Maymounkov and Mazières, 2002): queries the closest known servers, which
 * return closer ones, until the closest live servers have responded. At most LOOKUP_CONCURRENCY queries are
 * pending at a time.
 *
 *   new ──query──▶ pending ──response──▶ queried
 *                     ├──timeout──▶ late ──response──▶ queried
 *                     └──error──▶ failed
 *
 * Pure. The caller sends the queries that `next` returns, and passes the responses back.
 */
import { binarySearchFirst } from '../../base/binary-search-first.ts'
import {
  HEDGE_DELAY_MS,
  LOOKUP_CONCURRENCY,
  MAX_CLOSER_SERVERS,
  MAX_WALK_CANDIDATES,
  UNCONNECTED_SERVER_TIMEOUT_MS
} from './constants.ts'
import type { DistanceMetric } from './ports.ts'

export interface WalkOptions<Peer, Key> {
  key: Key
  space: DistanceMetric<Peer, Key>
  /** The known servers to start from, excluding this node. */
  known: readonly Peer[]
  /** The number of closest servers that must respond. */
  closest: number
  /** The number of additional servers to query if the closest returned no trusted result. */
  extra: number
  maxRequests: number
  timeoutMs(peer: Peer): number
  /**
   * Returns a peer's group, such as its subnet, or undefined if it has none. Only the closest peer of each
   * group counts, because the group's owner could otherwise control all index servers of a word.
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
  /** The servers that the lookup may query, closest to the key first. */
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

  get requestCount(): number {
    return this.#requests
  }

  /** The servers that responded, closest first. */
  get responders(): Peer[] {
    return this.#candidates.flatMap(({ peer, state }) => (state === 'queried' ? [peer] : []))
  }

  /** The index servers of the key: the closest servers that responded, at most one per group. */
  get nearestServers(): Peer[] {
    const eligible = this.#eligibleCandidates(({ state }) => state === 'queried')
    return eligible.slice(0, this.#options.closest).map(({ peer }) => peer)
  }

  /** Adds candidate servers. */
  add(peers: readonly Peer[]): void {
    for (const peer of peers) if (!this.#byPeer.has(peer)) this.#insert(peer)
  }

  /** Returns the queries to send now. Call it after each response, and periodically to check the timeouts. */
  next(now: number): WalkRequest<Peer>[] {
    if (this.#isDone) return []
    this.#expire(now)
    const requests = this.#startRequests(now)
    if (requests.length === 0 && this.#hasConverged(now) && this.#found === 0 && this.#extendWalk()) {
      requests.push(...this.#startRequests(now))
    }
    this.#isDone = !this.#candidates.some(
      candidate => isPending(candidate) || this.#mayStillRespond(candidate, now)
    )
    return requests
  }

  /**
   * Handles a server's response.
   *
   * @param response.found - the number of results that can now be trusted
   * @param response.closer - servers that the peer considers closer to the key
   */
  onResponse(peer: Peer, response: { found: number; closer: readonly Peer[] }): void {
    const candidate = this.#byPeer.get(peer)
    if (this.#isDone || (candidate?.state !== 'pending' && candidate?.state !== 'late')) return
    candidate.state = 'queried'
    this.#found += response.found
    this.add(response.closer.slice(0, MAX_CLOSER_SERVERS))
  }

  onFailed(peer: Peer): void {
    const candidate = this.#byPeer.get(peer)
    if (candidate?.state === 'pending' || candidate?.state === 'late') candidate.state = 'failed'
  }

  #startRequests(now: number): WalkRequest<Peer>[] {
    const requests: WalkRequest<Peer>[] = []
    const pending = this.#candidates.filter(candidate => isPending(candidate) && !isSlow(candidate, now))
    let freeSlots = LOOKUP_CONCURRENCY - pending.length
    for (const candidate of this.#closestCandidates(now)) {
      if (freeSlots <= 0 || this.#requests >= this.#options.maxRequests) break
      if (candidate.state !== 'new') continue
      candidate.state = 'pending'
      candidate.sentAt = now
      candidate.timeoutMs = this.#options.timeoutMs(candidate.peer)
      requests.push({ peer: candidate.peer, timeoutMs: candidate.timeoutMs })
      this.#requests++
      freeSlots--
    }
    return requests
  }

  /** Returns the closest candidates that are not known to be dead or slow. */
  #closestCandidates(now: number): Candidate<Peer>[] {
    const eligible = this.#eligibleCandidates(
      candidate => !isUnresponsive(candidate) && !(isPending(candidate) && isSlow(candidate, now))
    )
    return eligible.slice(0, this.#count)
  }

  #eligibleCandidates(isGood: (candidate: Candidate<Peer>) => boolean): Candidate<Peer>[] {
    const groups = new Set<string | number>()
    return this.#candidates.filter(candidate => {
      const { group } = candidate
      if (!isGood(candidate) || (group !== undefined && groups.has(group))) return false
      if (group !== undefined) groups.add(group)
      return true
    })
  }

  #hasConverged(now: number): boolean {
    return this.#closestCandidates(now).every(({ state }) => state === 'queried')
  }

  /**
   * Raises the number of closest servers that must respond by `extra`, at most once per lookup. Returns
   * whether it was raised.
   */
  #extendWalk(): boolean {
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

  /** Whether to keep waiting for a late server, because too few others have responded. */
  #mayStillRespond({ state, sentAt }: Candidate<Peer>, now: number): boolean {
    return (
      state === 'late' &&
      now < sentAt + UNCONNECTED_SERVER_TIMEOUT_MS &&
      this.responders.length < this.#options.closest
    )
  }

  #insert(peer: Peer): void {
    const { key, space, groupOf } = this.#options
    const candidates = this.#candidates
    const index = binarySearchFirst(
      candidates.length,
      i => space.compare(key, (candidates[i] as Candidate<Peer>).peer, peer) > 0
    )
    if (index >= MAX_WALK_CANDIDATES) return
    const candidate: Candidate<Peer> = {
      peer,
      group: groupOf?.(peer),
      state: 'new',
      sentAt: Number.NEGATIVE_INFINITY,
      timeoutMs: 0
    }
    this.#candidates.splice(index, 0, candidate)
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

function isUnresponsive<Peer>({ state }: Candidate<Peer>): boolean {
  return state === 'failed' || state === 'late'
}

function isSlow<Peer>({ sentAt }: Candidate<Peer>, now: number): boolean {
  return now >= sentAt + HEDGE_DELAY_MS
}
