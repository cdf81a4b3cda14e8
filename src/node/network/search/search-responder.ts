/**
 * Responds to other nodes' queries and requests, within each peer's CPU budget and rate limits.
 */

import type { Counters } from '../../../base/counters.ts'
import { PeerRateLimiters } from '../../../base/peer-token-buckets.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { type BucketRate, TokenBucket } from '../../../base/token-bucket.ts'
import { estimateEntryBytes } from '../../../catalog/index.ts'
import {
  BUSY_RETRY_MS,
  type LocalResponder,
  type QueryWithReceiptRequest,
  type StoreSearch
} from '../../../search/index.ts'
import type { FindRequest, LibraryMessage } from '../../../wire/library-message.ts'
import type { FolderPage, FolderRequest } from '../../../wire/list-message.ts'
import type { WireHit } from '../../../wire/search-message.ts'
import { itemBytes } from '../library/folder-pages.ts'
import type { ResponseCpuBudget } from '../peers/response-cpu-budget.ts'
import type { SuggestionPorts } from './search-suggestions.ts'

/** The rate limit per requester. The burst covers the maximum number of concurrent searches of one node. */
const REQUEST_RATE: BucketRate = { perSecond: 20, burst: 64 }
const BYTE_RATE: BucketRate = { perSecond: 1024 * 1024, burst: 2 * 1024 * 1024 }
const MAX_REQUESTERS = 512

export interface SearchResponderPorts extends Pick<SuggestionPorts, 'near'> {
  self: PeerKey
  store: Pick<StoreSearch, 'respond' | 'parse'>
  own: LocalResponder
  isStranger(peer: PeerKey): boolean
  /**
   * Returns the hit for a query that looks up one of this node's active transfer codes, which no catalog
   * lists.
   */
  sent: (text: string) => WireHit | undefined
  folderPage: (from: PeerKey, request: FolderRequest) => FolderPage
  budget: ResponseCpuBudget
  counts: Counters
  clock: Clock
}

export class SearchResponder {
  readonly #ports: SearchResponderPorts
  readonly #rates = new PeerRateLimiters(
    now => ({ requests: new TokenBucket(REQUEST_RATE, now), bytes: new TokenBucket(BYTE_RATE, now) }),
    MAX_REQUESTERS
  )

  constructor(ports: SearchResponderPorts) {
    this.#ports = ports
  }

  /** Returns the hits for a query, or undefined if the peer's CPU budget is exhausted. */
  respondToQuery(
    text: string,
    ownOnly: boolean,
    limit: number,
    from: PeerKey,
    onTruncated: () => void
  ): WireHit[] | undefined {
    const { store, sent, budget, counts, clock } = this.#ports
    const hit = sent(text)
    if (hit !== undefined) return [hit]
    if (!budget.hasBudget(from, clock.now())) return undefined
    const hits = budget.charge(
      from,
      () => store.respond(text, ownOnly, limit, onTruncated),
      () => clock.now()
    )
    counts.add(hits === undefined ? 'query-unreadable' : 'query-answered')
    return hits ?? []
  }

  respondWithReceipt(
    query: QueryWithReceiptRequest,
    from: PeerKey
  ): ReturnType<LocalResponder['respondToFlood']> {
    const { self, own, sent, budget, counts, clock } = this.#ports
    const hit = query.only === undefined ? sent(query.text) : undefined
    if (hit !== undefined) return { hits: [hit] }
    const kind = query.only === self ? 'request' : 'query'
    const isBusy = !budget.hasBudget(from, clock.now(), kind)
    counts.add(isBusy ? 'query-busy' : 'query-answered')
    return budget.charge(
      from,
      () => own.respondToFlood(query, isBusy),
      () => clock.now(),
      kind
    )
  }

  respondToRequest(from: PeerKey, request: LibraryMessage): LibraryMessage {
    if (request.type !== 'find' && request.type !== 'list') return { type: 'unsupported' }
    const { folderPage, budget, counts, clock } = this.#ports
    const now = clock.now()
    const { requests, bytes } = this.#rates.forPeer(from, now)
    const retryMs = Math.max(requests.waitMs(1, now), bytes.waitMs(1, now), budget.waitMs(from, now))
    counts.add(`${request.type}-${retryMs > 0 ? 'busy' : 'answered'}`)
    if (retryMs > 0) return { type: 'busy', retryMs }
    requests.charge(1, now)
    const page = budget.charge(
      from,
      () => (request.type === 'find' ? this.#find(from, request) : folderPage(from, request)),
      () => clock.now(),
      'request'
    )
    if (page === 'unreadable') return { type: 'unsupported' }
    if (page === 'failed') return { type: 'busy', retryMs: BUSY_RETRY_MS }
    if ('items' in page) {
      for (const item of page.items) bytes.charge(itemBytes(item), now)
      return { type: 'listed', ...page }
    }
    bytes.charge(estimateEntryBytes(page.entries), now)
    return { type: 'found', ...page }
  }

  #find(from: PeerKey, request: FindRequest): ReturnType<LocalResponder['find']> {
    const { own, store, near, isStranger } = this.#ports
    if (isStranger(from)) return { entries: [], files: 0, listing: 'whole' }

    const page = own.find(request)
    const query = request.suggest && store.parse(request.text)
    if (typeof page === 'string' || page.entries.length > 0 || query === undefined) return page
    const entries = near(request.suggest === 'public' ? 'public' : { peer: from }, query, false)
    return entries.length === 0 ? page : { ...page, near: { entries } }
  }
}
