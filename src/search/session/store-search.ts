/**
 * Searches the local catalog, both for this node's own searches and for queries from other peers.
 */

import { folderOf } from '../../base/hit-folders.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { tryOrUndefined } from '../../base/try-or-undefined.ts'
import {
  bestMatches,
  type EntryStore,
  type FoundEntries,
  matches,
  matchingEntries,
  type ParsedQuery,
  type ProviderEntry,
  parseQuery,
  QueryError,
  rank,
  type SearchRange
} from '../../catalog/index.ts'
import type { Entry, ListedEntry } from '../../wire/entry.ts'
import { MAX_HIT_PROVIDERS } from '../../wire/limits.ts'
import type { WireHit } from '../../wire/search-message.ts'
import type { Hit, RowProvider } from './results.ts'

/**
 * The maximum number of provider entries that are ranked together. A file has one such entry per provider.
 */
const MAX_RANKED_ENTRIES = 1_000
/**
 * If the first read of the local catalog is incomplete, it may miss providers of a file. All providers are
 * then looked up for this many top hits, and for the best hit in this many folders.
 */
const COMPLETED_HITS = 50

export interface StoreSearchOptions {
  self: PeerKey
  nickname: string
  store: Pick<EntryStore, 'search' | 'count'> & Partial<Pick<EntryStore, 'byCid'>>
  /** Returns a peer's nickname, if it is known. */
  nicknameOf(peer: PeerKey): string | undefined
  /**
   * Returns the responsive neighbours. Their announcements arrive immediately, so their cached entries are
   * current.
   */
  livePeers(): ReadonlySet<PeerKey>
  /** Returns the providers whose entries are cached. */
  cachedProviders?: (() => PeerKey[]) | undefined
  /**
   * Starts the time slice for one read of the local catalog, and returns a function that checks whether the
   * read may continue. Default: no limit.
   */
  beginSlice?: (() => () => boolean) | undefined
  clock: Pick<Clock, 'now'>
}

type ScoredEntry = ProviderEntry & { score: number }

export interface LocalHits extends Omit<FoundEntries, 'matches'> {
  /** One hit per cid, best first. */
  hits: Hit[]
}

export class StoreSearch {
  readonly #options: StoreSearchOptions

  constructor(options: StoreSearchOptions) {
    this.#options = options
  }

  /**
   * Searches the store, and merges the matching entries into ranked hits.
   *
   * @param only - true to search only this node's entries, or a peer to search only that provider's
   * @param cursor - null to skip reading the store
   * @param accepts - filters entries before those of one cid are merged
   * @param isOwnSearch - if true, tags are used, and every cached provider gets a share of the first read
   */
  find(
    query: ParsedQuery,
    only: boolean | PeerKey,
    cursor?: string | null,
    accepts: (entry: Entry) => boolean = () => true,
    unlisted: readonly Entry[] = [],
    isOwnSearch = true
  ): LocalHits {
    const provider = only === true ? this.#options.self : only || undefined
    const isFirst = cursor === undefined && query.pieces.length > 0
    const range = { limit: MAX_RANKED_ENTRIES, provider, usesTags: isOwnSearch }
    const providers = isOwnSearch && !only ? this.#options.cachedProviders : undefined
    const { matches: storedMatches, ...rest }: FoundEntries =
      cursor === null ? { matches: [] } : this.read(query, { ...range, cursor }, providers)
    const own = unlisted.flatMap(entry =>
      matches(query, entry) ? { provider: this.#options.self, entry } : []
    )
    const newestFirst = [...storedMatches, ...own]
      .filter(({ entry }) => accepts(entry))
      .sort((a, b) => b.entry.modified - a.entry.modified)
    const ranked = rank(query, newestFirst)
    const lacksProviders = isFirst && providers !== undefined && rest.cursor !== undefined
    const otherEntries = lacksProviders
      ? this.#otherProviderEntries(query, ranked).filter(({ entry }) => accepts(entry))
      : []
    return { hits: this.#mergeByCid([...ranked, ...rank(query, otherEntries)]), ...rest }
  }

  /**
   * Returns the matching entries of further providers for the hits that are likely to be on the result page.
   */
  #otherProviderEntries(query: ParsedQuery, ranked: readonly ProviderEntry[]): ProviderEntry[] {
    const bestPerFolder = Map.groupBy(ranked, ({ entry }) => folderOf(entry.path))
      .values()
      .flatMap(same => same.slice(0, 1))
    const cids = new Set(
      [...ranked.slice(0, COMPLETED_HITS), ...bestPerFolder.take(COMPLETED_HITS)].map(
        ({ entry }) => entry.cid
      )
    )
    const known = new Set(
      ranked.flatMap(({ provider, entry }) => (cids.has(entry.cid) ? provider + entry.cid : []))
    )
    return [...cids]
      .flatMap(cid => this.#options.store.byCid?.(cid) ?? [])
      .filter(({ provider, entry }) => !known.has(provider + entry.cid) && matches(query, entry))
  }

  /**
   * Returns the matches that the local catalog yields in one time slice. A read without a cursor includes the
   * best matches, and may exceed the range's limit.
   */
  read(query: ParsedQuery, range: SearchRange, providers?: () => PeerKey[]): FoundEntries {
    const { store, beginSlice } = this.#options
    if (range.provider !== undefined && store.count(range.provider) === 0) return { matches: [] }
    return range.cursor === undefined
      ? bestMatches(store, query, range, beginSlice?.(), providers)
      : matchingEntries(store, query, range, beginSlice?.())
  }

  /**
   * Responds to a flooded query that requests no receipts. Tags are not used, because relays may drop them.
   *
   * @param onTruncated - called if there may be more matches
   * @returns undefined if the text cannot be parsed
   */
  respond(text: string, ownOnly: boolean, limit: number, onTruncated?: () => void): WireHit[] | undefined {
    const query = this.parse(text)
    if (query === undefined) return undefined
    const { hits, cursor, isFailed } = this.find(query, ownOnly, undefined, undefined, [], false)
    if (hits.length > limit || cursor !== undefined || isFailed) onTruncated?.()
    return hits.slice(0, limit).map(({ entry, providers }) => ({
      entry,
      providers: providers.slice(0, MAX_HIT_PROVIDERS).map(({ peerId, nickname }) => ({
        peer: peerId,
        nickname,
        how: peerId === this.#options.self ? 'own' : 'known'
      }))
    }))
  }

  /** Parses a query. Returns undefined if the text is invalid. */
  parse(text: string): ParsedQuery | undefined {
    return tryOrUndefined(QueryError, () => parseQuery(text, this.#options.clock.now()))
  }

  /** Merges provider entries into one hit per cid. @param entries - sorted best first */
  #mergeByCid(entries: readonly ScoredEntry[]): Hit[] {
    const { self } = this.#options
    const live = this.#options.livePeers()
    // A file name from a restricted share must not appear in a public hit.
    const keyOf = ({ cid, restricted }: ListedEntry): string => (restricted ? `private ${cid}` : cid)
    return Array.from(Map.groupBy(entries, ({ entry }) => keyOf(entry)).values(), same => {
      const named = bestNamed(same, self)
      // A provider may have the file under several names. This node is listed first, because a response
      // includes only a few providers.
      const paths = new Map<PeerKey, string>()
      for (const { provider, entry } of [named, ...same])
        if (!paths.has(provider)) paths.set(provider, entry.path)
      const providers = Array.from(paths, ([peer, path]) => ({
        ...this.#toRowProvider(peer, live),
        ...(peer !== self && { path })
      }))
      const { restricted, ...entry }: ListedEntry = named.entry
      const locations = same.map(({ provider, entry, score }) => ({
        entry,
        provider: this.#toRowProvider(provider, live),
        score,
        restricted
      }))
      return {
        entry,
        providers,
        from: named.provider,
        score: same[0]?.score,
        ...(restricted && { restricted }),
        ...(same.length > 1 && { locations })
      }
    })
  }

  #toRowProvider(peerId: PeerKey, live: ReadonlySet<PeerKey>): RowProvider {
    const { self, nickname, nicknameOf } = this.#options
    if (peerId === self) return { peerId, nickname, how: 'own', confirmed: true }
    return { peerId, nickname: nicknameOf(peerId) ?? '', how: 'known', confirmed: live.has(peerId) }
  }
}

/**
 * Returns this node's entry for a file or, failing that, the top-scoring entry whose name most providers use.
 */
function bestNamed(entries: readonly ScoredEntry[], self: PeerKey): ScoredEntry {
  const best = entries.filter(({ score }) => score === entries[0]?.score)
  const byName = [...Map.groupBy(best, ({ entry }) => entry.name).values()]
  const votes = (same: readonly ProviderEntry[]): number => new Set(same.map(({ provider }) => provider)).size
  const [voted] = byName.reduce((most, same) => (votes(same) > votes(most) ? same : most))
  return entries.find(({ provider }) => provider === self) ?? (voted as ScoredEntry)
}
