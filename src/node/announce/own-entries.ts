/**
 * Who hears of what this node shares: its catalog, which announces it to peers, the word index, and the DHT.
 */
import type { RefusedEntry } from '../../catalog/index.ts'
import type { Entry, EntryKey } from '../../wire/entry.ts'
import type { EntrySink } from '../share/share-ports.ts'
import type { ProviderRecords } from '../word-index/provider-records.ts'
import type { WordIndex } from '../word-index/word-index.ts'
import type { CatalogSync } from './catalog-sync.ts'

export interface OwnEntriesPorts {
  catalog: Pick<CatalogSync, 'change' | 'reconcile'>
  index: Pick<WordIndex, 'change'>
  /** Undefined without a DHT. */
  records: Pick<ProviderRecords, 'reconciled'> | undefined
  isBlocked(cid: string): boolean
  onError(error: unknown): void
}

export class OwnEntries implements EntrySink {
  readonly #ports: OwnEntriesPorts

  constructor(ports: OwnEntriesPorts) {
    this.#ports = ports
  }

  changed(offered: readonly Entry[], removed: readonly EntryKey[], queued?: number): RefusedEntry[] {
    const added = offered.filter(({ cid }) => !this.#ports.isBlocked(cid))
    const refused = this.#ports.catalog.change(added, removed, queued)
    this.#ports.index.change(added, removed)
    return refused
  }

  reconcile(isGone: (entry: Entry) => boolean): void {
    const { catalog, index, records, onError } = this.#ports
    const withdrawn = (entry: Entry): boolean => {
      const gone = isGone(entry) || this.#ports.isBlocked(entry.cid)
      if (gone) index.change([], [entry])
      return gone
    }
    catalog
      .reconcile(withdrawn)
      .then(() => records?.reconciled())
      .catch(onError)
  }
}
