/**
 * Matches saved searches against providers whose catalogs are not cached, without revealing the queries. It
 * reads the catalog pages of uncached neighbours, retaining only the page hashes, and has other providers
 * confirm the entries that their announcements hint at.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { KnownProvider } from '../../../catalog/index.ts'
import type { FindResponse } from '../../../search/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { CatalogSync } from '../../network/announce/catalog-sync.ts'
import { PeerTasks } from '../../network/restricted/peer-tasks.ts'
import type { ProviderQueries } from '../../network/search/provider-queries.ts'

/**
 * The maximum delay between two reads of one provider's catalog, in ms. A large provider announces no more
 * often than this.
 */
const MAX_READ_DELAY_MS = 10_000
/**
 * The maximum number of announced cids that await their providers' confirmation. Further cids are ignored,
 * because saved searches already report incomplete coverage for those providers.
 */
const MAX_HINTS = 1_000

export interface SavedSearchPageReaderPorts {
  clock: Clock
  catalog: Pick<CatalogSync, 'readPages'>
  finds: Pick<ProviderQueries, 'findInBackground'>
  isNeighbour(peer: PeerKey): boolean
  onEntries(provider: PeerKey, entries: readonly Entry[]): void
  onError(error: unknown): void
}

export class SavedSearchPageReader {
  readonly #ports: SavedSearchPageReaderPorts
  /**
   * The hashes of the catalog pages read from each provider. `seq` is the sequence number of the last catalog
   * head whose pages were all read.
   */
  #read = new Map<PeerKey, { hashes: Set<string>; seq?: number }>()
  readonly #hints = new Map<string, { provider: PeerKey; cid: string }>()
  readonly #reading: PeerTasks
  readonly #confirming: PeerTasks

  constructor(ports: SavedSearchPageReaderPorts) {
    this.#ports = ports
    this.#reading = new PeerTasks(
      ports.clock,
      (peer, signal) => this.#readPages(peer, signal),
      ports.onError,
      MAX_READ_DELAY_MS
    )
    this.#confirming = new PeerTasks(
      ports.clock,
      (peer, signal) => this.#confirm(peer, signal),
      ports.onError,
      MAX_READ_DELAY_MS
    )
  }

  async stop(): Promise<void> {
    await Promise.all([this.#reading.stop(), this.#confirming.stop()])
  }

  canRead({ peer }: KnownProvider): boolean {
    return this.#ports.isNeighbour(peer)
  }

  hasRead({ peer, seq }: KnownProvider): boolean {
    return (this.#read.get(peer)?.seq ?? -1) >= seq
  }

  /**
   * @param uncached - all providers whose catalog pages must be fetched; the state of any other provider is
   * discarded
   */
  update(uncached: readonly KnownProvider[]): void {
    const peers = new Set(uncached.map(({ peer }) => peer))
    for (const peer of this.#read.keys()) if (!peers.has(peer)) this.#read.delete(peer)
    for (const provider of uncached)
      if (this.canRead(provider) && !this.hasRead(provider)) this.#reading.schedule(provider.peer)
  }

  /**
   * Forgets which catalog pages were read, because a new saved search has not been matched against any of
   * them.
   */
  reset(): void {
    this.#read = new Map()
  }

  /**
   * Queues unverified entries from announcements for confirmation by their provider, because any peer could
   * have forged them.
   */
  onUnverifiedEntries(provider: PeerKey, entries: readonly Entry[]): void {
    if (this.#ports.isNeighbour(provider) && this.#read.has(provider)) return
    for (const { cid } of entries) {
      if (this.#hints.size === MAX_HINTS) return
      this.#hints.set(`${provider} ${cid}`, { provider, cid })
      this.#confirming.schedule(provider)
    }
  }

  async #readPages(peer: PeerKey, signal: AbortSignal): Promise<void> {
    const { catalog, onEntries } = this.#ports
    const read = this.#read.get(peer) ?? { hashes: new Set<string>() }
    this.#read.set(peer, read)
    const reader = {
      selectPages: (hashes: readonly string[]) => {
        read.hashes = read.hashes.intersection(new Set(hashes))
        return hashes.filter(hash => !read.hashes.has(hash))
      },
      onPage: (hash: string, entries: Entry[]) => {
        onEntries(peer, entries)
        read.hashes.add(hash)
      }
    }
    const { head, isWhole } = await catalog.readPages(peer, reader, signal)
    if (isWhole && head !== undefined) read.seq = head.seq
  }

  async #confirm(peer: PeerKey, signal: AbortSignal): Promise<void> {
    const { finds, onEntries } = this.#ports
    let isReachable = true
    for (const [key, { provider, cid }] of this.#hints) {
      if (provider !== peer) continue
      const response: FindResponse | undefined = isReachable
        ? await finds.findInBackground(peer, { text: `cid:${cid}`, limit: 10 }, signal)
        : undefined
      if (response?.kind === 'busy') return this.#confirming.schedule(peer)
      this.#hints.delete(key)
      isReachable = response?.kind === 'found'
      if (response?.kind === 'found') onEntries(peer, response.entries)
    }
  }
}
