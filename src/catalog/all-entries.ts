/**
 * Own entries and those of others together. They lie apart: the own ones survive a restart, and neither hide the other.
 */
import type { PeerKey } from '../base/ports.ts'
import type { EntryStore, FoundEntries, ProviderEntry, SearchRange } from './ports.ts'
import { type ParsedQuery, requiredTags } from './query-text.ts'

/** In a cursor: this store has no more matches. */
const END = 'end'

type Entries = Pick<EntryStore, 'search' | 'byCid' | 'count'>

export interface AllEntriesInit {
  self: PeerKey
  own: Entries
  others: Entries
  /** The lists of offline members. */
  kept?: Entries | undefined
  isBlocked?: (cid: string) => boolean
}

export class AllEntries implements Entries {
  readonly #self: PeerKey
  readonly #own: Entries
  /** Those of others. */
  readonly #others: Entries[]
  readonly #isShown: (offer: ProviderEntry) => boolean

  constructor({ self, own, others, kept, isBlocked }: AllEntriesInit) {
    this.#isShown = ({ entry }) => !isBlocked?.(entry.cid)
    this.#self = self
    this.#own = own
    this.#others = kept === undefined ? [others] : [others, kept]
  }

  /** Without a provider, `limit` applies to each store separately. */
  search(query: ParsedQuery, { limit, provider, cursor, usesTags }: SearchRange): FoundEntries {
    // The entries of others have no tags.
    const search = (store: Entries, range: SearchRange): FoundEntries =>
      store === this.#own || requiredTags(query).size === 0
        ? store.search(query, { ...range, usesTags })
        : { offers: [] }
    if (provider === this.#self) return this.#shown(search(this.#own, { limit, cursor }))
    if (provider !== undefined)
      return this.#shown(search(this.#storeOf(provider), { limit, provider, cursor }))
    const cursors = cursor?.split(' ') ?? []
    const steps = [this.#own, ...this.#others].map(
      (store, i): FoundEntries =>
        cursors[i] === END ? { offers: [] } : this.#shown(search(store, { limit, cursor: cursors[i] }))
    )
    return {
      offers: steps.flatMap(({ offers }) => offers),
      ...(steps.some(step => step.cursor !== undefined) && {
        cursor: steps.map(step => step.cursor ?? END).join(' ')
      }),
      ...(steps.some(({ isFailed }) => isFailed) && { isFailed: true })
    }
  }

  #storeOf(provider: PeerKey): Entries {
    if (provider === this.#self) return this.#own
    return this.#others.findLast(store => store.count(provider) > 0) ?? (this.#others[0] as Entries)
  }

  #shown(found: FoundEntries): FoundEntries {
    return { ...found, offers: found.offers.filter(this.#isShown) }
  }

  byCid(cid: string): ProviderEntry[] {
    return [this.#own, ...this.#others].flatMap(store => store.byCid(cid)).filter(this.#isShown)
  }

  count(provider?: PeerKey): number {
    if (provider !== undefined) return this.#storeOf(provider).count(provider)
    return this.#others.reduce((sum, store) => sum + store.count(), this.#own.count())
  }
}
