/**
 * Bounds the provider records that the DHT stores for other peers. kad-dht keeps any number of them for two
 * days.
 */
import { type Datastore, Key } from 'interface-datastore'
import type { PeerKey } from '../../../base/ports.ts'
import { withOverrides } from '../../../base/with-overrides.ts'

/**
 * The datastore prefix of kad-dht's provider records. The rest of a key is the hash in base32, then the
 * PeerId.
 */
export const PROVIDER_KEY_PREFIX = '/dht/provider'
/**
 * The record limit, about 7 MB of keys. A node publishes up to 500 records to 20 servers each, so a server
 * stores at most about 10,000 on average.
 */
export const MAX_PROVIDER_RECORDS = 50_000
/**
 * The network key for provider records that were stored before this node started, or are from a peer that has
 * disconnected.
 */
export const UNKNOWN_NETWORK = ''

/**
 * A shared quota of provider records. Any remote IP network may use the free capacity; at the limit, the
 * network with the most records loses its oldest. Pure.
 */
export class RecordQuota {
  readonly #max: number
  readonly #networkOf = new Map<string, string>()
  /** The records of each network, oldest first. */
  readonly #byNetwork = new Map<string, Set<string>>()

  constructor(max: number) {
    this.#max = max
  }

  /**
   * Adds or renews a record.
   *
   * @returns the evicted record, if any, which the caller must delete
   */
  add(record: string, network: string): string | undefined {
    this.delete(record)
    const evicted = this.#networkOf.size < this.#max ? undefined : this.#oldestOfLargest(network)
    if (evicted !== undefined) this.delete(evicted)
    this.#networkOf.set(record, network)
    this.#byNetwork.set(network, (this.#byNetwork.get(network) ?? new Set<string>()).add(record))
    return evicted
  }

  delete(record: string): void {
    const network = this.#networkOf.get(record)
    if (network === undefined) return
    this.#networkOf.delete(record)
    const records = this.#byNetwork.get(network)
    records?.delete(record)
    if (records?.size === 0) this.#byNetwork.delete(network)
  }

  /**
   * Returns the oldest record of the network with the most records. In a tie, the new record's network is
   * chosen.
   */
  #oldestOfLargest(newRecordNetwork: string): string | undefined {
    let largest = this.#byNetwork.get(newRecordNetwork)
    for (const records of this.#byNetwork.values()) if (records.size > (largest?.size ?? 0)) largest = records
    return largest?.values().next().value
  }
}

export interface RecordQuotaOptions {
  /** This node's PeerId. Its own records are not counted, and never evicted. */
  self: PeerKey
  max: number
  networkOf(provider: PeerKey): string
}

/**
 * Wraps the datastore for kad-dht, which writes provider records with `put` and expires them with `delete`.
 */
export function withRecordQuota(store: Datastore, { self, max, networkOf }: RecordQuotaOptions): Datastore {
  const quota = new RecordQuota(max)
  const isCounted = (key: Key): boolean =>
    key.toString().startsWith(`${PROVIDER_KEY_PREFIX}/`) && key.baseNamespace() !== self
  const count = async (key: Key, network: string): Promise<void> => {
    const evicted = quota.add(key.toString(), network)
    if (evicted !== undefined) await store.delete(new Key(evicted))
  }
  const countStored = async (): Promise<void> => {
    for await (const key of store.queryKeys({ prefix: PROVIDER_KEY_PREFIX }))
      if (isCounted(key)) await count(key, UNKNOWN_NETWORK)
  }
  let counted: Promise<void> | undefined
  const overrides: Pick<Datastore, 'put' | 'delete'> = {
    async put(key, value, options) {
      if (!isCounted(key)) return await store.put(key, value, options)
      const network = networkOf(key.baseNamespace())
      counted ??= countStored().catch(error => {
        counted = undefined
        throw error
      })
      await counted
      // The provider record is counted after it is written. Otherwise its eviction could precede the write,
      // and leave it stored but uncounted.
      await store.put(key, value, options)
      await count(key, network)
      return key
    },
    async delete(key, options) {
      await store.delete(key, options)
      quota.delete(key.toString())
    }
  }
  return withOverrides(store, overrides)
}
