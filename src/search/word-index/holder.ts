/**
 * Stores index records for other peers: decides which records a server accepts, how long it stores them, and
 * which it returns.
 *
 * Pure. It has no routing table, and calls `countCloserServers` to check whether a key belongs at this node.
 */

import { Counters } from '../../base/counters.ts'
import { PeerRateLimiters } from '../../base/peer-token-buckets.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { StrikeWindow } from '../../base/strike-window.ts'
import { type BucketRate, TokenBucket } from '../../base/token-bucket.ts'
import type { ParsedQuery } from '../../catalog/index.ts'
import type { StoreVerdict } from '../../wire/index-message.ts'
import { strikeWindow } from '../neighbour-rate-limiter.ts'
import {
  FIND_REQUEST_RATE,
  MAX_KEYS_MARKED_FULL,
  MAX_PROVIDERS_PER_CID,
  MAX_RATE_LIMITED_PEERS,
  MAX_RECORD_BYTES,
  MAX_RECORD_LIFE_MS,
  MAX_RECORDS,
  MAX_RECORDS_PER_KEY,
  MAX_RECORDS_PER_PROVIDER,
  MAX_RESPONSE_HITS,
  MAX_SERVER_RANK,
  STORE_RATE
} from './constants.ts'
import type { MemoryRecordStore } from './memory-record-store.ts'
import type { FoundItem, IndexRecord } from './ports.ts'

export type IndexRecordDropReason =
  | 'find-over-rate'
  | 'store-over-rate'
  | 'far'
  | 'enough'
  | 'full-word'
  | 'full-provider'
  | 'full-store'
  | 'other-word'

export interface IndexRecordLimits {
  records: number
  bytes: number
  perKey: number
  perProvider: number
  providersPerCid: number
  findRate: Readonly<BucketRate>
  storeRate: Readonly<BucketRate>
}

export const INDEX_RECORD_LIMITS: Readonly<IndexRecordLimits> = {
  records: MAX_RECORDS,
  bytes: MAX_RECORD_BYTES,
  perKey: MAX_RECORDS_PER_KEY,
  perProvider: MAX_RECORDS_PER_PROVIDER,
  providersPerCid: MAX_PROVIDERS_PER_CID,
  findRate: FIND_REQUEST_RATE,
  storeRate: STORE_RATE
}

export interface IndexRecordServerOptions<Peer extends string | number, Key, Item> {
  store: MemoryRecordStore<Peer, Key, Item>
  /** Counts the known servers that are closer to `key` than this node, up to `max`. */
  countCloserServers(key: Key, max: number): number
  /** Called when a peer exceeds its rate limit by too much for it to be accidental. */
  onRateAbuse?: ((peer: Peer) => void) | undefined
  limits?: Partial<IndexRecordLimits> | undefined
}

interface Rates {
  finds: TokenBucket
  stores: TokenBucket
  manyFinds: StrikeWindow
  manyStores: StrikeWindow
}

export class IndexRecordServer<Peer extends string | number, Key, Item> {
  readonly drops = new Counters<IndexRecordDropReason>()
  readonly #store: MemoryRecordStore<Peer, Key, Item>
  readonly #rankOf: IndexRecordServerOptions<Peer, Key, Item>['countCloserServers']
  readonly #onRateAbuse: IndexRecordServerOptions<Peer, Key, Item>['onRateAbuse']
  readonly #limits: IndexRecordLimits
  readonly #rates: PeerRateLimiters<Rates, Peer>
  /** The keys for which a record was refused for lack of capacity, most recent last. */
  readonly #full = new Map<Key, true>()

  constructor(options: IndexRecordServerOptions<Peer, Key, Item>) {
    this.#store = options.store
    this.#rankOf = options.countCloserServers
    this.#onRateAbuse = options.onRateAbuse
    this.#limits = { ...INDEX_RECORD_LIMITS, ...options.limits }
    const { findRate, storeRate } = this.#limits
    const ratesOfPeer = (now: number): Rates => ({
      finds: new TokenBucket(findRate, now),
      stores: new TokenBucket(storeRate, now),
      manyFinds: strikeWindow(findRate.perSecond, now),
      manyStores: strikeWindow(storeRate.perSecond, now)
    })
    this.#rates = new PeerRateLimiters(ratesOfPeer, MAX_RATE_LIMITED_PEERS)
  }

  get sizes(): { count: number; bytes: number } {
    return { count: this.#store.count, bytes: this.#store.bytes }
  }

  hasRecordsOf(provider: Peer): boolean {
    return this.#store.countByProvider(provider) > 0
  }

  /**
   * Stores a provider's own records. `from` is authenticated by the connection.
   *
   * @param put.belongs - whether an item contains the words of the key; other items are refused
   * @returns a verdict for each item
   */
  put(
    {
      from,
      key,
      items,
      lifeMs,
      belongs = () => true
    }: { from: Peer; key: Key; items: readonly Item[]; lifeMs: number; belongs?: (item: Item) => boolean },
    now: number
  ): StoreVerdict[] | 'over-rate' {
    if (!this.#mayStore(from, items.length, now)) return 'over-rate'
    if (this.#rankOf(key, MAX_SERVER_RANK) >= MAX_SERVER_RANK) {
      this.drops.add('far', items.length)
      return items.map(() => 'refused')
    }
    const expiresAt = now + Math.min(lifeMs, MAX_RECORD_LIFE_MS)
    return items.map(item => {
      if (belongs(item)) return this.#putOne(key, { provider: from, item, expiresAt })
      this.drops.add('other-word')
      return 'refused'
    })
  }

  /**
   * Returns the items under a key that match a query. `full` is true if the key has more matches or records
   * were refused.
   */
  find(
    { from, key, query }: { from: Peer; key: Key; query?: ParsedQuery | undefined },
    now: number
  ): { hits: FoundItem<Peer, Item>[]; full: boolean } | 'over-rate' {
    const { finds, manyFinds } = this.#rates.forPeer(from, now)
    if (manyFinds.record(1, now)) this.#onRateAbuse?.(from)
    if (!finds.take(1, now)) {
      this.drops.add('find-over-rate')
      return 'over-rate'
    }
    const hits = query === undefined ? [] : this.findLocal(key, query, MAX_RESPONSE_HITS)
    return { hits, full: this.#full.has(key) || hits.length >= MAX_RESPONSE_HITS }
  }

  /** Returns the matching items for a search by this node, without a rate limit. */
  findLocal(key: Key, query: ParsedQuery, limit: number): FoundItem<Peer, Item>[] {
    return this.#store.find(key, query, limit)
  }

  /** Removes a provider's records: all of them, those under a key, or the given items under that key. */
  withdraw(
    { from, key, items }: { from: Peer; key?: Key | undefined; items?: readonly Item[] | undefined },
    now: number
  ): number | 'over-rate' {
    if (!this.#mayStore(from, items?.length ?? 1, now)) return 'over-rate'
    const removed = this.#store.remove(from, key, items)
    this.#unmarkFullKeys()
    return removed
  }

  expire(now: number): number {
    const expired = this.#store.expire(now)
    this.#unmarkFullKeys()
    return expired
  }

  clear(): void {
    this.#store.clear()
    this.#full.clear()
  }

  #mayStore(from: Peer, records: number, now: number): boolean {
    const cost = Math.max(1, records)
    const { stores, manyStores } = this.#rates.forPeer(from, now)
    if (manyStores.record(cost, now)) this.#onRateAbuse?.(from)
    const isAllowed = stores.take(cost, now)
    if (!isAllowed) this.drops.add('store-over-rate', cost)
    return isAllowed
  }

  #putOne(key: Key, record: IndexRecord<Peer, Item>): StoreVerdict {
    const { provider, item } = record
    const isKnown = this.#store.has(key, provider, item)
    const drop = isKnown ? undefined : this.#refusalReason(key, provider, item)
    if (drop === undefined) {
      this.#store.put(key, record)
      return 'stored'
    }
    this.drops.add(drop)
    if (drop === 'enough') return 'enough'
    if (drop === 'full-provider') return 'refused'
    setMostRecent(this.#full, key, true, MAX_KEYS_MARKED_FULL)
    return 'full'
  }

  #refusalReason(key: Key, provider: Peer, item: Item): IndexRecordDropReason | undefined {
    const { perKey, perProvider, providersPerCid } = this.#limits
    if (this.#store.providerCount(key, item) >= providersPerCid) return 'enough'
    if (this.#store.countByProvider(provider) >= perProvider) return 'full-provider'
    if (this.#store.countByKey(key) >= perKey) return 'full-word'
    return this.#usage >= 1 ? 'full-store' : undefined
  }

  /** The fraction of the record store's capacity that is in use, where 1 means full. */
  get #usage(): number {
    const { records, bytes } = this.#limits
    return Math.max(this.#store.count / records, this.#store.bytes / bytes)
  }

  /** Stops reporting a key as full once both the key and the store are below 90 % of their capacity. */
  #unmarkFullKeys(): void {
    if (this.#usage >= 0.9) return
    for (const key of this.#full.keys()) {
      if (this.#store.countByKey(key) < 0.9 * this.#limits.perKey) this.#full.delete(key)
    }
  }
}
