/**
 * Finds providers of a cid: from provider hints and the catalog, or by running a search and a DHT lookup
 * concurrently.
 */

import type { Clock, PeerKey } from '../../../../base/ports.ts'
import { setMostRecent } from '../../../../base/set-most-recent.ts'
import type { EntryStore } from '../../../../catalog/index.ts'
import { indexWords } from '../../../../search/word-index/index.ts'
import { parseQueryOrTarget } from '../../../../typed/parse-target.ts'
import { MAX_QUERY_TEXT_BYTES } from '../../../../wire/limits.ts'
import type { SearchRequest } from '../../../api/api.ts'
import type { RestrictedListings } from '../../../network/restricted/restricted-listings.ts'
import type { Searches } from '../../../network/search/searches.ts'
import type { ContentRouting } from '../../../network/word-index/ports.ts'
import { timeLimit } from '../../../timing/time-limit.ts'
import type { ProviderLookup } from '../download-ports.ts'

/** The maximum number of cids with provider hints; the oldest is evicted. */
const MAX_HINTED_CIDS = 1_000
/** The maximum number of words of a name that are looked up with its cid. The word index uses two of them. */
const MAX_NAME_WORDS = 3
const SEARCH_TIMEOUT_MS = 5_000
const ROUTING_TIMEOUT_MS = 20_000

export class ProviderFinder implements ProviderLookup {
  readonly #clock: Clock
  readonly restricted: RestrictedListings
  readonly #self: PeerKey
  readonly #store: Pick<EntryStore, 'byCid'>
  readonly #searches: Pick<Searches, 'search'>
  readonly #routing: Pick<ContentRouting, 'find' | 'isReady'> | undefined
  readonly #hints = new Map<string, readonly PeerKey[]>()
  /**
   * The cids that have already been searched for. A retry is a background search, which floods only
   * occasionally.
   */
  readonly #searchedCids = new Map<string, true>()

  constructor(options: {
    clock: Clock
    self: PeerKey
    store: Pick<EntryStore, 'byCid'>
    searches: Pick<Searches, 'search'>
    /** Undefined if there is no DHT. */
    routing?: Pick<ContentRouting, 'find' | 'isReady'> | undefined
    restricted: RestrictedListings
  }) {
    this.#clock = options.clock
    this.restricted = options.restricted
    this.#self = options.self
    this.#store = options.store
    this.#searches = options.searches
    this.#routing = options.routing
  }

  /**
   * Records that a link or a search named these peers as providers. Peers in `denied` have reported not
   * having the cid, and are tried last.
   */
  addHints(cid: string, peers: readonly PeerKey[], denied: readonly PeerKey[] = []): void {
    if (peers.length === 0) return

    const all = new Set([...(this.#hints.get(cid) ?? []), ...peers])
    for (const peer of denied) if (all.delete(peer)) all.add(peer)
    setMostRecent(this.#hints, cid, [...all], MAX_HINTED_CIDS)
  }

  async knownProviders(cid: string): Promise<PeerKey[]> {
    const listed = this.restricted.cids.get(cid)?.peers ?? []
    return [...new Set([...listed, ...(this.#hints.get(cid) ?? []), ...this.announcedProviders(cid)])].filter(
      peer => peer !== this.#self
    )
  }

  announcedProviders(cid: string): PeerKey[] {
    const providers = new Set(this.#store.byCid(cid).map(({ provider }) => provider))
    return [...providers].filter(provider => provider !== this.#self)
  }

  async *find(cid: string, signal: AbortSignal, name = ''): AsyncGenerator<PeerKey> {
    if (this.restricted.cids.get(cid) !== undefined) return

    const isRetry = this.#searchedCids.has(cid)
    setMostRecent(this.#searchedCids, cid, true, MAX_HINTED_CIDS)

    const seen = new Set<PeerKey>([this.#self])
    const byCid = this.#search({ text: `cid:${cid}` }, signal, isRetry)
    // The word index is keyed by words only, but its servers also filter by cid.
    const text = nameQuery(name, cid)
    const byName = text === undefined ? [] : [this.#search({ text, strategy: 'index' }, signal)]

    for await (const peers of merged([byCid, ...byName, this.#findInDht(cid, signal)])) {
      yield* unseenPeers(seen, peers)
    }
  }

  async *#search(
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

  async *#findInDht(cid: string, signal: AbortSignal): AsyncGenerator<PeerKey[]> {
    if (this.#routing?.isReady !== true) return

    using limit = timeLimit(this.#clock, ROUTING_TIMEOUT_MS, signal)
    try {
      for await (const peer of this.#routing.find(cid, limit.signal)) yield [peer]
    } catch (error) {
      // Ignore DHT errors, because the searches may still find providers.
      if (signal.aborted) throw error
    }
  }
}

/** Returns a query for this name and cid, or undefined if no word of the name can be looked up. */
function nameQuery(name: string, cid: string): string | undefined {
  const filter = `cid:${cid}`

  let text = ''
  // The longest words are usually the rarest.
  const words = (name === cid ? [] : indexWords(name)).sort((a, b) => b.length - a.length)
  for (const word of words.slice(0, MAX_NAME_WORDS)) {
    const fits = Buffer.byteLength(`${text}${word} ${filter}`) <= MAX_QUERY_TEXT_BYTES
    if (fits) text += `${word} `
  }

  // A search rejects a name that looks like a transfer code.
  const isSearchable = text !== '' && parseQueryOrTarget(text + filter).kind === 'words'
  return isSearchable ? text + filter : undefined
}

/** Yields the values of all `sources` in arrival order. */
export async function* merged<T>(sources: readonly AsyncGenerator<T>[]): AsyncGenerator<T> {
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
    // If the caller stops early, do not wait for the sources: the abort signal ends them.
    for (const promise of pending.values()) promise.catch(() => {})
    for (const source of pending.keys()) void source.return(undefined).catch(() => {})
  }
}

/** Yields the peers that are not in `seen` yet, and adds them to it. */
function* unseenPeers(seen: Set<PeerKey>, peers: readonly PeerKey[]): Generator<PeerKey> {
  for (const peer of peers) {
    if (seen.has(peer)) continue
    seen.add(peer)
    yield peer
  }
}
