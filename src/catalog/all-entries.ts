/**
 * Own entries and those of others together. They lie apart: the own ones survive a restart, and neither hide the other.
 */
import type { PeerKey } from '../base/ports.ts'
import type { EntryStore, FoundOffers, Offer, SearchRange } from './ports.ts'
import { type ParsedQuery, requiredTags } from './query-text.ts'

/** In a cursor: this store has no more matches. */
const END = 'end'

type Entries = Pick<EntryStore, 'search' | 'byCid' | 'count'>

export interface AllEntriesInit {
  self: PeerKey
  own: Entries
  others: Entries
  isBlocked?: (cid: string) => boolean
}

export class AllEntries implements Entries {
  readonly #self: PeerKey
  readonly #own: Entries
  readonly #others: Entries
  readonly #isShown: (offer: Offer) => boolean

  constructor({ self, own, others, isBlocked }: AllEntriesInit) {
    this.#isShown = ({ entry }) => !isBlocked?.(entry.cid)
    this.#self = self
    this.#own = own
    this.#others = others
  }

  /** Without a provider, `limit` applies to own entries and to those of others separately. */
  search(query: ParsedQuery, { limit, provider, cursor, usesTags }: SearchRange): FoundOffers {
    // The entries of others have no tags.
    const search = (store: Entries, range: SearchRange): FoundOffers =>
      store === this.#own || requiredTags(query).size === 0
        ? store.search(query, { ...range, usesTags })
        : { offers: [] }
    if (provider === this.#self) return this.#shown(search(this.#own, { limit, cursor }))
    if (provider !== undefined) return this.#shown(search(this.#others, { limit, provider, cursor }))
    const [ownAt, othersAt] = cursor?.split(' ') ?? []
    const step = (store: Entries, at: string | undefined): FoundOffers =>
      at === END ? { offers: [] } : search(store, { limit, cursor: at })
    const own = this.#shown(step(this.#own, ownAt))
    const others = this.#shown(step(this.#others, othersAt))
    return {
      offers: [...own.offers, ...others.offers],
      ...((own.cursor ?? others.cursor) !== undefined && {
        cursor: `${own.cursor ?? END} ${others.cursor ?? END}`
      }),
      ...((own.isFailed ?? others.isFailed) && { isFailed: true })
    }
  }

  #shown(found: FoundOffers): FoundOffers {
    return { ...found, offers: found.offers.filter(this.#isShown) }
  }

  byCid(cid: string): Offer[] {
    return [...this.#own.byCid(cid), ...this.#others.byCid(cid)].filter(this.#isShown)
  }

  count(provider?: PeerKey): number {
    return provider == null
      ? this.#own.count() + this.#others.count()
      : (provider === this.#self ? this.#own : this.#others).count(provider)
  }
}
