/**
 * Looks a query up among the entries that this node knows: for its own searches and for those of others.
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

/** Offers that are ranked together: a file that many have is one offer for each of them. */
const MAX_OFFERS = 1_000
/** Of a first step that lacks some matches: the best hits, and the first of further folders, get all their providers. */
const COMPLETED_HITS = 50

export interface StoreSearchOptions {
  self: PeerKey
  /** This node's own. */
  nickname: string
  store: Pick<EntryStore, 'search' | 'count'> & Partial<Pick<EntryStore, 'byCid'>>
  /** Nickname of a peer, when it is known. */
  nicknameOf(peer: PeerKey): string | undefined
  /** Peers with a live link: what they announce reaches us at once, so they still have it. */
  livePeers(): ReadonlySet<PeerKey>
  /** The providers whose entries are cached. */
  cachedProviders?: (() => PeerKey[]) | undefined
  /** Begins one read of the store, and returns a test for whether it may continue. Default: it always may. */
  beginSlice?: (() => () => boolean) | undefined
  clock: Pick<Clock, 'now'>
}

type ScoredOffer = ProviderEntry & { score: number }

export interface LocalHits extends Omit<FoundEntries, 'offers'> {
  /** Distinct cids, best first. */
  hits: Hit[]
}

export class StoreSearch {
  readonly #options: StoreSearchOptions

  constructor(options: StoreSearchOptions) {
    this.#options = options
  }

  /**
   * @param only - true for this node's entries, or the only provider
   * @param cursor - null: the store is not read
   * @param accepts - leaves out entries before those of one cid are merged
   * @param isOwnSearch - tags are used, and every cached provider gets a part of the first step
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
    const range = { limit: MAX_OFFERS, provider, usesTags: isOwnSearch }
    const providers = isOwnSearch && !only ? this.#options.cachedProviders : undefined
    const { offers, ...rest }: FoundEntries =
      cursor === null ? { offers: [] } : this.read(query, { ...range, cursor }, providers)
    const own = unlisted.flatMap(entry =>
      matches(query, entry) ? { provider: this.#options.self, entry } : []
    )
    const newestFirst = [...offers, ...own]
      .filter(({ entry }) => accepts(entry))
      .sort((a, b) => b.entry.modified - a.entry.modified)
    const ranked = rank(query, newestFirst)
    const lacksCopies = isFirst && providers !== undefined && rest.cursor !== undefined
    const copies = lacksCopies ? this.#copiesOf(query, ranked).filter(({ entry }) => accepts(entry)) : []
    return { hits: this.#group([...ranked, ...rank(query, copies)]), ...rest }
  }

  /** The other matching offers of the hits that are likely to be on the page. */
  #copiesOf(query: ParsedQuery, ranked: readonly ProviderEntry[]): ProviderEntry[] {
    const ofFolders = Map.groupBy(ranked, ({ entry }) => folderOf(entry.path))
      .values()
      .flatMap(same => same.slice(0, 1))
    const cids = new Set(
      [...ranked.slice(0, COMPLETED_HITS), ...ofFolders.take(COMPLETED_HITS)].map(({ entry }) => entry.cid)
    )
    const known = new Set(
      ranked.flatMap(({ provider, entry }) => (cids.has(entry.cid) ? provider + entry.cid : []))
    )
    return [...cids]
      .flatMap(cid => this.#options.store.byCid?.(cid) ?? [])
      .filter(({ provider, entry }) => !known.has(provider + entry.cid) && matches(query, entry))
  }

  /** The matches that one slice of time finds. The first step includes the best, and may exceed the limit. */
  read(query: ParsedQuery, range: SearchRange, providers?: () => PeerKey[]): FoundEntries {
    const { store, beginSlice } = this.#options
    if (range.provider !== undefined && store.count(range.provider) === 0) return { offers: [] }
    return range.cursor === undefined
      ? bestMatches(store, query, range, beginSlice?.(), providers)
      : matchingEntries(store, query, range, beginSlice?.())
  }

  /** The answer to a query without receipts, whose route may drop tags. Undefined: the text cannot be read. `onCut`: there may be more. */
  answer(text: string, ownOnly: boolean, limit: number, onCut?: () => void): WireHit[] | undefined {
    const query = this.parse(text)
    if (query === undefined) return undefined
    const { hits, cursor, isFailed } = this.find(query, ownOnly, undefined, undefined, [], false)
    if (hits.length > limit || cursor !== undefined || isFailed) onCut?.()
    return hits.slice(0, limit).map(({ entry, providers }) => ({
      entry,
      providers: providers.slice(0, MAX_HIT_PROVIDERS).map(({ peerId, nickname }) => ({
        peer: peerId,
        nickname,
        how: peerId === this.#options.self ? 'own' : 'known'
      }))
    }))
  }

  /** Undefined: the text cannot be read. */
  parse(text: string): ParsedQuery | undefined {
    return tryOrUndefined(QueryError, () => parseQuery(text, this.#options.clock.now()))
  }

  /** @param offers - best first */
  #group(offers: readonly ScoredOffer[]): Hit[] {
    const { self } = this.#options
    const live = this.#options.livePeers()
    // A private name must not appear in a public hit.
    const keyOf = ({ cid, restricted }: ListedEntry): string => (restricted ? `private ${cid}` : cid)
    return Array.from(Map.groupBy(offers, ({ entry }) => keyOf(entry)).values(), same => {
      const named = bestNamed(same, self)
      // A provider may have it under several names. This node comes first: an answer names at most a few.
      const paths = new Map<PeerKey, string>()
      for (const { provider, entry } of [named, ...same])
        if (!paths.has(provider)) paths.set(provider, entry.path)
      const providers = Array.from(paths, ([peer, path]) => ({
        ...this.#provider(peer, live),
        ...(peer !== self && { path })
      }))
      const { restricted, ...entry }: ListedEntry = named.entry
      return {
        entry,
        providers,
        from: named.provider,
        score: same[0]?.score,
        ...(restricted && { restricted })
      }
    })
  }

  #provider(peerId: PeerKey, live: ReadonlySet<PeerKey>): RowProvider {
    const { self, nickname, nicknameOf } = this.#options
    if (peerId === self) return { peerId, nickname, how: 'own', confirmed: true }
    return { peerId, nickname: nicknameOf(peerId) ?? '', how: 'known', confirmed: live.has(peerId) }
  }
}

/** This node's offer of a file, or else the one among the best whose name most providers use. */
function bestNamed(offers: readonly ScoredOffer[], self: PeerKey): ScoredOffer {
  const best = offers.filter(({ score }) => score === offers[0]?.score)
  const byName = [...Map.groupBy(best, ({ entry }) => entry.name).values()]
  const votes = (same: readonly ProviderEntry[]): number => new Set(same.map(({ provider }) => provider)).size
  const [voted] = byName.reduce((most, same) => (votes(same) > votes(most) ? same : most))
  return offers.find(({ provider }) => provider === self) ?? (voted as ScoredOffer)
}
