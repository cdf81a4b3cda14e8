/**
 * Looks a query up among the entries that this node knows: for its own searches and for those of others.
 */

import type { Clock, PeerKey } from '../../base/ports.ts'
import { unless } from '../../base/unless.ts'
import {
  type EntryStore,
  type FoundOffers,
  matches,
  matchingOffers,
  type Offer,
  type ParsedQuery,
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

export interface StoreSearchOptions {
  self: PeerKey
  /** This node's own. */
  nickname: string
  store: Pick<EntryStore, 'search' | 'count'>
  /** Nickname of a peer, when it is known. */
  nicknameOf(peer: PeerKey): string | undefined
  /** Peers with a live link: what they announce reaches us at once, so they still have it. */
  livePeers(): ReadonlySet<PeerKey>
  /** Begins one read of the store, and returns a test for whether it may continue. Default: it always may. */
  beginSlice?: (() => () => boolean) | undefined
  clock: Pick<Clock, 'now'>
}

export interface LocalHits extends Omit<FoundOffers, 'offers'> {
  /** Distinct cids, best first. */
  hits: Hit[]
}

export class StoreSearch {
  readonly #options: StoreSearchOptions

  constructor(options: StoreSearchOptions) {
    this.#options = options
  }

  /**
   * @param cursor - null: the store is not read
   * @param accepts - leaves out entries before those of one cid are merged
   */
  find(
    query: ParsedQuery,
    ownOnly: boolean,
    cursor?: string | null,
    accepts: (entry: Entry) => boolean = () => true,
    unlisted: readonly Entry[] = [],
    usesTags = true
  ): LocalHits {
    const provider = ownOnly ? this.#options.self : undefined
    const { offers, ...rest }: FoundOffers =
      cursor === null ? { offers: [] } : this.read(query, { limit: MAX_OFFERS, provider, cursor, usesTags })
    const own = unlisted.flatMap(entry =>
      matches(query, entry) ? { provider: this.#options.self, entry } : []
    )
    const newestFirst = [...offers, ...own]
      .filter(({ entry }) => accepts(entry))
      .sort((a, b) => b.entry.modified - a.entry.modified)
    return { hits: rank(query, this.#group(newestFirst)), ...rest }
  }

  /** The matches that one slice of time finds. */
  read(query: ParsedQuery, range: SearchRange): FoundOffers {
    const { store, beginSlice } = this.#options
    if (range.provider !== undefined && store.count(range.provider) === 0) return { offers: [] }
    return matchingOffers(store, query, range, beginSlice?.())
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
    return unless(QueryError, () => parseQuery(text, this.#options.clock.now()))
  }

  #group(offers: readonly Offer[]): Hit[] {
    const { self } = this.#options
    const live = this.#options.livePeers()
    // A private name must not appear in a public hit.
    const keyOf = ({ cid, restricted }: ListedEntry): string => (restricted ? `private ${cid}` : cid)
    return Array.from(Map.groupBy(offers, ({ entry }) => keyOf(entry)).values(), same => {
      // Ourselves first: an answer names at most a few.
      const paths = new Map(same.map(({ provider, entry }) => [provider, entry.path]))
      const isOwn = paths.delete(self)
      const others = [...paths].map(([peer, path]) => ({
        ...this.#provider(peer, live),
        ...(isOwn && { path })
      }))
      const providers = isOwn ? [this.#provider(self, live), ...others] : others
      const { restricted, ...entry }: ListedEntry = bestNamed(same, self)
      return { entry, providers, from: (same[0] as Offer).provider, ...(restricted && { restricted }) }
    })
  }

  #provider(peerId: PeerKey, live: ReadonlySet<PeerKey>): RowProvider {
    const { self, nickname, nicknameOf } = this.#options
    if (peerId === self) return { peerId, nickname, how: 'own', confirmed: true }
    return { peerId, nickname: nicknameOf(peerId) ?? '', how: 'known', confirmed: live.has(peerId) }
  }
}

/** Of the offers of one file that with the name that this node gave it, else that which most providers did. */
function bestNamed(offers: readonly Offer[], self: PeerKey): Entry {
  const own = offers.filter(({ provider }) => provider === self)
  const providersOf = Map.groupBy(offers, ({ entry }) => entry.name)
  const votes = ({ entry }: Offer): number =>
    new Set(providersOf.get(entry.name)?.map(({ provider }) => provider)).size
  const choice = own.length > 0 ? own : [...providersOf.values()].map(([first]) => first as Offer)
  return choice.reduce((best, offer) => (votes(offer) > votes(best) ? offer : best)).entry
}
