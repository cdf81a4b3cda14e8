/**
 * The provider entries from recent hits. They substitute for the catalog if a provider's catalog is not
 * cached, and are unverified.
 */
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { EntryStore, ProviderEntry } from '../../../catalog/index.ts'

/** The maximum number of cids, whose entries take about 5 MB. */
const MAX_CIDS = 10_000
const MAX_PROVIDERS_PER_CID = 8

export class RecentHitEntries implements Pick<EntryStore, 'byCid'> {
  readonly #catalog: Pick<EntryStore, 'byCid'>
  readonly #entries = new Map<string, ProviderEntry[]>()

  constructor(catalog: Pick<EntryStore, 'byCid'>) {
    this.#catalog = catalog
  }

  add(providerEntry: ProviderEntry): void {
    const others =
      this.#entries
        .get(providerEntry.entry.cid)
        ?.filter(({ provider }) => provider !== providerEntry.provider) ?? []
    setMostRecent(
      this.#entries,
      providerEntry.entry.cid,
      [providerEntry, ...others].slice(0, MAX_PROVIDERS_PER_CID),
      MAX_CIDS
    )
  }

  clear(): void {
    this.#entries.clear()
  }

  /** Yields the entries from recent hits, excluding the catalog's. */
  *values(): Generator<ProviderEntry, undefined> {
    for (const entries of this.#entries.values()) yield* entries
  }

  /** Returns the catalog's entries for a cid, followed by those from recent hits. */
  byCid(cid: string): ProviderEntry[] {
    const cached = this.#catalog.byCid(cid)
    const recent = this.#entries.get(cid) ?? []
    return [
      ...cached,
      ...recent.filter(({ provider }) => !cached.some(providerEntry => providerEntry.provider === provider))
    ]
  }
}
