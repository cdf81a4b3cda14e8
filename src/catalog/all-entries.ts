/**
 * Own entries and those of others together. They lie apart: the own ones survive a restart, and neither hide the other.
 */
import type { PeerKey } from '../base/ports.ts'
import type { EntryStore, Offer } from './ports.ts'
import type { ParsedQuery } from './query-text.ts'

export class AllEntries implements Pick<EntryStore, 'search' | 'byCid' | 'count'> {
  readonly #self: PeerKey
  readonly #own: EntryStore
  readonly #others: EntryStore
  readonly #isShown: (offer: Offer) => boolean

  /** @param stores.isBlocked - takes a cid, whose offers are then left out */
  constructor({
    self,
    own,
    others,
    isBlocked
  }: { self: PeerKey; own: EntryStore; others: EntryStore; isBlocked?: (cid: string) => boolean }) {
    this.#isShown = ({ entry }) => isBlocked?.(entry.cid) !== true
    this.#self = self
    this.#own = own
    this.#others = others
  }

  search(query: ParsedQuery, limit: number, provider?: PeerKey, onCut?: () => void): Offer[] {
    if (provider === this.#self) return this.#own.search(query, limit, undefined, onCut)
    if (provider != null) return this.#others.search(query, limit, provider, onCut).filter(this.#isShown)
    const own = this.#own.search(query, limit, undefined, onCut)
    const found = [...own, ...this.#others.search(query, limit, undefined, onCut).filter(this.#isShown)]
    if (found.length > limit) onCut?.()
    return found.sort((a, b) => b.entry.modified - a.entry.modified).slice(0, limit)
  }

  byCid(cid: string): Offer[] {
    return [...this.#own.byCid(cid), ...this.#others.byCid(cid).filter(this.#isShown)]
  }

  count(provider?: PeerKey): number {
    return provider == null
      ? this.#own.count() + this.#others.count()
      : (provider === this.#self ? this.#own : this.#others).count(provider)
  }
}
