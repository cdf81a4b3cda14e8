/**
 * Computes which records an index server stores in the steady state. They are derived on demand for the keys
 * of one query, instead of being stored for all keys.
 *
 * A provider last published a word some time ago to the servers that were then nearest to it, and one
 * interval earlier to the nearest servers of that time. Records on servers that have since left are lost, and
 * servers that joined later have none, even if they are nearer. The handover of records to nearer new servers
 * is not modelled, so the real index retains slightly more.
 */
import {
  type FoundItem,
  INDEX_RECORD_LIMITS,
  MAX_RESPONSE_HITS,
  REFRESHES_PER_RECORD_LIFE,
  SERVERS_PER_KEY
} from '../search/word-index/index.ts'
import type { Churn } from './churn.ts'
import { uniform } from './hashed-random.ts'
import type { KeySpace } from './key-space.ts'
import type { NatNetwork } from './nat-network.ts'
import { PublishedRecords } from './published-records.ts'
import type { QueryMatches } from './query-matches.ts'
import { computeServerLoads, type LoadWorld, NO_LOAD, type ServerLoad } from './record-load.ts'

/** The number of servers around a key that may have stored its records. */
const NEAR_SERVERS = 4 * SERVERS_PER_KEY
/**
 * The number of most recent peers whose addresses a server remembers: the limit of the libp2p adapter's
 * `IndexContacts`.
 */
const REMEMBERED_ADDRESSES = 8_192

/** The parts of a `World` that determine the stored records. */
interface RecordsWorld extends LoadWorld {
  readonly nat: NatNetwork | undefined
  saltedSeed(part: 'index'): number
}

interface KeyStats {
  words: readonly number[]
  /** The online servers around the key, nearest first. */
  near: number[]
  /**
   * The number of records published under the key. If there are too many, each index server accepts only
   * some.
   */
  offered: number
}

export class SimIndexRecords {
  readonly #world: RecordsWorld
  readonly #keySpace: KeySpace
  readonly #churn: Churn
  readonly #published: PublishedRecords
  readonly #stats = new Map<number, KeyStats>()
  /** The cached results of `#holdersOf`, by key and provider. */
  readonly #holders = new Map<string, ReadonlyMap<number, number>>()
  /** The cached results of `#wasRefused`, by word and provider. */
  readonly #refusals = new Map<string, boolean>()
  #publishedFiles: number | undefined
  #loads: ReadonlyMap<number, ServerLoad> | undefined

  constructor(options: { world: RecordsWorld; places: KeySpace; churn: Churn }) {
    this.#world = options.world
    this.#keySpace = options.places
    this.#churn = options.churn
    this.#published = new PublishedRecords(options.world.library)
  }

  /** Clears the results cached for the keys of a query. */
  clear(): void {
    this.#stats.clear()
    this.#holders.clear()
    this.#refusals.clear()
  }

  /**
   * Returns an index server's record load. It is computed only if NAT is modelled, because a server's total
   * record limit is never approached if every node is a server.
   */
  loadOf(server: number): ServerLoad {
    if (this.#world.nat === undefined) return NO_LOAD
    this.#loads ??= computeServerLoads(this.#world, word =>
      this.#findNearestServers(this.#keySpace.keyOf([word]), SERVERS_PER_KEY)
    )
    return this.#loads.get(server) ?? NO_LOAD
  }

  /**
   * Returns the age of the addresses that a server returns with a provider's record. Undefined if it has
   * none, or has evicted them.
   */
  addressAgeMs(server: number, provider: number, keyWords: readonly number[]): number | undefined {
    const key = this.#keySpace.keyOf(keyWords)
    const ageMs = this.#holdersOf(key, this.#statsOf(key, keyWords), provider).get(server)
    if (ageMs === undefined) return undefined
    // Estimate how many providers have contacted the server since this one did, given that each renews its
    // records once per refresh interval.
    const newer = this.loadOf(server).providers * Math.min(1, ageMs / this.#churn.refreshMs)
    return newer < REMEMBERED_ADDRESSES ? ageMs : undefined
  }

  /** Returns a server's response to a query, as an `IndexRecordServer` would. */
  find(
    node: number,
    matches: QueryMatches,
    keyWords: readonly number[]
  ): { hits: FoundItem<number, number>[]; full: boolean } {
    const key = this.#keySpace.keyOf(keyWords)
    const stats = this.#statsOf(key, keyWords)
    const hits: FoundItem<number, number>[] = []
    for (const file of matches.files) {
      const providers = this.#providersAt(node, key, stats, file)
      if (providers.length > 0) hits.push({ item: file, providers })
      if (hits.length === MAX_RESPONSE_HITS) break
    }
    // If more records are published under a word than its limit allows, every index server refuses some.
    const hasRefused = stats.offered > INDEX_RECORD_LIMITS.perKey || this.loadOf(node).accepted < 1
    return { hits, full: hasRefused || hits.length === MAX_RESPONSE_HITS }
  }

  /** Returns the providers of a file whose record is stored at `node`. */
  #providersAt(node: number, key: number, stats: KeyStats, file: number): number[] {
    const providers: number[] = []
    const holders = this.#world.library.providersOf(file)
    const { accepted } = this.loadOf(node)
    // Start at a random provider, because the order in which providers published differs between keys.
    const first = Math.floor(uniform(this.#seed, key, file) * holders.length)
    for (let i = 0; i < holders.length && providers.length < INDEX_RECORD_LIMITS.providersPerCid; i++) {
      const provider = holders[(first + i) % holders.length] as number
      // Whether a server has capacity depends on when the record arrives, which is the same time at all index
      // servers.
      if (accepted < 1 && uniform(this.#seed ^ ~file, key, provider) >= accepted) continue
      if (
        this.#isPublishedUnder(provider, key, stats, file) &&
        this.#holdersOf(key, stats, provider).has(node)
      ) {
        providers.push(provider)
      }
    }
    return providers
  }

  #isPublishedUnder(provider: number, key: number, { words, offered }: KeyStats, file: number): boolean {
    if (!words.every(word => this.#published.has(provider, word, file))) return false
    if (words.length === 1) return this.#isAccepted(provider, key, offered, file)
    // A file is published under a two-word key only if the index servers of both words refused records of its
    // provider.
    return words.every(word => {
      const name = `${word} ${provider}`
      if (!this.#refusals.has(name)) this.#refusals.set(name, this.#wasRefused(provider, word))
      return this.#refusals.get(name)
    })
  }

  #isAccepted(provider: number, key: number, offered: number, file: number): boolean {
    return uniform(this.#seed ^ file, key, provider) * offered < INDEX_RECORD_LIMITS.perKey
  }

  /**
   * Whether the index servers of a word refused any file of a provider, which then publishes all its files
   * with that word under two-word keys.
   */
  #wasRefused(provider: number, word: number): boolean {
    const key = this.#keySpace.keyOf([word])
    const { offered } = this.#statsOf(key, [word])
    const { library } = this.#world
    if (library.scale > 1) return offered > INDEX_RECORD_LIMITS.perKey
    return library
      .filesOf(provider)
      .some(file => library.wordsOf(file).includes(word) && !this.#isAccepted(provider, key, offered, file))
  }

  /**
   * Returns the servers that store a provider's records under a key, with the time since each last received
   * them.
   */
  #holdersOf(key: number, { near }: KeyStats, provider: number): ReadonlyMap<number, number> {
    const name = `${key} ${provider}`
    let holders = this.#holders.get(name)
    if (holders === undefined) {
      holders = new Map([...this.#survivingHolders(key, near, provider)].reverse())
      this.#holders.set(name, holders)
    }
    return holders
  }

  /**
   * Yields the index servers that received a provider's recent publications of a key and are still online. A
   * server displaced by a nearer server keeps its records until they expire.
   */
  *#survivingHolders(
    key: number,
    near: readonly number[],
    provider: number
  ): Generator<[server: number, agoMs: number]> {
    const lastMs = this.#churn.publishedAgoMs(provider, key)
    for (let refresh = 0; refresh < REFRESHES_PER_RECORD_LIFE; refresh++) {
      const agoMs = lastMs + refresh * this.#churn.refreshMs
      if (agoMs > this.#churn.ageMs(provider)) return
      for (const server of this.#survivingHoldersSince(agoMs, refresh, key, near, provider))
        yield [server, agoMs]
    }
  }

  *#survivingHoldersSince(
    agoMs: number,
    refresh: number,
    key: number,
    near: readonly number[],
    provider: number
  ): Generator<number> {
    const onlineThen = near.filter(server => server !== provider && this.#churn.ageMs(server) >= agoMs)
    let next = 0
    for (let slot = 0; slot < SERVERS_PER_KEY; slot++) {
      const chance = uniform(this.#seed ^ (refresh * SERVERS_PER_KEY + slot + 1), key, provider)
      if (this.#churn.hasLeftSince(agoMs, chance)) continue
      const holder = onlineThen[next++]
      if (holder !== undefined) yield holder
    }
  }

  #statsOf(key: number, words: readonly number[]): KeyStats {
    let stats = this.#stats.get(key)
    if (stats === undefined) {
      stats = {
        words,
        near: this.#findNearestServers(key, NEAR_SERVERS),
        offered: words.length === 1 ? this.#publishedCount(words[0] as number) : 0
      }
      this.#stats.set(key, stats)
    }
    return stats
  }

  #publishedCount(word: number): number {
    const { library } = this.#world
    if (library.scale > 1) {
      this.#publishedFiles ??= Array.from(
        { length: library.nodes },
        (_, node) => library.fileCountOf(node) * this.#published.publishedFractionOf(node)
      ).reduce((a, b) => a + b)
      return this.#publishedFiles * library.wordProbability(word)
    }
    let offered = 0
    for (const file of library.filesWith(word)) {
      offered += Math.min(INDEX_RECORD_LIMITS.providersPerCid, library.providersOf(file).length)
    }
    return offered
  }

  #findNearestServers(key: number, count: number): number[] {
    for (let bits = 24; ; bits--) {
      const members = this.#keySpace.serversWithPrefix(this.#keySpace.keyPrefix(key), bits)
      if (members.length < count && bits > 0) continue
      const alive = [...members].filter(node => this.#churn.isAlive(node))
      if (alive.length < count && bits > 0) continue
      return alive.sort((a, b) => this.#keySpace.compare(key, a, b)).slice(0, count)
    }
  }

  get #seed(): number {
    return this.#world.saltedSeed('index')
  }
}
