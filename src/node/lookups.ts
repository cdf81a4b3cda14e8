import type { ListedEntry } from '../wire/entry.ts'
import type { BrowseOptions, Hit, SearchEvent, SearchOptions, SearchQuery } from './api/api.ts'
import { MAX_LISTED_ROWS } from './api/limits.ts'
import type { ProviderFinder } from './download/sources/provider-finder.ts'
import { cleanPath } from './listings/listings.ts'
import type { PeerFolders } from './listings/peer-folders.ts'
import { hitFolderRows } from './search/folder-rows.ts'
import type { ListedRows } from './search/listed-rows.ts'
import type { RunOptions, Searches } from './search/searches.ts'
import type { Targets } from './targets.ts'

export interface LookupsPorts extends Pick<RunOptions, 'findCopies'> {
  searches: Searches
  finder: ProviderFinder
  targets: Targets
  rows: ListedRows
  peerFolders: Pick<PeerFolders, 'entries'>
  /** Hashing gives way for a moment. */
  onUserWaits?(): void
}

export class Lookups {
  readonly #ports: LookupsPorts

  constructor(ports: LookupsPorts) {
    this.#ports = ports
  }

  async *search(
    request: SearchQuery,
    options: SearchOptions,
    listed: ListedRows = this.#ports.rows
  ): AsyncGenerator<SearchEvent> {
    const { searches, findCopies } = this.#ports
    const after = request.after === 'last' ? listed.nextOf(options.terminal) : request.after
    const from = request.from === undefined ? undefined : this.#ports.targets.peer(request.from)
    const events = searches.search({ ...request, after, from }, { ...options, findCopies })
    const rows = listed.begin(options.terminal, after)
    rows.noteSearch()
    const hits = new Map<number, Hit>()
    this.#ports.onUserWaits?.()
    try {
      for await (const event of events) {
        this.#ports.onUserWaits?.()
        if (event.type === 'done') {
          const folders = hitFolderRows(hits.values())
          for (const folder of folders) rows.set(folder.row, folder)
          if (event.next !== undefined) searches.skipRows(event.next, folders.length)
          rows.noteSearch(event)
        } else {
          if (event.row <= MAX_LISTED_ROWS) hits.set(event.row, event)
          const shown = event.providers.find(({ confirmed }) => confirmed) ?? event.providers[0]
          rows.set(event.row, { ...event, from: shown?.peerId })
          const peers = event.providers.map(({ peerId }) => peerId)
          const denied = event.providers.flatMap(provider => (provider.denied ? [provider.peerId] : []))
          this.#ports.finder.name(event.cid, peers, denied)
        }
        yield event
      }
    } finally {
      rows.saveSoon()
    }
  }

  async *browse(
    target: string,
    options: BrowseOptions,
    rows = this.#ports.rows
  ): AsyncGenerator<ListedEntry> {
    const { terminal, ...asked } = options
    const { peer, path } = await this.#ports.targets.place(target, { ...options, rows })
    const entries = this.#ports.peerFolders.entries(peer, cleanPath(path), asked)
    yield* terminal === undefined ? entries : rows.number(entries, peer, options)
  }
}
