/**
 * The offers in recent hits. They stand in for the catalog where a provider is not cached, and are only claims.
 */
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { EntryStore, ProviderEntry } from '../../catalog/index.ts'

/** About 5 MB. */
const MAX_CIDS = 10_000
const MAX_OFFERS = 8

export class RecentHitEntries implements Pick<EntryStore, 'byCid'> {
  readonly #catalog: Pick<EntryStore, 'byCid'>
  readonly #offers = new Map<string, ProviderEntry[]>()

  constructor(catalog: Pick<EntryStore, 'byCid'>) {
    this.#catalog = catalog
  }

  add(offer: ProviderEntry): void {
    const others =
      this.#offers.get(offer.entry.cid)?.filter(({ provider }) => provider !== offer.provider) ?? []
    setMostRecent(this.#offers, offer.entry.cid, [offer, ...others].slice(0, MAX_OFFERS), MAX_CIDS)
  }

  /** Without those of the catalog. */
  *values(): Generator<ProviderEntry, undefined> {
    for (const offers of this.#offers.values()) yield* offers
  }

  /** Those of the catalog first. */
  byCid(cid: string): ProviderEntry[] {
    const cached = this.#catalog.byCid(cid)
    const recent = this.#offers.get(cid) ?? []
    return [...cached, ...recent.filter(({ provider }) => !cached.some(offer => offer.provider === provider))]
  }
}
