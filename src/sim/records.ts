/**
 * Which records a server of the index keeps when everybody has published for a while: worked out for the keys of one query
 * instead of being stored for all.
 *
 * A provider said a word again some time ago, to the servers that were nearest to it then, and before that to those that were
 * nearest at that time. Those of them that left since took their copy with them; those that came since have none, whether or
 * not they are nearer. That holders hand records over to nearer newcomers is left out, so the real index keeps a little more.
 */
import {
  type FoundItem,
  HOLDER_LIMITS,
  HOLDERS_PER_KEY,
  MAX_FOUND,
  RECORD_LIFE_REFRESHES
} from '../search/word-index/index.ts'
import type { Churn } from './churn.ts'
import { uniform } from './hashed-random.ts'
import type { KeySpace } from './key-space.ts'
import { PublishedRecords } from './published-records.ts'
import type { QueryMatches } from './query-matches.ts'
import { NO_LOAD, recordLoads, type ServerLoad } from './record-load.ts'
import type { World } from './world.ts'

/** Servers around a key that may have been its holders. */
const NEAR_SERVERS = 4 * HOLDERS_PER_KEY
/** Peers whose addresses a server remembers, most recent first: the limit of the libp2p adapter's `IndexContacts`. */
const REMEMBERED_ADDRESSES = 8_192

interface KeyFacts {
  words: readonly number[]
  /** Servers that are there now, nearest first. */
  near: number[]
  /** Records that were offered; each holder takes a part of them when they are too many. */
  offered: number
}

export class Records {
  readonly #world: World
  readonly #places: KeySpace
  readonly #churn: Churn
  readonly #published: PublishedRecords
  readonly #facts = new Map<number, KeyFacts>()
  /** By key and provider. */
  readonly #holders = new Map<string, ReadonlyMap<number, number>>()
  /** By word and provider. */
  readonly #refusals = new Map<string, boolean>()
  #publishedFiles: number | undefined
  #loads: ReadonlyMap<number, ServerLoad> | undefined

  constructor(options: { world: World; places: KeySpace; churn: Churn }) {
    this.#world = options.world
    this.#places = options.places
    this.#churn = options.churn
    this.#published = new PublishedRecords(options.world.library)
  }

  /** Forgets what was worked out for the keys of a query. */
  clear(): void {
    this.#facts.clear()
    this.#holders.clear()
    this.#refusals.clear()
  }

  /** Computed only with NAT: when every node is a server, the total limit is far away. */
  loadOf(server: number): ServerLoad {
    if (this.#world.nat === undefined) return NO_LOAD
    this.#loads ??= recordLoads(this.#world, word => this.#near(this.#places.keyOf([word]), HOLDERS_PER_KEY))
    return this.#loads.get(server) ?? NO_LOAD
  }

  /** Age of the addresses that a server returns with a provider's record. Undefined: it has none, or has evicted them. */
  addressAgeMs(server: number, provider: number, keyWords: readonly number[]): number | undefined {
    const key = this.#places.keyOf(keyWords)
    const ageMs = this.#holdersOf(key, this.#factsOf(key, keyWords), provider).get(server)
    if (ageMs === undefined) return undefined
    // Every provider renews its records once per refresh interval.
    const newer = this.loadOf(server).providers * Math.min(1, ageMs / this.#churn.refreshMs)
    return newer < REMEMBERED_ADDRESSES ? ageMs : undefined
  }

  /** What a server tells of the matches of a query, as an `IndexHolder` would. */
  find(
    node: number,
    matches: QueryMatches,
    keyWords: readonly number[]
  ): { hits: FoundItem<number, number>[]; full: boolean } {
    const key = this.#places.keyOf(keyWords)
    const facts = this.#factsOf(key, keyWords)
    const hits: FoundItem<number, number>[] = []
    for (const file of matches.files) {
      const providers = this.#providersAt(node, key, facts, file)
      if (providers.length > 0) hits.push({ item: file, providers })
      if (hits.length === MAX_FOUND) break
    }
    // Of a word with too many records somebody is always turned away.
    const hasRefused = facts.offered > HOLDER_LIMITS.perKey || this.loadOf(node).accepted < 1
    return { hits, full: hasRefused || hits.length === MAX_FOUND }
  }

  /** Providers of a file whose record is at `node`. */
  #providersAt(node: number, key: number, facts: KeyFacts, file: number): number[] {
    const providers: number[] = []
    const holders = this.#world.library.holdersOf(file)
    const { accepted } = this.loadOf(node)
    // With many providers it is not always the same ones that came first.
    const first = Math.floor(uniform(this.#seed, key, file) * holders.length)
    for (let i = 0; i < holders.length && providers.length < HOLDER_LIMITS.providersPerCid; i++) {
      const provider = holders[(first + i) % holders.length] as number
      // Whether a server has room depends on when the record arrives, which is the same time at all holders.
      if (accepted < 1 && uniform(this.#seed ^ ~file, key, provider) >= accepted) continue
      if (this.#isOffered(provider, key, facts, file) && this.#holdersOf(key, facts, provider).has(node)) {
        providers.push(provider)
      }
    }
    return providers
  }

  #isOffered(provider: number, key: number, { words, offered }: KeyFacts, file: number): boolean {
    if (!words.every(word => this.#published.has(provider, word, file))) return false
    if (words.length === 1) return this.#isTaken(provider, key, offered, file)
    // Under a pair of words lies what had no place under either of them.
    return words.every(word => {
      const name = `${word} ${provider}`
      if (!this.#refusals.has(name)) this.#refusals.set(name, this.#wasRefused(provider, word))
      return this.#refusals.get(name)
    })
  }

  #isTaken(provider: number, key: number, offered: number, file: number): boolean {
    return uniform(this.#seed ^ file, key, provider) * offered < HOLDER_LIMITS.perKey
  }

  /** Whether some file of a provider had no place under a word: then it says all that have it under pairs. */
  #wasRefused(provider: number, word: number): boolean {
    const key = this.#places.keyOf([word])
    const { offered } = this.#factsOf(key, [word])
    const { library } = this.#world
    if (library.scale > 1) return offered > HOLDER_LIMITS.perKey
    return library
      .filesOf(provider)
      .some(file => library.wordsOf(file).includes(word) && !this.#isTaken(provider, key, offered, file))
  }

  /** Servers that have what a provider published under a key, and the time since each last received it. */
  #holdersOf(key: number, { near }: KeyFacts, provider: number): ReadonlyMap<number, number> {
    const name = `${key} ${provider}`
    let holders = this.#holders.get(name)
    if (holders === undefined) {
      holders = new Map([...this.#survivors(key, near, provider)].reverse())
      this.#holders.set(name, holders)
    }
    return holders
  }

  /** Holders of the last times that it was said: also those that newcomers took the place of keep it until its time is over. */
  *#survivors(
    key: number,
    near: readonly number[],
    provider: number
  ): Generator<[server: number, agoMs: number]> {
    const lastMs = this.#churn.publishedAgoMs(provider, key)
    for (let times = 0; times < RECORD_LIFE_REFRESHES; times++) {
      const agoMs = lastMs + times * this.#churn.refreshMs
      if (agoMs > this.#churn.ageMs(provider)) return
      for (const server of this.#survivorsSince(agoMs, times, key, near, provider)) yield [server, agoMs]
    }
  }

  *#survivorsSince(
    agoMs: number,
    times: number,
    key: number,
    near: readonly number[],
    provider: number
  ): Generator<number> {
    const wereThere = near.filter(server => server !== provider && this.#churn.ageMs(server) >= agoMs)
    let next = 0
    for (let place = 0; place < HOLDERS_PER_KEY; place++) {
      const chance = uniform(this.#seed ^ (times * HOLDERS_PER_KEY + place + 1), key, provider)
      if (this.#churn.hasLeftSince(agoMs, chance)) continue
      const holder = wereThere[next++]
      if (holder !== undefined) yield holder
    }
  }

  #factsOf(key: number, words: readonly number[]): KeyFacts {
    let facts = this.#facts.get(key)
    if (facts === undefined) {
      facts = {
        words,
        near: this.#near(key, NEAR_SERVERS),
        offered: words.length === 1 ? this.#offered(words[0] as number) : 0
      }
      this.#facts.set(key, facts)
    }
    return facts
  }

  #offered(word: number): number {
    const { library } = this.#world
    if (library.scale > 1) {
      this.#publishedFiles ??= Array.from(
        { length: library.nodes },
        (_, node) => library.sizeOf(node) * this.#published.shareOf(node)
      ).reduce((a, b) => a + b)
      return this.#publishedFiles * library.chanceOf(word)
    }
    let offered = 0
    for (const file of library.filesWith(word)) {
      offered += Math.min(HOLDER_LIMITS.providersPerCid, library.holdersOf(file).length)
    }
    return offered
  }

  #near(key: number, count: number): number[] {
    for (let bits = 24; ; bits--) {
      const members = this.#places.within(this.#places.keyPrefix(key), bits)
      if (members.length < count && bits > 0) continue
      const alive = [...members].filter(node => this.#churn.isAlive(node))
      if (alive.length < count && bits > 0) continue
      return alive.sort((a, b) => this.#places.compare(key, a, b)).slice(0, count)
    }
  }

  get #seed(): number {
    return this.#world.saltedSeed('index')
  }
}
