import type { ParsedQuery } from '../catalog/index.ts'
import type { FolderResult, SearchDone } from '../search/index.ts'
import type { ListedEntry } from '../wire/entry.ts'
import type { BrowseOptions, Hit, SearchEvent, SearchOptions, SearchQuery } from './api/api.ts'
import { MAX_LISTED_ROWS } from './api/limits.ts'
import type { ProviderFinder } from './download/sources/provider-finder.ts'
import type { FolderPlaces, PlacesOptions } from './listings/folder-places.ts'
import { cleanPath } from './listings/listings.ts'
import type { PeerFolders } from './listings/peer-folders.ts'
import type { SavedRow } from './node-ports.ts'
import { folderResults, namedFolders } from './search/folder-results.ts'
import { hitFolderRows } from './search/folder-rows.ts'
import { type ListedRows, UNLISTED } from './search/listed-rows.ts'
import { acceptsWithout } from './search/search-request.ts'
import type { RunOptions, Searches } from './search/searches.ts'
import type { Targets } from './targets.ts'

export interface LookupsPorts extends Pick<RunOptions, 'findCopies'> {
  searches: Searches
  finder: ProviderFinder
  targets: Targets
  rows: ListedRows
  peerFolders: Pick<PeerFolders, 'entries'>
  places: Pick<FolderPlaces, 'of'>
  /** Whether this node shares a cid. */
  isOwn(cid: string, options: SearchOptions): boolean
  offlineMembers(): NonNullable<SearchDone['offlineMembers']>
  /** A page has ended. */
  onFound?(cids: ReadonlySet<string>): void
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
    const { searches, findCopies, isOwn, offlineMembers } = this.#ports
    const after = request.after === 'last' ? listed.nextOf(options.terminal) : request.after
    const from = request.from === undefined ? undefined : this.#ports.targets.peer(request.from)
    const accepts = acceptsWithout(request, options.accepts, cid => isOwn(cid, options))
    const suggests = options.terminal !== UNLISTED
    const events = searches.search({ ...request, after, from }, { ...options, accepts, findCopies, suggests })
    const isDescribed = request.group === true || request.folders === true
    const query = isDescribed ? searches.queryOf({ ...request, after }) : undefined
    const rows = listed.begin(options.terminal, after)
    rows.noteSearch()
    const hits = new Map<number, Hit>()
    this.#ports.onUserWaits?.()
    try {
      for await (const event of events) {
        this.#ports.onUserWaits?.()
        if (event.type === 'done') {
          // A grouped list numbers only the folders that it shows, so a mistyped row cannot fetch a whole share.
          const numbered = request.group === true ? [] : hitFolderRows(hits.values())
          const folders =
            query &&
            (await this.#folders([...hits.values()], query, numbered, {
              ...options,
              offline: request.offline,
              absent: absentIn(event)
            }))
          const shown = new Set((folders ?? numbered).map(({ row }) => row))
          for (const folder of numbered) rows.set(folder.row, { ...folder, isHidden: !shown.has(folder.row) })
          if (event.next !== undefined) searches.skipRows(event.next, numbered.length)
          rows.noteSearch(event)
          this.#ports.onFound?.(new Set(hits.values().map(({ cid }) => cid)))
          const offline = offlineMembers().map(each =>
            request.offline ? each : { peerId: each.peerId, nickname: each.nickname }
          )
          yield {
            ...event,
            ...(folders && { folders }),
            ...(offline.length > 0 && { offlineMembers: offline })
          }
          continue
        }
        // An update may concern a row of an earlier page.
        if (event.row <= MAX_LISTED_ROWS && (event.type === 'hit' || hits.has(event.row)))
          hits.set(event.row, event)
        const shown = event.providers.find(({ confirmed }) => confirmed) ?? event.providers[0]
        rows.set(event.row, { ...event, from: shown?.peerId, path: shown?.path ?? event.path })
        const peers = event.providers.map(({ peerId }) => peerId)
        const denied = event.providers.flatMap(provider => (provider.denied ? [provider.peerId] : []))
        this.#ports.finder.name(event.cid, peers, denied)
        yield event
      }
    } finally {
      rows.saveSoon()
    }
  }

  /** @param numbered - the folders that have a row number. Those that need another are appended. */
  async #folders(
    hits: readonly Hit[],
    query: ParsedQuery,
    numbered: Array<SavedRow & { row: number }>,
    options: PlacesOptions
  ): Promise<FolderResult[]> {
    const last = hits.at(-1)?.row ?? 0
    if (last >= MAX_LISTED_ROWS) return []
    const byTarget = new Map(numbered.map(({ cid, row }) => [cid, row]))
    const results = folderResults(await this.#ports.places.of(namedFolders(hits, query), options))
    return results.flatMap(result => {
      const { target, name, size = 0 } = result
      const known = result.row ?? byTarget.get(target)
      const row = known ?? last + numbered.length + 1
      if (known === undefined) numbered.push({ row, cid: target, name, size })
      return row > MAX_LISTED_ROWS ? [] : { ...result, row }
    })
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

function absentIn({ gaps }: SearchDone): Set<string> {
  return new Set(
    gaps.flatMap(({ reason, peers }) => (reason === 'unreachable' ? peers.map(({ peerId }) => peerId) : []))
  )
}
