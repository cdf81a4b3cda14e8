/**
 * The public part of the library, for the catalog, gossip and floods. It always reads as the `public` viewer.
 */

import type { Clock, PeerKey } from '../../../base/ports.ts'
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
import { KEEP_ALIVE, sleep } from '../../timing/timers.ts'
import type { Library } from './library.ts'
import type { FileIndex } from './ports.ts'
import { collectionOf, entriesSection } from './viewers.ts'

/** The pause before the catalog pages are built again after repeated withdrawals, in ms. A guess. */
const REBUILD_PAUSE_MS = 250

export interface PublicLibraryPorts {
  self: PeerKey
  clock: Clock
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
  readonly #sections = new Map<string, number>()
  #count = 0
  #withdrawals = 0
  /** The collections whose visibility may have changed. Undefined among them stands for all. */
  readonly #stale = new Set<string | undefined>()

  constructor(ports: PublicLibraryPorts) {
    this.#ports = ports
    ports.index.onChanged((section, count) => this.#onRows(section, count))
    ports.index.onDatabaseReset(() => this.#scheduleRefresh())
    ports.library.onRefresh(collection => this.#scheduleRefresh(collection))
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
    return this.#ports.library.taggedCollections('public')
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
    const { index, blockedCids, clock } = this.#ports
    this.#refresh()
    for (let attempt = 1; ; attempt++) {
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

      // In a series of withdrawals, every build but the last is discarded.
      if (attempt > 1) await sleep(clock, REBUILD_PAUSE_MS, KEEP_ALIVE)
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
  #scheduleRefresh(collection?: string): void {
    if (this.#stale.size === 0) queueMicrotask(() => this.#refreshStale())
    this.#stale.add(collection)
  }

  #refreshStale(): void {
    const stale = [...this.#stale]
    this.#stale.clear()

    const isPartial = stale.every(id => id !== undefined)
    this.#refresh(isPartial ? stale.flatMap(id => [id, entriesSection(id)]) : undefined)
  }

  /** @param only - the sections to check; all by default */
  #refresh(only?: readonly string[]): void {
    const { library, index, onChanged } = this.#ports
    const ids = only ?? new Set([...this.#sections.keys(), ...Array.from(index.sections(), ({ id }) => id)])

    let added = 0
    let removed = 0
    for (const id of ids) {
      const section = index.section(id)
      const before = this.#sections.get(id)
      const files = section && library.isAnnounced(id) ? section.files : undefined
      this.#count += (files ?? 0) - (before ?? 0)

      if (files === undefined) this.#sections.delete(id)
      else this.#sections.set(id, files)

      if (files === undefined) removed += before ?? 0
      else if (before === undefined) added += files
    }

    if (removed > 0) this.#withdrawals++
    if (added + removed > 0) onChanged(added + removed, removed > 0)
  }
}
