import type { Clock, PeerKey } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import type { ParsedQuery } from '../catalog/index.ts'
import type { FolderResult, ResultRow, SearchDoneEvent } from '../search/index.ts'
import type { ListedEntry } from '../wire/entry.ts'
import type { BrowseOptions, Hit, SearchEvent, SearchOptions, SearchQuery } from './api/api.ts'
import { MAX_LISTED_ROWS } from './api/limits.ts'
import type { ProviderFinder } from './download/sources/provider-finder.ts'
import type { FolderInspector, InspectOptions } from './listings/folder-inspector.ts'
import { cleanPath } from './listings/listings.ts'
import type { LocalCopySearch } from './listings/local-copy-search.ts'
import type { PeerFolders } from './listings/peer-folders.ts'
import type { SavedResultRow } from './node-ports.ts'
import { candidateFolders, folderResults } from './search/folder-results.ts'
import { hitFolderRows } from './search/folder-rows.ts'
import { HIDDEN_LIST_TERMINAL_ID, type ListedRows } from './search/listed-rows.ts'
import { foldersForRows, type RowContext, type RowNumbering, resultRows } from './search/result-rows.ts'
import { withExclusions } from './search/search-request.ts'
import type { InternalSearchOptions, Searches } from './search/searches.ts'
import type { Targets } from './targets.ts'
import { withFlushMarks } from './timing/with-flush-marks.ts'

/** How long new hits wait for the end of their result page before they are shown in provisional rows, ms. */
const PROVISIONAL_MS = 400
const MAX_NUMBERINGS = 64

export interface LookupsPorts extends Pick<InternalSearchOptions, 'findCopies'> {
  searches: Searches
  finder: ProviderFinder
  targets: Targets
  rows: ListedRows
  peerFolders: Pick<PeerFolders, 'entries'>
  places: Pick<FolderInspector, 'inspect'>
  /** Returns the path at which this node shares a cid, if any. */
  sharedPathOf(cid: string, options: SearchOptions): string | undefined
  findDownloaded?: LocalCopySearch['findIntact']
  isConnected(peer: PeerKey): boolean
  clock: Clock
  offlineMembers(): NonNullable<SearchDoneEvent['offlineMembers']>
  /** Called with the cids of a result page when the page is complete. */
  onCidsFound?(cids: ReadonlySet<string>): void
  /** Called while a user waits for a search, so that hashing pauses briefly. */
  onUserWaits?(): void
}

export class Lookups {
  readonly #ports: LookupsPorts
  /** The row numbering of each unfinished search, by continuation token. */
  readonly #numberings = new Map<string, RowNumbering>()

  constructor(ports: LookupsPorts) {
    this.#ports = ports
  }

  async *search(
    request: SearchQuery,
    options: SearchOptions,
    listed: ListedRows = this.#ports.rows
  ): AsyncGenerator<SearchEvent> {
    const { searches, findCopies, sharedPathOf, offlineMembers, clock } = this.#ports
    const after = request.after === 'last' ? listed.continuationTokenOf(options.terminal) : request.after
    const from = request.from === undefined ? undefined : this.#ports.targets.resolvePeer(request.from)
    const accepts = withExclusions(request, options.accepts, cid => sharedPathOf(cid, options) !== undefined)
    const suggests = options.terminal !== HIDDEN_LIST_TERMINAL_ID
    const events = searches.search({ ...request, after, from }, { ...options, accepts, findCopies, suggests })
    const isDescribed = request.group === true || request.folders === true || request.rows === true
    const query = isDescribed ? searches.queryOf({ ...request, after }) : undefined
    const rows = listed.beginList(options.terminal, after)
    rows.recordSearch()
    const hits = new Map<number, Hit>()
    let view = query && request.rows ? this.#rowContext(query, { ...request, after }, options) : undefined
    let latest: Hit | undefined
    this.#ports.onUserWaits?.()
    try {
      for await (const event of view ? withFlushMarks(events, clock, PROVISIONAL_MS) : events) {
        this.#ports.onUserWaits?.()
        if (event === undefined) {
          if (view === undefined || latest === undefined) continue
          const shown = provisionalRows([...hits.values()], view)
          rows.replace(view.earlier.last, shown)
          yield { ...latest, type: 'hit-updated', rows: shown }
          continue
        }
        if (event.type === 'done') {
          const absent = query ? unreachablePeersIn(event) : new Set<PeerKey>()
          const inspectOptions = { ...options, offline: request.offline, absent }
          const results =
            view && (await this.#buildResultRows([...hits.values()], view, event, inspectOptions))
          if (view && results) rows.replace(view.earlier.last, results)
          // Grouped results number only the folders that they show, so that a mistyped row number cannot download an entire
          // share.
          const numbered = request.group || request.rows ? [] : hitFolderRows(hits.values())
          const folders =
            query &&
            !view &&
            (await this.#buildFolderResults([...hits.values()], query, numbered, inspectOptions))
          const shown = new Set((folders || numbered).map(({ row }) => row))
          for (const folder of numbered) rows.set(folder.row, { ...folder, isHidden: !shown.has(folder.row) })
          if (event.next !== undefined) searches.skipRows(event.next, numbered.length)
          rows.recordSearch(event)
          this.#ports.onCidsFound?.(new Set(hits.values().map(({ cid }) => cid)))
          const offline = offlineMembers().map(each =>
            request.offline ? each : { peerId: each.peerId, nickname: each.nickname }
          )
          yield {
            ...event,
            ...(folders && { folders }),
            ...(results && { rows: results }),
            ...(offline.length > 0 && { offlineMembers: offline })
          }
          continue
        }
        // An update event may concern a hit on an earlier result page.
        if ((view || event.row <= MAX_LISTED_ROWS) && (event.type === 'hit' || hits.has(event.row)))
          hits.set(event.row, event)
        if (view === undefined) rows.set(event.row, savedHit(event))
        else if (request.all && hits.size >= MAX_LISTED_ROWS) {
          // Beyond MAX_LISTED_ROWS, search hits are no longer grouped into result rows; each is printed on arrival, with its own
          // number.
          for (const hit of hits.values()) rows.set(hit.row, savedHit(hit))
          view = undefined
        }
        // An empty `rows` array signals to the client that the hits' numbers are not the row numbers for `get`.
        const start = view && latest === undefined && { rows: [] }
        latest = event
        const peers = event.providers.map(({ peerId }) => peerId)
        const denied = event.providers.flatMap(provider => (provider.denied ? [provider.peerId] : []))
        this.#ports.finder.addHints(event.cid, peers, denied)
        yield { ...event, ...start }
      }
    } finally {
      rows.saveSoon()
    }
  }

  #rowContext(
    query: ParsedQuery,
    { after = '', all = false }: SearchQuery,
    options: SearchOptions
  ): RowContext {
    const paths = new Map<string, string | undefined>()
    return {
      query,
      numbersAllMatches: all,
      earlier: this.#numberings.get(after) ?? { last: 0, folders: new Map() },
      isConnected: this.#ports.isConnected,
      localPathOf: cid =>
        (paths.has(cid) ? paths : paths.set(cid, this.#ports.sharedPathOf(cid, options))).get(cid)
    }
  }

  async #buildResultRows(
    hits: Hit[],
    view: RowContext,
    { next }: SearchDoneEvent,
    options: InspectOptions
  ): Promise<ResultRow[]> {
    const isOwn = (cid: string): boolean => view.localPathOf(cid) !== undefined
    const folderInfo = await this.#ports.places.inspect(foldersForRows(hits, view.query), {
      ...options,
      isOwn
    })
    const isConnected = (peer: PeerKey): boolean => view.isConnected(peer) && !options.absent.has(peer)
    const cids = [...hits.map(({ cid }) => cid), ...folderInfo.flatMap(folder => [...(folder.cids ?? [])])]
    const downloaded = options.publicOnly ? undefined : await this.#ports.findDownloaded?.(cids)
    const localPathOf = (cid: string): string | undefined =>
      view.localPathOf(cid) ?? downloaded?.get(cid)?.path
    const { rows, numbering } = resultRows(hits, folderInfo, { ...view, isConnected, localPathOf })
    if (next !== undefined) setMostRecent(this.#numberings, next, numbering, MAX_NUMBERINGS)
    return rows
  }

  /** @param numbered - the folders that already have a row number; newly numbered folders are appended to it */
  async #buildFolderResults(
    hits: readonly Hit[],
    query: ParsedQuery,
    numbered: Array<SavedResultRow & { row: number }>,
    options: InspectOptions
  ): Promise<FolderResult[]> {
    const last = hits.at(-1)?.row ?? 0
    if (last >= MAX_LISTED_ROWS) return []
    const byTarget = new Map(numbered.map(({ cid, row }) => [cid, row]))
    const results = folderResults(await this.#ports.places.inspect(candidateFolders(hits, query), options))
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
    const { terminal, ...browseOptions } = options
    const { peer, path } = await this.#ports.targets.resolvePeerPath(target, { ...options, rows })
    const entries = this.#ports.peerFolders.entries(peer, cleanPath(path), browseOptions)
    yield* terminal === undefined ? entries : rows.numberEntries(entries, peer, options)
  }
}

/** Builds result rows without querying any peer, so the folders have no totals. */
function provisionalRows(hits: Hit[], view: RowContext): ResultRow[] {
  const folderInfo = foldersForRows(hits, view.query).map(folder => ({
    ...folder,
    isReachable: folder.provider.confirmed || view.isConnected(folder.provider.peerId)
  }))
  return resultRows(hits, folderInfo, view).rows
}

function savedHit(hit: Hit): SavedResultRow {
  const shown = hit.providers.find(({ confirmed }) => confirmed) ?? hit.providers[0]
  return { ...hit, from: shown?.peerId, path: shown?.path ?? hit.path }
}

function unreachablePeersIn({ gaps }: SearchDoneEvent): Set<string> {
  return new Set(
    gaps.flatMap(({ reason, peers }) => (reason === 'unreachable' ? peers.map(({ peerId }) => peerId) : []))
  )
}
