import type { SearchDoneEvent } from '../../../search/index.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import type { BrowseOptions, Hit, SearchEvent, SearchOptions, SearchQuery } from '../../api/api.ts'
import { ALL_PEERS } from '../../api/limits.ts'
import type { SearchableCopies } from '../../network/library/text-ports.ts'
import { HIDDEN_LIST_TERMINAL_ID, type ListedRows } from '../../network/search/listed-rows.ts'
import { withExclusions } from '../../network/search/search-request.ts'
import type { Searches } from '../../network/search/searches.ts'
import type { ProviderFinder } from '../download/sources/provider-finder.ts'
import { cleanPath } from '../listings/listings.ts'
import type { LocalCopySearch } from '../listings/local-copy-search.ts'
import { type NetworkSharesPorts, networkShares } from '../listings/network-shares.ts'
import type { PeerFolders } from '../listings/peer-folders.ts'
import { CollectedPage } from '../results/collected-page.ts'
import { withFolders, withNumberedHits } from '../results/hit-events.ts'
import { RowEvents, type RowEventsPorts } from '../results/row-events.ts'
import { SimilarPages } from '../results/similar-pages.ts'
import type { Targets } from '../targets.ts'

export interface LookupsPorts extends RowEventsPorts {
  findCopies: LocalCopySearch['matchingEntries']
  copyText: SearchableCopies
  searches: Searches
  finder: ProviderFinder
  targets: Targets
  rows: ListedRows
  peerFolders: Pick<PeerFolders, 'entries'>
  network: NetworkSharesPorts
  offlineMembers(): NonNullable<SearchDoneEvent['offlineMembers']>
  /** Called with the cids of a result page when the page is complete. */
  onCidsFound(cids: ReadonlySet<string>): void
  /** Called while a user waits for a search, so that hashing pauses briefly. */
  onUserWaits(): void
}

export class Lookups {
  readonly #ports: LookupsPorts
  readonly #rowEvents: RowEvents
  readonly #similarPages = new SimilarPages()

  constructor(ports: LookupsPorts) {
    this.#ports = ports
    this.#rowEvents = new RowEvents(ports)
  }

  async *search(
    given: SearchQuery,
    options: SearchOptions,
    listed: ListedRows = this.#ports.rows
  ): AsyncGenerator<SearchEvent> {
    const { searches, targets, findCopies, sharedPathOf, onUserWaits, onCidsFound } = this.#ports
    const after =
      given.after === 'last'
        ? listed.continuationTokenOf(options.terminal)
        : (given.after ?? given.similar ?? given.inside)
    const from = given.from === undefined ? undefined : targets.resolvePeer(given.from)
    const request = { ...given, after, from }

    const page = new CollectedPage(request, options, listed.beginList(options.terminal, after))
    const held = this.#similarPages.heldPage(after, options)
    if (held !== undefined) {
      page.list.recordSearch(held)
      return yield { ...held, ...this.#offlineMembersFor(request) }
    }

    const events = searches.search(request, {
      ...options,
      accepts: withExclusions(request, options.accepts, cid => sharedPathOf(cid, options) !== undefined),
      // A script that searches for files to fetch does not expect hits for those that it has fetched.
      findCopies: query => findCopies(query, request.rows === true),
      copyText: this.#ports.copyText,
      suggests: options.terminal !== HIDDEN_LIST_TERMINAL_ID,
      onLocations: request.rows || request.group || request.folders ? page.addLocations : undefined
    })

    const { isSimilar, isNearby } = searches.kindOf(request)
    page.isNearby = isNearby

    page.list.recordSearch()
    onUserWaits()
    try {
      for await (const found of this.#withResults(events, page)) {
        const event = isSimilar ? this.#similarPages.present(found, request, options) : found
        onUserWaits()
        if (event.type === 'done') {
          page.list.recordSearch(event)
          onCidsFound(new Set(page.hits.map(({ cid }) => cid)))
          yield { ...event, ...this.#offlineMembersFor(request), ...this.#nicknamesFor(request, event) }
        } else {
          this.#rememberProviders(event)
          yield event
        }
      }
    } finally {
      page.list.saveSoon()
    }
  }

  /** Adds the requested kind of result: rows for people, hits and folders for pipes, or hits alone. */
  #withResults(events: AsyncIterable<SearchEvent>, page: CollectedPage): AsyncIterable<SearchEvent> {
    const { searches } = this.#ports
    const { request } = page
    if (request.rows) return this.#rowEvents.addTo(events, page, searches.queryOf(request))
    if (request.group || request.folders)
      return withFolders(events, page, searches.queryOf(request), this.#ports)
    return withNumberedHits(events, page, searches)
  }

  #rememberProviders({ cid, providers }: Hit): void {
    const denied = providers.flatMap(provider => (provider.denied ? [provider.peerId] : []))
    this.#ports.finder.addHints(
      cid,
      providers.map(({ peerId }) => peerId),
      denied
    )
  }

  #nicknamesFor(
    { rows, trace }: SearchQuery,
    { stages }: Pick<SearchDoneEvent, 'stages'>
  ): Pick<SearchDoneEvent, 'nicknames'> {
    if (!rows || !trace) return {}

    const peers = stages.flatMap(({ visits = [] }) => visits.map(({ peer }) => peer))
    return {
      nicknames: Object.fromEntries(peers.map(peer => [peer, this.#ports.network.nicknameOf(peer) ?? '']))
    }
  }

  #offlineMembersFor({ offline }: SearchQuery): Pick<SearchDoneEvent, 'offlineMembers'> {
    const members = this.#ports.offlineMembers()
    if (members.length === 0) return {}
    return {
      offlineMembers: offline ? members : members.map(({ peerId, nickname }) => ({ peerId, nickname }))
    }
  }

  async *browse(
    target: string,
    options: BrowseOptions,
    rows = this.#ports.rows
  ): AsyncGenerator<ListedEntry> {
    const { terminal, ...browseOptions } = options
    if (target === ALL_PEERS) {
      const { summary = {} } = options
      const shares = networkShares(this.#ports.network, { ...browseOptions, summary })
      return yield* terminal === undefined ? shares : rows.numberEntries(shares, '', { terminal, summary })
    }

    const { peer, path } = await this.#ports.targets.resolvePeerPath(target, { ...options, rows })
    const entries = this.#ports.peerFolders.entries(peer, cleanPath(path), browseOptions)
    yield* terminal === undefined ? entries : rows.numberEntries(entries, peer, options)
  }
}
