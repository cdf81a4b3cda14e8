/**
 * Looks a query up among the entries that this node knows: for its own searches and for those of others.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import {
  type EntryStore,
  type Offer,
  type ParsedQuery,
  parseQuery,
  QueryError,
  rank
} from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import { MAX_HIT_PROVIDERS } from '../../wire/limits.ts'
import type { WireHit } from '../../wire/search-message.ts'
import type { Hit, RowProvider } from './results.ts'

/** Offers looked at for one query: a file that many have is one offer for each of them. */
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
  clock: Clock
}

export class StoreSearch {
  readonly #options: StoreSearchOptions

  constructor(options: StoreSearchOptions) {
    this.#options = options
  }

  /** Distinct cids, best first. `onCut`: as that of `EntryStore.search`. */
  find(query: ParsedQuery, ownOnly: boolean, onCut?: () => void): Hit[] {
    const { self, store } = this.#options
    if (ownOnly && store.count(self) === 0) return []
    const offers = store.search(query, MAX_OFFERS, ownOnly ? self : undefined, onCut)
    return rank(query, this.#group(offers))
  }

  /** The answer to a peer. Undefined: the text cannot be read. */
  answer(text: string, ownOnly: boolean, limit: number): WireHit[] | undefined {
    const query = this.#parse(text)
    if (query === undefined) return undefined
    return this.find(query, ownOnly)
      .slice(0, limit)
      .map(({ entry, providers }) => ({
        entry,
        providers: providers.slice(0, MAX_HIT_PROVIDERS).map(({ peerId, nickname }) => ({
          peer: peerId,
          nickname,
          how: peerId === this.#options.self ? 'own' : 'known'
        }))
      }))
  }

  #parse(text: string): ParsedQuery | undefined {
    try {
      return parseQuery(text, this.#options.clock.now())
    } catch (err) {
      if (err instanceof QueryError) return undefined
      throw err
    }
  }

  #group(offers: readonly Offer[]): Hit[] {
    const { self } = this.#options
    const live = this.#options.livePeers()
    return Array.from(Map.groupBy(offers, ({ entry }) => entry.cid).values(), same => {
      // Ourselves first: an answer names at most a few.
      const paths = new Map(same.map(({ provider, entry }) => [provider, entry.path]))
      const isOwn = paths.delete(self)
      const others = [...paths].map(([peer, path]) => ({
        ...this.#provider(peer, live),
        ...(isOwn && { path })
      }))
      const providers = isOwn ? [this.#provider(self, live), ...others] : others
      return { entry: bestNamed(same, self), providers, from: (same[0] as Offer).provider }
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
