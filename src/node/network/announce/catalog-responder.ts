/**
 * Responds to peers that pull catalog pages from this node: its own pages, and the stored pages of other
 * providers.
 */

import { Counters } from '../../../base/counters.ts'
import { PeerTokenBuckets } from '../../../base/peer-token-buckets.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { MemberCatalogs, OwnCatalog, PageList, RemoteCatalogs } from '../../../catalog/index.ts'
import type { CatalogMessage } from '../../../wire/catalog-message.ts'
import { HASH_BYTES } from '../../../wire/limits.ts'
import { sleep } from '../../timing/timers.ts'

/**
 * The pull rate limit per peer, in bytes. The burst covers the catalog of a small network; excess requests
 * are delayed, never penalised.
 */
export const PULL_RATE = { burst: 8 * 1024 * 1024, perSecond: 64 * 1024 }
/**
 * The maximum number of peers with a token bucket. The least recently active peer is evicted, which resets
 * its bucket.
 */
const MAX_PULLERS = 512

export interface CatalogResponderInit {
  self: PeerKey
  own: OwnCatalog
  known: RemoteCatalogs
  /** The stored member catalogs; undefined outside a group. */
  memberCatalogs?: MemberCatalogs | undefined
  clock: Clock
}

type OtherCatalogs = Pick<RemoteCatalogs, 'pageList' | 'pageBytes'> | undefined

export class CatalogResponder {
  readonly #init: CatalogResponderInit
  readonly #buckets = new PeerTokenBuckets(PULL_RATE, MAX_PULLERS)
  readonly counts = new Counters<'page-lists' | 'pages' | 'page-bytes' | 'unknown' | 'unexpected'>()

  constructor(init: CatalogResponderInit) {
    this.#init = init
  }

  /** Yields the responses to one request, each as soon as the requester's rate limit allows. */
  async *respond(
    from: PeerKey,
    request: CatalogMessage,
    signal: AbortSignal
  ): AsyncGenerator<CatalogMessage> {
    const others = 'kept' in request && request.kept ? this.#init.memberCatalogs : this.#init.known
    switch (request.type) {
      case 'get-page-list':
        yield await this.#buildPageListResponse(from, this.#findPageList(request.provider, others), signal)
        break
      case 'get-pages':
        for (const [provider, hash] of this.#listRequestedPages(request, others)) {
          const bytes = this.#pageBytes(provider, hash, others)
          if (bytes == null) continue
          await this.#throttle(from, bytes.length, signal)
          this.counts.add('pages')
          this.counts.add('page-bytes', bytes.length)
          yield { type: 'page', bytes }
        }
        yield { type: 'end' }
        break
      default:
        this.counts.add('unexpected')
        yield { type: 'unknown' }
    }
  }

  *#listRequestedPages(
    { provider, hashes, single }: Extract<CatalogMessage, { type: 'get-pages' }>,
    others: OtherCatalogs
  ): Generator<[PeerKey, string]> {
    for (const hash of new Set(hashes)) yield [provider, hash]
    for (const other of new Set(single)) {
      const [only, second] = this.#findPageList(other, others)?.hashes ?? []
      if (only !== undefined && second === undefined) yield [other, only]
    }
  }

  #findPageList(provider: PeerKey, others: OtherCatalogs): PageList | undefined {
    const { self, own } = this.#init
    return provider === self ? own.pageList() : others?.pageList(provider)
  }

  async #buildPageListResponse(
    from: PeerKey,
    list: PageList | undefined,
    signal: AbortSignal
  ): Promise<CatalogMessage> {
    if (list == null) {
      this.counts.add('unknown')
      return { type: 'unknown' }
    }
    await this.#throttle(from, list.envelope.length + list.hashes.length * HASH_BYTES, signal)
    this.counts.add('page-lists')
    return { type: 'page-list', ...list }
  }

  #pageBytes(provider: PeerKey, hash: string, others: OtherCatalogs): Uint8Array | undefined {
    const { self, own } = this.#init
    return provider === self ? own.pageBytes(hash) : others?.pageBytes(provider, hash)
  }

  async #throttle(from: PeerKey, bytes: number, signal: AbortSignal): Promise<void> {
    const { self, clock } = this.#init
    if (from === self) return
    const bucket = this.#buckets.forPeer(from, clock.now())
    while (!bucket.take(bytes, clock.now())) {
      await sleep(clock, Math.max(1, bucket.waitMs(bytes, clock.now())), { signal, keepAlive: false })
    }
  }
}
