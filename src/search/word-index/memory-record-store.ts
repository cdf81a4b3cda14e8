/**
 * An in-memory store for other peers' index records, by key.
 */
import { adjustCount } from '../../base/adjust-count.ts'
import type { ParsedQuery } from '../../catalog/index.ts'
import { MAX_PROVIDERS_PER_CID } from './constants.ts'
import type { FoundItem, IndexRecord } from './ports.ts'

export interface ItemAccessors<Item> {
  /** Returns an id that is unique among the items of one provider. */
  idOf(item: Item): string
  /** Returns the content id, which is the same at every provider. */
  cidOf(item: Item): string
  /** Returns the memory size of an item, in bytes. */
  sizeOf(item: Item): number
  matches(query: ParsedQuery, item: Item): boolean
}

interface KeyRecords<Peer, Item> {
  /** The records by provider and item id, most recently renewed last. */
  records: Map<string, IndexRecord<Peer, Item>>
  /** The number of providers of each cid. */
  providers: Map<string, number>
}

/** The records of one provider: their count, and their ids (see `#recordIdOf`) by key. */
interface ProviderRecords<Key> {
  count: number
  names: Map<Key, Set<string>>
}

/** The overhead of the maps and strings for one record, in bytes (measured and rounded up). */
const RECORD_OVERHEAD_BYTES = 200

export class MemoryRecordStore<Peer extends string | number, Key, Item> {
  readonly #rules: ItemAccessors<Item>
  readonly #byKey = new Map<Key, KeyRecords<Peer, Item>>()
  readonly #providers = new Map<Peer, ProviderRecords<Key>>()
  #count = 0
  #bytes = 0

  constructor(rules: ItemAccessors<Item>) {
    this.#rules = rules
  }

  get count(): number {
    return this.#count
  }

  get bytes(): number {
    return this.#bytes
  }

  countByKey(key: Key): number {
    return this.#byKey.get(key)?.records.size ?? 0
  }

  countByProvider(provider: Peer): number {
    return this.#providers.get(provider)?.count ?? 0
  }

  providerCount(key: Key, item: Item): number {
    return this.#byKey.get(key)?.providers.get(this.#rules.cidOf(item)) ?? 0
  }

  has(key: Key, provider: Peer, item: Item): boolean {
    return this.#byKey.get(key)?.records.has(this.#recordIdOf(provider, item)) === true
  }

  /** Stores or renews a record. */
  put(key: Key, record: IndexRecord<Peer, Item>): void {
    const { provider, item } = record
    const name = this.#recordIdOf(provider, item)
    this.#delete(key, name)
    const keyRecords: KeyRecords<Peer, Item> = this.#byKey.get(key) ?? {
      records: new Map(),
      providers: new Map()
    }
    this.#byKey.set(key, keyRecords)
    keyRecords.records.set(name, record)
    adjustCount(keyRecords.providers, this.#rules.cidOf(item), 1)
    const providerRecords: ProviderRecords<Key> = this.#providers.get(provider) ?? {
      count: 0,
      names: new Map()
    }
    this.#providers.set(provider, providerRecords)
    providerRecords.names.set(key, (providerRecords.names.get(key) ?? new Set()).add(name))
    providerRecords.count++
    this.#count++
    this.#bytes += this.#recordBytes(item)
  }

  /**
   * Removes a provider's records: all of them, those under `key`, or only `items`. Returns the number
   * removed.
   */
  remove(provider: Peer, key?: Key, items?: readonly Item[]): number {
    const before = this.#count
    const { names } = this.#providers.get(provider) ?? { names: new Map<Key, Set<string>>() }
    for (const each of key === undefined ? [...names.keys()] : [key]) {
      const toRemove = items?.map(item => this.#recordIdOf(provider, item)) ?? [...(names.get(each) ?? [])]
      for (const name of toRemove) this.#delete(each, name)
    }
    return before - this.#count
  }

  /** Returns up to `limit` matching items, one per cid with its providers, most recently renewed first. */
  find(key: Key, query: ParsedQuery, limit: number): FoundItem<Peer, Item>[] {
    const { cidOf, matches } = this.#rules
    const found = new Map<string, FoundItem<Peer, Item>>()
    for (const { provider, item } of [...(this.#byKey.get(key)?.records.values() ?? [])].reverse()) {
      const cid = cidOf(item)
      const known = found.get(cid)
      if (known === undefined && found.size >= limit) continue
      if (known !== undefined && known.providers.length >= MAX_PROVIDERS_PER_CID) continue
      if (!matches(query, item)) continue
      if (known === undefined) found.set(cid, { item, providers: [provider] })
      else if (!known.providers.includes(provider)) known.providers.push(provider)
    }
    return [...found.values()]
  }

  expire(now: number): number {
    const before = this.#count
    for (const [key, { records }] of this.#byKey) {
      for (const [name, { expiresAt }] of records) if (expiresAt <= now) this.#delete(key, name)
    }
    return before - this.#count
  }

  clear(): void {
    this.#byKey.clear()
    this.#providers.clear()
    this.#count = 0
    this.#bytes = 0
  }

  #delete(key: Key, name: string): void {
    const keyRecords = this.#byKey.get(key)
    const record = keyRecords?.records.get(name)
    if (keyRecords === undefined || record === undefined) return
    keyRecords.records.delete(name)
    adjustCount(keyRecords.providers, this.#rules.cidOf(record.item), -1)
    if (keyRecords.records.size === 0) this.#byKey.delete(key)
    this.#removeFromProviderIndex(record.provider, key, name)
    this.#count--
    this.#bytes -= this.#recordBytes(record.item)
  }

  #removeFromProviderIndex(provider: Peer, key: Key, name: string): void {
    const providerRecords = this.#providers.get(provider)
    const names = providerRecords?.names.get(key)
    if (providerRecords === undefined || names === undefined) return
    names.delete(name)
    if (names.size === 0) providerRecords.names.delete(key)
    providerRecords.count--
    if (providerRecords.count === 0) this.#providers.delete(provider)
  }

  #recordIdOf(provider: Peer, item: Item): string {
    return `${provider} ${this.#rules.idOf(item)}`
  }

  #recordBytes(item: Item): number {
    return this.#rules.sizeOf(item) + RECORD_OVERHEAD_BYTES
  }
}
