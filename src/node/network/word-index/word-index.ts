/**
 * This node's part of the word index: the known servers, publishing, storing records for peers, and lookups.
 * Drives the logic of search/word-index in real time.
 */

import type { Clock, PeerKey, Random } from '../../../base/ports.ts'
import { type EntryStore, entryId, MATCH_ALL_QUERY, matchingEntries } from '../../../catalog/index.ts'
import {
  IndexPublisher,
  type IndexWalk,
  indexWords,
  MAX_ENTRIES_TO_ALLOW_PUBLISHING,
  MAX_PUBLISHED_ITEMS,
  MAX_WALK_CANDIDATES,
  MIN_PEERS_FOR_PROVIDER_RECORDS,
  needsWordIndex,
  refreshIntervalMs,
  requestTimeoutMs,
  SERVERS_PER_KEY,
  ServerTable,
  SessionLengthEstimator,
  type WordKey,
  wordKey,
  XorSpace
} from '../../../search/word-index/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import { encodedPartSizes } from '../../../wire/index-message.ts'
import { OnDemandInterval } from '../../timing/on-demand-interval.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { ResponseCpuBudget } from '../peers/response-cpu-budget.ts'
import { IndexPublishing } from './index-publishing.ts'
import type { IndexQueryRunnerOptions } from './index-query-runner.ts'
import { IndexResponder } from './index-responder.ts'
import { IndexSearch } from './index-search.ts'
import type { IndexLinks } from './ports.ts'

/** The intervals of the main tick and of the tick that advances DHT walks, in ms. */
const TICK_MS = 1_000
const WALK_TICK_MS = 50
/**
 * The interval of a tick that also runs while the index is unused, in ms. It expires records and detects a
 * grown network.
 */
const UPKEEP_MS = 15_000
/** The interval between scans for expired records, in ms. */
const EXPIRE_MS = 60_000
/** The interval between DHT walks towards this node's own key, and the delay before the first one, in ms. */
const SELF_WALK_MS = 10 * 60_000
const FIRST_SELF_WALK_MS = 2_000
/**
 * The interval between DHT walks towards this node's own key while the index is needed and very few servers
 * are known, in ms.
 */
const SPARSE_SELF_WALK_MS = 10_000
/** How long catalog pages may be in flight before the catalog counts as incomplete, in ms. */
const PULL_GRACE_MS = 30_000
/** The number of known index servers with which a DHT walk starts. */
const KNOWN_SERVERS = MAX_WALK_CANDIDATES / 2
/** The timeout for withdrawing records from connected index servers when leaving, in ms. */
const WITHDRAW_TIMEOUT_MS = 2_000

export interface WordIndexOptions {
  self: PeerKey
  nickname: string
  links: IndexLinks
  store: Pick<EntryStore, 'search' | 'count'>
  /** Neighbour join and leave events, used to measure peers' session lengths. */
  neighbours: {
    onJoin(handler: (peer: PeerKey) => void): void
    onLeave(handler: (peer: PeerKey) => void): void
  }
  /** Returns whether every known provider's catalog is cached, and the number of known providers. */
  catalogStatus(): { complete: boolean; providers: number }
  /** Whether the peer is currently blocked. */
  isBlocked(peer: PeerKey): boolean
  /** Called when a peer exceeds its rate limit by too much for it to be accidental. */
  onRateAbuse(peer: PeerKey): void
  /**
   * The number of known peers below which no index is used. Lower it to enable the index in a small network.
   */
  smallNetwork?: number | undefined
  /** Whether the node answers lookups without the records of others. */
  ignoresOthers: boolean
  /** The CPU budget shared by all of this node's responses. */
  responseBudget: ResponseCpuBudget
  clock: Clock
  random: Random
}

export class WordIndex {
  readonly search: IndexSearch
  readonly #options: WordIndexOptions
  readonly #space: XorSpace
  readonly #table: ServerTable<PeerKey, WordKey>
  readonly #responder: IndexResponder
  readonly #publisher: IndexPublisher<PeerKey, WordKey, Entry>
  readonly #publishing: IndexPublishing
  readonly #sessions = new SessionLengthEstimator()
  readonly #joinedAt = new Map<PeerKey, number>()
  #role: 'client' | 'server' = 'client'
  #incompleteSince: number | undefined
  /**
   * This node's entries that were passed to the publisher, by `idOf`. They are read only while publishing is
   * needed.
   */
  #entries = new Map<string, Entry>()
  #areEntriesStale = true
  #stopping = new AbortController()
  readonly #ticks: OnDemandInterval
  #stopUpkeep: (() => void) | undefined
  #stopWalking: (() => void) | undefined
  #startedAt = 0
  #lastSelfWalk: { at: number; wasSparse: boolean } | undefined
  #expireAt = 0

  constructor(options: WordIndexOptions) {
    const { self, nickname, links, clock, random } = options
    const space = new XorSpace(self)

    this.#options = options
    this.#space = space
    this.#ticks = new OnDemandInterval(clock, {
      intervalMs: TICK_MS,
      task: () => this.#tick(),
      hasWork: () => this.#hasWork()
    })

    this.#table = new ServerTable({ self, space, commonPrefixBits: peer => space.commonPrefixBits(peer) })
    this.#responder = new IndexResponder({
      self,
      nickname,
      space,
      table: this.#table,
      links,
      clock,
      responseBudget: options.responseBudget,
      onRateAbuse: options.onRateAbuse,
      isIndexInUse: () => this.isNeeded && !options.ignoresOthers,
      ignoresOthers: options.ignoresOthers,
      ownEntries: (query, limit) => options.store.search(query, { limit, provider: self })
    })

    this.#publisher = new IndexPublisher<PeerKey, WordKey, Entry>(
      {
        keyOf: wordKey,
        wordsOf: entry => indexWords(entry.path),
        idOf: entryId,
        modifiedTimeOf: entry => entry.modified,
        sizeOf: encodedPartSizes.entry,
        space,
        random
      },
      clock.now()
    )
    this.#publishing = new IndexPublishing({
      nickname,
      publisher: this.#publisher,
      links,
      clock,
      walkOptions: key => this.#walkOptions(key),
      runOptions: () => this.#runOptions(this.#stopping.signal),
      signal: () => this.#stopping.signal,
      isUsable: peer => peer !== self && links.canReach(peer) && !this.#table.hasFailedRecently(peer)
    })

    this.search = new IndexSearch({
      ...options,
      isNeeded: () => this.isNeeded,
      nearestServers: key => this.#nearestServers(key),
      storedHits: (key, query) =>
        this.#role === 'server' && this.isNeeded ? this.#responder.find(key, query) : [],
      walkOptions: key => this.#walkOptions(key),
      runOptions: stopping => this.#runOptions(stopping),
      signal: () => this.#stopping.signal
    })
  }

  async start(signal: AbortSignal): Promise<void> {
    const { links, neighbours, clock } = this.#options
    this.#stopping = new AbortController()
    signal.addEventListener('abort', () => this.#stopping.abort(signal.reason), {
      signal: this.#stopping.signal
    })
    links.onPeerRole((peer, isServer) => this.#onServer(peer, isServer))
    neighbours.onJoin(peer => this.#joinedAt.set(peer, clock.now()))
    neighbours.onLeave(peer => this.#onLeft(peer))
    for (const peer of await links.rememberedServers()) this.#table.add(peer, { isProven: false })
    this.#startedAt = clock.now()
    this.#ticks.start()
    this.#stopUpkeep = clock.timers.every(UPKEEP_MS, () => this.#ticks.wake())
  }

  async stop(): Promise<void> {
    this.#ticks.stop()
    this.#stopUpkeep?.()
    this.#stopWalking?.()
    this.#stopWalking = undefined
    this.#stopping.abort(new Error('the node is stopping'))
    await this.#options.links.serve(undefined)
  }

  /** Withdraws the published records. Nothing is published afterwards. */
  async leave(): Promise<void> {
    this.#ticks.stop()
    this.#stopUpkeep?.()
    using limit = timeLimit(this.#options.clock, WITHDRAW_TIMEOUT_MS)
    await this.#publishing.withdrawAll(limit.signal)
  }

  /** Sets whether this node stores records for other peers. */
  async setRole(role: 'client' | 'server'): Promise<void> {
    if (role === this.#role || this.#stopping.signal.aborted) return
    this.#role = role
    if (role === 'server') {
      await this.#options.links.serve(this.#responder)
      return
    }
    await this.#options.links.serve(undefined)
    this.#responder.clear()
  }

  /** Drops the records that this node holds for others. */
  forgetRecords(): void {
    this.#responder.clear()
  }

  /** Call it when this node's own entries were added or removed. */
  onEntriesChanged(): void {
    this.#areEntriesStale = true
    this.#ticks.wake()
  }

  /** Call it when the number of known peers may have grown. */
  onNetworkChanged(): void {
    this.#ticks.wake()
  }

  stats(): Record<string, number> {
    const { words, pairs, items, full } = this.#publisher.sizes
    return {
      server: this.#role === 'server' ? 1 : 0,
      servers: this.#table.size,
      'published-words': words,
      'published-pairs': pairs,
      'published-files': items,
      'full-words': full,
      ...this.#responder.stats(),
      ...this.#publishing.counts.toJSON()
    }
  }

  #hasWork(): boolean {
    const awaitsFirstWalk = this.#lastSelfWalk === undefined && this.#table.size > 0
    // A network that has shrunk may still hold records that must be withdrawn.
    return (
      this.isNeeded ||
      awaitsFirstWalk ||
      this.#publisher.sizes.words > 0 ||
      this.#publishing.hasQueuedRequests
    )
  }

  #nextSelfWalkAt(): number {
    if (this.#lastSelfWalk === undefined) return this.#startedAt + FIRST_SELF_WALK_MS

    const { at, wasSparse } = this.#lastSelfWalk
    return at + (wasSparse && this.isNeeded ? SPARSE_SELF_WALK_MS : SELF_WALK_MS)
  }

  #tick(): void {
    const now = this.#now()
    const { self, store } = this.#options
    const publishes = this.isNeeded && store.count(self) <= MAX_ENTRIES_TO_ALLOW_PUBLISHING
    if (publishes && this.#areEntriesStale) this.#readEntries()
    this.#publishing.publish({
      isIndexed: publishes && this.#table.size > 0,
      refreshMs: refreshIntervalMs(this.#medianSessionMs())
    })
    if (now >= this.#expireAt) {
      this.#expireAt = now + EXPIRE_MS
      this.#responder.expire()
    }
    if (now >= this.#nextSelfWalkAt() && this.#table.size > 0) {
      this.#lastSelfWalk = { at: now, wasSparse: this.#table.size < SERVERS_PER_KEY }
      this.#publishing.findNearestServers(this.#space.selfKey, () => {})
    }
    this.#updateWalkTimer()
  }

  /** Runs the faster walk timer only while a walk is in progress. */
  #updateWalkTimer(): void {
    if (!this.#publishing.hasRunningLookups || this.#stopping.signal.aborted) {
      this.#stopWalking?.()
      this.#stopWalking = undefined
      return
    }
    this.#stopWalking ??= this.#options.clock.timers.every(WALK_TICK_MS, () => {
      this.#publishing.tick()
      this.#updateWalkTimer()
    })
  }

  /** The number of known providers or of known index servers, whichever is larger. */
  get knownPeerCount(): number {
    return Math.max(this.#options.catalogStatus().providers, this.#table.size)
  }

  /**
   * Whether the index is needed. False while the network is small enough for this node to know and query
   * every provider.
   */
  get isNeeded(): boolean {
    return needsWordIndex(this.knownPeerCount, this.#options.smallNetwork)
  }

  /**
   * Whether shares should be announced in the DHT, because peers may not have them in their cached catalogs.
   */
  get needsProviderRecords(): boolean {
    const now = this.#now()
    if (this.#options.catalogStatus().complete) this.#incompleteSince = undefined
    else this.#incompleteSince ??= now
    // Catalog pages arrive shortly after the signed summary (head) that announces them, so a briefly
    // incomplete catalog is ignored.
    const isIncomplete = now - (this.#incompleteSince ?? now) >= PULL_GRACE_MS
    return isIncomplete || this.isNeeded || this.knownPeerCount >= MIN_PEERS_FOR_PROVIDER_RECORDS
  }

  /**
   * Reads this node's newest entries, up to the publishing limit, and passes the changes to the publisher.
   */
  #readEntries(): void {
    const { self, store } = this.#options
    const { matches } = matchingEntries(store, MATCH_ALL_QUERY, {
      limit: MAX_PUBLISHED_ITEMS,
      provider: self
    })
    const before = this.#entries
    this.#entries = new Map(matches.map(({ entry }) => [entryId(entry), entry]))
    this.#areEntriesStale = false
    const onlyIn = (some: Map<string, Entry>, others: Map<string, Entry>): Entry[] =>
      [...some].flatMap(([id, entry]) => (others.has(id) ? [] : entry))
    this.#publisher.applyChanges(onlyIn(this.#entries, before), onlyIn(before, this.#entries), this.#now())
  }

  #nearestServers(key: WordKey): PeerKey[] {
    const { links, isBlocked } = this.#options
    return this.#table
      .nearest(key, 2 * KNOWN_SERVERS)
      .filter(peer => links.canReach(peer) && !isBlocked(peer))
      .slice(0, KNOWN_SERVERS)
  }

  #walkOptions(key: WordKey): ConstructorParameters<typeof IndexWalk<PeerKey, WordKey>>[0] {
    const { links } = this.#options
    return {
      key,
      space: this.#space,
      known: this.#nearestServers(key),
      closest: SERVERS_PER_KEY,
      extra: 0,
      maxRequests: MAX_WALK_CANDIDATES,
      timeoutMs: peer => requestTimeoutMs({ isWarm: links.isConnected(peer), rttMs: links.rttMs(peer) }),
      groupOf: peer => links.subnetOf(peer)
    }
  }

  #runOptions(signal: AbortSignal): Omit<IndexQueryRunnerOptions, 'query' | 'onDone' | 'text'> {
    const { self, links, isBlocked } = this.#options
    return {
      self,
      links,
      clock: this.#options.clock,
      table: this.#table,
      now: () => this.#now(),
      signal,
      isBlocked
    }
  }

  #onServer(peer: PeerKey, isServer: boolean): void {
    if (isServer) this.#table.add(peer, { isProven: true })
    else this.#table.remove(peer)
    this.onNetworkChanged()
  }

  #onLeft(peer: PeerKey): void {
    const joinedAt = this.#joinedAt.get(peer)
    this.#joinedAt.delete(peer)
    if (joinedAt !== undefined) this.#sessions.add(this.#now() - joinedAt)
  }

  #medianSessionMs(): number {
    const now = this.#now()
    return this.#sessions.medianMs([...this.#joinedAt.values()].map(joinedAt => now - joinedAt))
  }

  #now(): number {
    return this.#options.clock.now()
  }
}
