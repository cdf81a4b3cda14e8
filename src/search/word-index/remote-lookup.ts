/**
 * The index stage of one search. It first queries the servers of the rarest word. If they have no capacity
 * left for it (the word is full), the records that they refused are published under the pair of the two
 * rarest words, or under the second word alone if that is not full. The pair is queried next, because a more
 * common word is usually also full, and the second word last.
 *
 * Pairs matter in networks of 100,000 nodes, where all words are full for 2 % of the queries. Such queries
 * find 88 % of single-provider files with pairs and 79 % without (simulated: 115 queries, one-hour sessions).
 *
 * Pure. The caller drives it in the same way as an `IndexWalk`.
 */
import {
  CONNECTED_SERVER_TIMEOUT_MS,
  CONNECTED_SERVER_TIMEOUT_RTTS,
  LOOKUP_CLOSEST_SERVERS,
  LOOKUP_EXTRA_SERVERS,
  MAX_LOOKUP_REQUESTS,
  UNCONNECTED_SERVER_TIMEOUT_MS,
  UNCONNECTED_SERVER_TIMEOUT_RTTS
} from './constants.ts'
import { IndexWalk, type WalkOptions, type WalkRequest } from './walk.ts'

export interface RemoteLookupOptions<Peer, Key>
  extends Pick<WalkOptions<Peer, Key>, 'space' | 'known' | 'timeoutMs' | 'groupOf'> {
  /** The word index keys in the order in which they are queried; see `lookupKeys`. */
  keys: readonly Key[]
  /** Whether the search has enough results to skip the remaining keys. */
  hasEnoughResults(): boolean
}

export interface LookupRequest<Peer, Key> extends WalkRequest<Peer> {
  key: Key
}

export interface LookupResponse<Peer> {
  /** The number of results that match the query and can be trusted; see `ServerAgreement`. */
  found: number
  /** Whether the index server refused records for this key, or left some out of its response. */
  full: boolean
  closer: readonly Peer[]
}

/** The indexes of the two-word key and of the second word in `keys`. */
const PAIR = 1
const NEXT = 2

export class RemoteLookup<Peer extends string | number, Key> {
  readonly #options: RemoteLookupOptions<Peer, Key>
  /** For each finished key, the index servers whose response was complete. */
  readonly #completeHoldersByKey: Peer[][] = []
  /** The servers that reported the current key as full. */
  readonly #full = new Set<Peer>()
  #keyIndex = 0
  #walk: IndexWalk<Peer, Key>
  #earlierRequests = 0

  constructor(options: RemoteLookupOptions<Peer, Key>) {
    this.#options = options
    this.#walk = this.#startWalk(options.known)
  }

  get isDone(): boolean {
    return this.#walk.isDone
  }

  /**
   * The number of nearest servers that sent a complete response. Below 2, an empty result is inconclusive.
   * The index servers of the two-word key count only if the servers of both words are full, because no
   * records are published under that key otherwise.
   */
  get completeResponseCount(): number {
    const complete = [...this.#completeHoldersByKey, this.#completeHolders()]
    const isIgnored = (index: number): boolean =>
      index === PAIR && !(complete.length > NEXT && this.#full.size > 0)
    return new Set(complete.filter((_, index) => !isIgnored(index)).flat()).size
  }

  /** Returns the requests to send now. */
  next(now: number): LookupRequest<Peer, Key>[] {
    const requests = this.#nextRequests(now)
    if (!this.#walk.isDone || !this.#shouldTryNextKey || this.#options.hasEnoughResults()) return requests
    this.#completeHoldersByKey.push(this.#completeHolders())
    this.#earlierRequests += this.#walk.requestCount
    this.#keyIndex++
    this.#full.clear()
    this.#walk = this.#startWalk([...this.#options.known, ...this.#walk.responders])
    return this.#nextRequests(now)
  }

  /**
   * Handles a server's response.
   * @param key - the key that was queried; a response for an earlier key is ignored
   */
  onResponse(peer: Peer, key: Key, response: LookupResponse<Peer>): void {
    if (key !== this.#key(this.#keyIndex)) return
    if (response.full) this.#full.add(peer)
    this.#walk.onResponse(peer, response)
  }

  onFailed(peer: Peer, key: Key): void {
    if (key === this.#key(this.#keyIndex)) this.#walk.onFailed(peer)
  }

  /** Whether the lookup should continue with its next word index key, which may have more results. */
  get #shouldTryNextKey(): boolean {
    return this.#key(this.#keyIndex + 1) !== undefined && (this.#keyIndex === PAIR || this.#full.size > 0)
  }

  #completeHolders(): Peer[] {
    return this.#walk.nearestServers.filter(peer => !this.#full.has(peer))
  }

  #key(index: number): Key | undefined {
    return this.#options.keys[index]
  }

  #nextRequests(now: number): LookupRequest<Peer, Key>[] {
    const key = this.#key(this.#keyIndex) as Key
    return this.#walk.next(now).map(request => ({ ...request, key }))
  }

  #startWalk(known: readonly Peer[]): IndexWalk<Peer, Key> {
    const { space, timeoutMs, groupOf } = this.#options
    return new IndexWalk({
      key: this.#key(this.#keyIndex) as Key,
      space,
      known,
      closest: LOOKUP_CLOSEST_SERVERS,
      extra: LOOKUP_EXTRA_SERVERS,
      maxRequests: MAX_LOOKUP_REQUESTS - this.#earlierRequests,
      timeoutMs,
      groupOf
    })
  }
}

/** Returns the timeout for a request to a server, in ms. `rttMs` is null if it was not measured. */
export function requestTimeoutMs({ isWarm, rttMs }: { isWarm: boolean; rttMs: number | null }): number {
  const rtt = rttMs ?? 0
  return isWarm
    ? Math.max(CONNECTED_SERVER_TIMEOUT_MS, CONNECTED_SERVER_TIMEOUT_RTTS * rtt)
    : Math.max(UNCONNECTED_SERVER_TIMEOUT_MS, UNCONNECTED_SERVER_TIMEOUT_RTTS * rtt)
}

/** Returns the keys to look up for a query's words, which are sorted rarest first. */
export function lookupKeys<Word, Key>(words: readonly Word[], keyOf: (words: readonly Word[]) => Key): Key[] {
  const [rarest, next] = words
  if (rarest === undefined) return []
  return next === undefined ? [keyOf([rarest])] : [keyOf([rarest]), keyOf([rarest, next]), keyOf([next])]
}
