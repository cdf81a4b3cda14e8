/**
 * Finds peers that may have a cid: those that were named with it, and those of the catalog; or those that a search and
 * the DHT find, side by side.
 */

import type { Clock, PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { EntryStore } from '../../../catalog/index.ts'
import { indexWords } from '../../../search/word-index/index.ts'
import { parseText } from '../../../typed/parse-target.ts'
import { MAX_QUERY_TEXT_BYTES } from '../../../wire/limits.ts'
import type { SearchRequest } from '../../api/api.ts'
import type { RestrictedListings } from '../../restricted/restricted-listings.ts'
import type { Searches } from '../../search/searches.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { ContentRouting } from '../../word-index/ports.ts'
import type { FindProviders } from '../download-ports.ts'

/** Cids for which peers were named; the oldest goes. */
const MAX_NAMED = 1_000
/** Words of a name that are looked up beside its cid: the index asks for two. */
const MAX_NAME_WORDS = 3
const SEARCH_TIMEOUT_MS = 5_000
const ROUTING_TIMEOUT_MS = 20_000

export class ProviderFinder implements FindProviders {
  readonly #clock: Clock
  readonly restricted: RestrictedListings | undefined
  readonly #self: PeerKey
  readonly #store: Pick<EntryStore, 'byCid'>
  readonly #searches: Pick<Searches, 'search'>
  readonly #routing: Pick<ContentRouting, 'find' | 'isReady'> | undefined
  readonly #named = new Map<string, readonly PeerKey[]>()
  /** Cids that were searched for: a retry floods only now and then. */
  readonly #sought = new Map<string, true>()

  constructor(options: {
    clock: Clock
    self: PeerKey
    store: Pick<EntryStore, 'byCid'>
    searches: Pick<Searches, 'search'>
    /** Undefined: there is no DHT. */
    routing?: Pick<ContentRouting, 'find' | 'isReady'> | undefined
    restricted?: RestrictedListings
  }) {
    this.#clock = options.clock
    this.restricted = options.restricted
    this.#self = options.self
    this.#store = options.store
    this.#searches = options.searches
    this.#routing = options.routing
  }

  /** A link or a search said that these peers have the cid; those of `denied` say that they do not, and are tried last. */
  name(cid: string, peers: readonly PeerKey[], denied: readonly PeerKey[] = []): void {
    if (peers.length === 0) return
    const all = new Set([...(this.#named.get(cid) ?? []), ...peers])
    for (const peer of denied) if (all.delete(peer)) all.add(peer)
    setMostRecent(this.#named, cid, [...all], MAX_NAMED)
  }

  async known(cid: string): Promise<PeerKey[]> {
    const listed = this.restricted?.cids.get(cid)?.peers ?? []
    return [...new Set([...listed, ...(this.#named.get(cid) ?? []), ...this.announced(cid)])].filter(
      peer => peer !== this.#self
    )
  }

  announced(cid: string): PeerKey[] {
    const providers = new Set(this.#store.byCid(cid).map(({ provider }) => provider))
    return [...providers].filter(provider => provider !== this.#self)
  }

  async *find(cid: string, signal: AbortSignal, name = ''): AsyncGenerator<PeerKey> {
    if (this.restricted?.cids.get(cid) !== undefined) return
    const isRetry = this.#sought.has(cid)
    setMostRecent(this.#sought, cid, true, MAX_NAMED)
    const told = new Set<PeerKey>([this.#self])
    const byCid = this.#searched({ text: `cid:${cid}` }, signal, isRetry)
    // The index knows words only; who keeps them looks at the cid, too.
    const text = nameQuery(name, cid)
    const byName = text === undefined ? [] : [this.#searched({ text, strategy: 'index' }, signal)]
    for await (const peers of merged([byCid, ...byName, this.#routed(cid, signal)])) {
      yield* news(told, peers)
    }
  }

  async *#searched(
    request: Pick<SearchRequest, 'text' | 'strategy'>,
    signal: AbortSignal,
    isBackground = false
  ): AsyncGenerator<PeerKey[]> {
    const bounded = { ...request, timeoutMs: SEARCH_TIMEOUT_MS }
    for await (const event of this.#searches.search(bounded, { signal, publicOnly: true, isBackground })) {
      if (event.type === 'done') return
      yield event.providers.flatMap(({ peerId, denied }) => (denied ? [] : [peerId]))
    }
  }

  async *#routed(cid: string, signal: AbortSignal): AsyncGenerator<PeerKey[]> {
    if (this.#routing?.isReady !== true) return
    using limit = timeLimit(this.#clock, ROUTING_TIMEOUT_MS, signal)
    try {
      for await (const peer of this.#routing.find(cid, limit.signal)) yield [peer]
    } catch (error) {
      // What the DHT cannot say, others may.
      if (signal.aborted) throw error
    }
  }
}

/** A query for what has this name and this cid; undefined when no word of the name can be looked up. */
function nameQuery(name: string, cid: string): string | undefined {
  const filter = `cid:${cid}`
  let text = ''
  // The longest are the rarest, mostly.
  const words = (name === cid ? [] : indexWords(name)).sort((a, b) => b.length - a.length)
  for (const word of words.slice(0, MAX_NAME_WORDS)) {
    if (Buffer.byteLength(`${text}${word} ${filter}`) <= MAX_QUERY_TEXT_BYTES) text += `${word} `
  }
  // A search refuses a name that looks like a code.
  return text === '' || parseText(text + filter).kind !== 'words' ? undefined : text + filter
}

/** What any of `sources` gives, as it comes. */
async function* merged<T>(sources: readonly AsyncGenerator<T>[]): AsyncGenerator<T> {
  const next = (source: AsyncGenerator<T>) => source.next().then(result => ({ source, result }))
  const pending = new Map(sources.map(source => [source, next(source)]))
  try {
    while (pending.size > 0) {
      const { source, result } = await Promise.race(pending.values())
      if (result.done === true) pending.delete(source)
      else {
        pending.set(source, next(source))
        yield result.value
      }
    }
  } finally {
    // Whoever stops early does not wait for them: the signal ends them.
    for (const promise of pending.values()) promise.catch(() => {})
    for (const source of pending.keys()) void source.return(undefined).catch(() => {})
  }
}

/** Those of `peers` that are not in `told` yet; they are then. */
function* news(told: Set<PeerKey>, peers: readonly PeerKey[]): Generator<PeerKey> {
  for (const peer of peers) {
    if (told.has(peer)) continue
    told.add(peer)
    yield peer
  }
}
