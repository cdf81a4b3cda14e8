/**
 * Own entries and those of others together. They lie apart: the own ones survive a restart, and neither hide the other.
 */
import type { PeerKey } from '../base/ports.ts'
import type { EntryKey } from '../wire/entry.ts'
import type { EntryStore, FoundOffers, Offer, SearchRange } from './ports.ts'
import type { ParsedQuery } from './query-text.ts'
import { searchWithTags, type TagSearch } from './tag-search.ts'

/** In a cursor: this store has no more matches. */
const END = 'end'

export interface AllEntriesInit {
  self: PeerKey
  own: EntryStore
  others: EntryStore
  /** Leaves out the offers of others. */
  isBlocked?: (cid: string) => boolean
  /** Leaves out own entries. */
  isWithdrawn?: (entry: EntryKey) => boolean
  /** Undefined while no public share has tags. */
  tags?: () => TagSearch | undefined
}

export class AllEntries implements Pick<EntryStore, 'search' | 'byCid' | 'count'> {
  readonly #self: PeerKey
  readonly #own: EntryStore
  readonly #others: EntryStore
  readonly #tags: AllEntriesInit['tags']
  readonly #isShown: (offer: Offer) => boolean

  constructor({ self, own, others, isBlocked, isWithdrawn, tags }: AllEntriesInit) {
    this.#isShown = ({ provider, entry }) =>
      !(provider === self ? isWithdrawn?.(entry) : isBlocked?.(entry.cid))
    this.#self = self
    this.#own = own
    this.#tags = tags
    this.#others = others
  }

  /** Without a provider, `limit` applies to own entries and to those of others separately. */
  search(query: ParsedQuery, { limit, provider, cursor, usesTags }: SearchRange): FoundOffers {
    const search = (store: EntryStore, range: SearchRange): FoundOffers =>
      searchWithTags(store, usesTags && store === this.#own ? this.#tags?.() : undefined, query, range)
    if (provider === this.#self) return this.#shown(search(this.#own, { limit, cursor }))
    if (provider !== undefined) return this.#shown(search(this.#others, { limit, provider, cursor }))
    const [ownAt, othersAt] = cursor?.split(' ') ?? []
    const step = (store: EntryStore, at: string | undefined): FoundOffers =>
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
