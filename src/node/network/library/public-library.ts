/**
 * The public part of the library, for the catalog, gossip and floods. It always reads as the `public` viewer.
 */

import type { PeerKey } from '../../../base/ports.ts'
import type {
  FoundEntries,
  OwnCatalogPages,
  PageSet,
  ParsedQuery,
  ProviderEntry,
  SearchRange
} from '../../../catalog/index.ts'
import { MATCH_ALL_QUERY } from '../../../catalog/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { ListingState } from '../../../wire/listing.ts'
import type { Library } from './library.ts'
import type { FileIndex } from './ports.ts'
import { collectionOf } from './viewers.ts'

export interface PublicLibraryPorts {
  self: PeerKey
  library: Library
  index: FileIndex
  blockedCids(): string[]
  /**
   * Called when about `count` entries have changed.
   *
   * @param isWithdrawal - whether an entire share is no longer public, or a cid was blocked
   */
  onChanged(count: number, isWithdrawal: boolean): void
}

export class PublicLibrary implements OwnCatalogPages {
  readonly #ports: PublicLibraryPorts
  /** The announced sections of the file index, each with its number of rows. */
  #sections = new Map<string, number>()
  #count = 0
  #withdrawals = 0
  #isRefreshDue = false

  constructor(ports: PublicLibraryPorts) {
    this.#ports = ports
    ports.index.onChanged((section, count) => this.#onRows(section, count))
    ports.index.onDatabaseReset(() => this.#scheduleRefresh())
    ports.library.onRefresh(() => this.#scheduleRefresh())
  }

  search(query: ParsedQuery, range: SearchRange): FoundEntries {
    return this.#ports.library.search('public', query, range)
  }

  byCid(cid: string): ProviderEntry[] {
    const { self, library } = this.#ports
    return library.entriesWithCid('public', cid).map(entry => ({ provider: self, entry }))
  }

  /** Returns the number of announced files and folders. */
  count(): number {
    return this.#count
  }

  /** Returns the number of announced folder entries. */
  folderCount(): number {
    return this.#sections.entries().reduce((sum, [id, rows]) => sum + (collectionOf(id)[1] ? 0 : rows), 0)
  }

  entries(): Entry[] {
    return [...this.#ports.library.matchingEntries('public', MATCH_ALL_QUERY)].flat()
  }

  listing(): ListingState {
    return this.#ports.library.listingState('public')
  }

  /** Ids of the shares that publish music tags. */
  taggedShares(): string[] {
    return this.#ports.library.collections('public').flatMap(({ id, hasTags }) => (hasTags ? id : []))
  }

  /**
   * Whether it is still undetermined for any public share if its index rows from before the node started may
   * be served.
   */
  hasUndecidedShares(): boolean {
    return this.#ports.library.collections('public').some(({ isUndecided }) => isUndecided)
  }

  onBlocklistChanged(): void {
    this.#withdrawals++
    this.#ports.onChanged(1, true)
  }

  /**
   * Rebuilds the catalog pages. Repeats the build if content was withdrawn meanwhile, so that the result
   * never includes it.
   */
  async rebuildPages(keep: string[]): Promise<PageSet> {
    const { index, blockedCids } = this.#ports
    for (;;) {
      this.#refresh()
      // Leave the stored catalog pages unchanged, in case the shares become available again.
      if (this.#count === 0) return []
      const withdrawals = this.#withdrawals
      const pages = await index.updatePages({
        sections: [...this.#sections.keys()],
        blocked: blockedCids(),
        keep
      })
      this.#refresh()
      if (withdrawals === this.#withdrawals) return pages
    }
  }

  page(hash: string): Uint8Array | undefined {
    return this.#ports.index.page(hash)
  }

  #onRows(section: string, count: number): void {
    const { library, index, onChanged } = this.#ports
    if (!library.isAnnounced(section)) return
    const files = index.section(section)?.files ?? 0
    this.#count += files - (this.#sections.get(section) ?? 0)
    this.#sections.set(section, files)
    onChanged(count, false)
  }

  /**
   * Batches updates of the set of announced shares, because startup adds thousands of shares in one
   * event-loop tick.
   */
  #scheduleRefresh(): void {
    if (this.#isRefreshDue) return
    this.#isRefreshDue = true
    queueMicrotask(() => this.#refresh())
  }

  #refresh(): void {
    const { library, index, onChanged } = this.#ports
    const before = this.#sections
    this.#isRefreshDue = false
    this.#sections = new Map()
    for (const { id, files } of index.sections()) if (library.isAnnounced(id)) this.#sections.set(id, files)
    const rowsOnlyIn = (some: Map<string, number>, others: Map<string, number>): number =>
      some.entries().reduce((sum, [id, files]) => sum + (others.has(id) ? 0 : files), 0)
    const [added, removed] = [rowsOnlyIn(this.#sections, before), rowsOnlyIn(before, this.#sections)]
    this.#count = rowsOnlyIn(this.#sections, new Map())
    if (removed > 0) this.#withdrawals++
    if (added + removed > 0) onChanged(added + removed, removed > 0)
  }
}
