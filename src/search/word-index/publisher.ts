/**
 * Publishes this node's files to the index: decides which words of which files are sent to which servers, and
 * when they are refreshed.
 *
 * Pure. The caller executes the commands that `tick` and the other methods return, and passes the results
 * back. A refresh reuses the previous index servers, because a new lookup costs more than the store requests.
 */

import { adjustCount } from '../../base/adjust-count.ts'
import { backoffMs } from '../../base/backoff.ts'
import type { Random } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import type { StoreVerdict } from '../../wire/index-message.ts'
import { MAX_STORE_REQUEST_ENTRIES } from '../../wire/limits.ts'
import {
  MAX_ITEMS_PER_KEY,
  MAX_PUBLISHED_ITEMS,
  MAX_PUBLISHED_KEYS,
  MAX_PUBLISHED_WORD_PAIRS,
  MAX_RECORD_LIFE_MS,
  MAX_REMEMBERED_SERVERS,
  MAX_STORE_REQUEST_BYTES,
  MAX_WORDS_PER_ENTRY,
  PUBLISH_RATE,
  REFRESHES_PER_RECORD_LIFE,
  SATURATED_WORD_BACKOFF,
  SERVER_LOOKUP_BACKOFF_MS,
  SERVERS_PER_KEY
} from './constants.ts'
import type { KeyWords } from './keys.ts'
import type { DistanceMetric } from './ports.ts'
import { newPublication, type Publication } from './publication.ts'
import { rarestFirst } from './words.ts'

export type PublishCommand<Peer, Key, Item> =
  /** Find the servers nearest to the key, then call `onServersLocated`. */
  | { kind: 'locate'; key: Key; words: KeyWords }
  /** Send records to an index server, then call `onStored` or `onFailed`. */
  | { kind: 'store'; to: Peer; key: Key; words: KeyWords; items: Item[]; lifeMs: number }
  /** Withdraw records from an index server. No response is awaited. */
  | { kind: 'withdraw'; to: Peer; key: Key; words: KeyWords; items: Item[] }

export interface PublisherOptions<Peer, Key, Item> {
  keyOf(words: KeyWords): Key
  /** Returns all words by which an item can be found. */
  wordsOf(item: Item): readonly string[]
  idOf(item: Item): string
  /** Returns an item's modification time, in ms. If there are too many items, the newest are published. */
  modifiedTimeOf(item: Item): number
  /** Returns an item's size in a request, in bytes. */
  sizeOf(item: Item): number
  space: DistanceMetric<Peer, Key>
  random: Random
}

export interface PublishConditions {
  /** Whether the network is large enough to need the index. */
  isIndexed: boolean
  /** The interval between publications of a word. */
  refreshMs: number
}

export class IndexPublisher<Peer extends string | number, Key, Item> {
  readonly #options: PublisherOptions<Peer, Key, Item>
  /** The published items by id, with the words chosen for each. */
  readonly #chosen = new Map<string, { item: Item; words: string[] }>()
  /** The number of items that contain each word, used to rank words by rarity. */
  readonly #counts = new Map<string, number>()
  readonly #publications = new Map<Key, Publication<Peer, Key, Item>>()
  readonly #bucket: TokenBucket
  #words = 0
  #pairs = 0
  #refreshMs = 0
  #isIndexed = false

  constructor(options: PublisherOptions<Peer, Key, Item>, now: number) {
    this.#options = options
    this.#bucket = new TokenBucket(PUBLISH_RATE, now)
  }

  /** The numbers of published words, two-word keys and files, and of keys whose index servers are full. */
  get sizes(): { words: number; pairs: number; items: number; full: number } {
    const full = [...this.#publications.values()].filter(({ isFull }) => isFull).length
    return { words: this.#words, pairs: this.#pairs, items: this.#chosen.size, full }
  }

  /** Returns the servers that still store records from this node. */
  storingServers(now: number): Set<Peer> {
    return new Set(
      [...this.#publications.values()].flatMap(publication => storingServersOf(publication, now))
    )
  }

  /** Applies added and removed files. If there are too many, the oldest are left out. */
  applyChanges(added: readonly Item[], removed: readonly Item[], now: number): void {
    for (const item of removed) this.#remove(item, now)
    const fresh = this.#evictOldest(
      added.filter(item => !this.#chosen.has(this.#options.idOf(item))),
      now
    )
    const words = fresh.map(item => [...new Set(this.#options.wordsOf(item))])
    for (const list of words) for (const word of list) adjustCount(this.#counts, word, 1)
    const chosen = words.map(list =>
      rarestFirst(list, word => this.#counts.get(word) ?? 0).slice(0, MAX_WORDS_PER_ENTRY)
    )
    // Add the rarest word of every file first, because the limit may not allow all words of all files.
    for (let rank = 0; rank < MAX_WORDS_PER_ENTRY; rank++) {
      fresh.forEach((item, i) => {
        const word = chosen[i]?.[rank]
        if (word !== undefined) this.#add(item, [word], rank, now)
      })
    }
    fresh.forEach((item, i) => {
      this.#chosen.set(this.#options.idOf(item), { item, words: chosen[i] as string[] })
    })
  }

  /**
   * Evicts the oldest items to stay within `MAX_PUBLISHED_ITEMS`. Returns the items of `added` that are new
   * enough to publish.
   */
  #evictOldest(added: readonly Item[], now: number): readonly Item[] {
    if (this.#chosen.size + added.length <= MAX_PUBLISHED_ITEMS) return added
    const { modifiedTimeOf } = this.#options
    const known = Array.from(this.#chosen.values(), ({ item }) => item)
    const newest = [...known, ...added].sort((a, b) => modifiedTimeOf(b) - modifiedTimeOf(a))
    for (const item of newest.slice(MAX_PUBLISHED_ITEMS)) this.#remove(item, now)
    const kept = new Set(newest.slice(0, MAX_PUBLISHED_ITEMS))
    return added.filter(item => kept.has(item))
  }

  /** Returns the commands to execute now. Call it periodically, e.g. every second. */
  tick(now: number, { isIndexed, refreshMs }: PublishConditions): PublishCommand<Peer, Key, Item>[] {
    this.#refreshMs = refreshMs
    this.#isIndexed = isIndexed
    const commands: PublishCommand<Peer, Key, Item>[] = []
    for (const publication of this.#duePublications(now)) {
      // Withdrawals are sent even if the network no longer needs the index.
      if (!isIndexed && publication.removed.size === 0) continue
      if (!this.#bucket.take(1, now)) break
      commands.push(...this.#publish(publication))
    }
    return commands
  }

  /** Handles the result of a `locate` command: the servers nearest to the key, nearest first. */
  onServersLocated(key: Key, nearest: readonly Peer[], now: number): PublishCommand<Peer, Key, Item>[] {
    const publication = this.#publications.get(key)
    if (publication?.state !== 'locating') return []
    publication.servers = nearest.slice(0, SERVERS_PER_KEY)
    publication.mustLocate = false
    const recipients = new Set([...storingServersOf(publication, now), ...publication.servers])
    const withdrawals = this.#withdraw(publication, recipients)
    if (this.#isIndexed && publication.items.size > 0 && publication.servers.length > 0) {
      return [...withdrawals, ...this.#store(publication)]
    }
    this.#schedule(publication, now + this.#nextDelayMs(publication, this.#refreshMs))
    return withdrawals
  }

  /**
   * Handles an index server's response to a `store` command.
   *
   * @param response.closer - servers that the index server considers closer to the key than itself
   */
  onStored(
    key: Key,
    from: Peer,
    response: { verdicts: readonly StoreVerdict[]; closer: readonly Peer[] },
    now: number
  ): void {
    const publication = this.#publications.get(key)
    if (publication?.state !== 'storing' || !publication.waiting.has(from)) return
    for (const verdict of response.verdicts) publication.verdicts[verdict]++
    if (response.verdicts.includes('stored'))
      setMostRecent(publication.acceptedBy, from, now + this.#lifeMs, MAX_REMEMBERED_SERVERS)
    publication.mustLocate ||= this.#hasNewServer(publication, response.closer)
    this.#onRequestFinished(publication, from, now)
  }

  onFailed(key: Key, from: Peer, now: number): void {
    const publication = this.#publications.get(key)
    if (publication?.state !== 'storing' || !publication.waiting.has(from)) return
    publication.servers = publication.servers.filter(server => server !== from)
    publication.mustLocate = true
    publication.waiting.set(from, 1)
    this.#onRequestFinished(publication, from, now)
  }

  #publish(publication: Publication<Peer, Key, Item>): PublishCommand<Peer, Key, Item>[] {
    const { key, words, servers, mustLocate } = publication
    if (!mustLocate && servers.length > 0 && this.#isIndexed) return this.#store(publication)
    publication.state = 'locating'
    return [{ kind: 'locate', key, words }]
  }

  #store(publication: Publication<Peer, Key, Item>): PublishCommand<Peer, Key, Item>[] {
    const { key, words, servers, waiting } = publication
    const items = [...publication.items.values()]
    const lifeMs = this.#lifeMs
    publication.state = 'storing'
    publication.hasChanged = false
    Object.assign(publication.verdicts, { stored: 0, enough: 0, full: 0, refused: 0 })
    const parts = splitIntoRequests(items, this.#options.sizeOf)
    return servers.flatMap(to => {
      waiting.set(to, parts.length)
      return parts.map(part => ({ kind: 'store' as const, to, key, words, items: part, lifeMs }))
    })
  }

  get #lifeMs(): number {
    return Math.min(MAX_RECORD_LIFE_MS, REFRESHES_PER_RECORD_LIFE * this.#refreshMs)
  }

  /**
   * Builds the commands that withdraw a key's removed items from its index servers. They also go to new,
   * closer servers, because an index server may have handed its records over to them.
   */
  #withdraw(
    { key, words, removed }: Publication<Peer, Key, Item>,
    servers: ReadonlySet<Peer>
  ): PublishCommand<Peer, Key, Item>[] {
    const parts = splitIntoRequests([...removed.values()], this.#options.sizeOf)
    removed.clear()
    return [...servers].flatMap(to =>
      parts.map(items => ({ kind: 'withdraw' as const, to, key, words, items }))
    )
  }

  /** Handles a busy response. The server remains one of the key's index servers, and is retried soon. */
  onDeclined(key: Key, from: Peer, now: number): void {
    const publication = this.#publications.get(key)
    if (publication?.state !== 'storing' || !publication.waiting.has(from)) return
    publication.mustLocate = true
    this.#onRequestFinished(publication, from, now)
  }

  #onRequestFinished(publication: Publication<Peer, Key, Item>, from: Peer, now: number): void {
    const { waiting, verdicts } = publication
    adjustCount(waiting, from, -1)
    if (waiting.size > 0) return
    if (publication.servers.length === 0) {
      this.#schedule(publication, now + this.#nextDelayMs(publication, this.#refreshMs))
      return
    }
    publication.isFull = verdicts.full > 0
    const isEnough = verdicts.enough > 0 && verdicts.stored + verdicts.full + verdicts.refused === 0
    // First publications happen in a burst, so jitter the first interval to spread later refreshes.
    const spread = publication.isPublished ? 1 : 0.5 + this.#options.random.next() / 2
    publication.isPublished = true
    const intervalMs = this.#refreshMs * spread * (isEnough ? SATURATED_WORD_BACKOFF : 1)
    this.#schedule(
      publication,
      publication.hasChanged ? now : now + this.#nextDelayMs(publication, intervalMs)
    )
    if (publication.isFull) this.#addPairs(publication, now)
  }

  /**
   * Returns the delay until the next publication, shortened if the index servers are outdated or too few. In
   * a growing network, keys move to newly joined servers, and records would otherwise be unfindable for half
   * an hour.
   */
  #nextDelayMs(publication: Publication<Peer, Key, Item>, intervalMs: number): number {
    const needsRelocation = publication.mustLocate || publication.servers.length < SERVERS_PER_KEY
    if (!needsRelocation) publication.relocations = 0
    const soonerMs = backoffMs(publication.relocations, SERVER_LOOKUP_BACKOFF_MS, intervalMs)
    if (!needsRelocation || soonerMs >= intervalMs) return intervalMs
    publication.mustLocate = true
    publication.relocations++
    return soonerMs
  }

  #schedule(publication: Publication<Peer, Key, Item>, dueAt: number): void {
    publication.state = 'due'
    publication.dueAt = dueAt
    publication.waiting.clear()
    if (publication.items.size === 0 && publication.removed.size === 0) this.#deletePublication(publication)
  }

  /**
   * Returns the due publications: withdrawals first, then new words, rarest first, then the most overdue
   * refreshes.
   */
  #duePublications(now: number): Publication<Peer, Key, Item>[] {
    const due = [...this.#publications.values()].filter(({ state, dueAt }) => state === 'due' && dueAt <= now)
    return due.sort(
      (a, b) =>
        Number(b.removed.size > 0) - Number(a.removed.size > 0) ||
        Number(a.isPublished) - Number(b.isPublished) ||
        (a.isPublished ? a.dueAt - b.dueAt : a.rank - b.rank || a.items.size - b.items.size)
    )
  }

  /** Whether `closer` contains a server that should store the key's records but does not yet. */
  #hasNewServer({ key, servers }: Publication<Peer, Key, Item>, closer: readonly Peer[]): boolean {
    const farthest = servers.at(-1)
    if (farthest === undefined) return true
    const isNearer = (peer: Peer): boolean => this.#options.space.compare(key, peer, farthest) < 0
    return closer.some(
      peer => !servers.includes(peer) && (servers.length < SERVERS_PER_KEY || isNearer(peer))
    )
  }

  #add(item: Item, words: KeyWords, rank: number, now: number): void {
    const key = this.#options.keyOf(words)
    const known = this.#publications.get(key)
    if (known === undefined && !this.#hasCapacity(words)) return
    const publication = known ?? newPublication<Peer, Key, Item>(key, words, now)
    if (publication.items.size >= MAX_ITEMS_PER_KEY) return
    if (known === undefined) {
      this.#publications.set(key, publication)
      if (words.length > 1) this.#pairs++
      else this.#words++
    }
    publication.items.set(this.#options.idOf(item), item)
    publication.removed.delete(this.#options.idOf(item))
    publication.rank = Math.min(publication.rank, rank)
    // Publish a new item soon, even if the word was just published.
    publication.dueAt = Math.min(publication.dueAt, now)
    publication.hasChanged = true
  }

  #hasCapacity(words: KeyWords): boolean {
    return words.length > 1 ? this.#pairs < MAX_PUBLISHED_WORD_PAIRS : this.#words < MAX_PUBLISHED_KEYS
  }

  /**
   * Publishes a word's items under two-word keys once its index servers have no capacity left for it. Each
   * key combines the word with another word of the item whose servers are also full.
   */
  #addPairs({ items, words }: Publication<Peer, Key, Item>, now: number): void {
    const [word] = words
    if (words.length > 1 || word === undefined) return
    for (const [id, item] of items) {
      for (const other of this.#chosen.get(id)?.words ?? []) {
        if (other === word || this.#publications.get(this.#options.keyOf([other]))?.isFull !== true) continue
        const pair = [word, other].sort()
        const known = this.#publications.get(this.#options.keyOf(pair))
        if (known?.items.has(id) !== true) this.#add(item, pair, MAX_WORDS_PER_ENTRY, now)
      }
    }
  }

  #remove(item: Item, now: number): void {
    const id = this.#options.idOf(item)
    const chosen = this.#chosen.get(id)?.words
    if (chosen === undefined) return
    this.#chosen.delete(id)
    for (const word of new Set(this.#options.wordsOf(item))) adjustCount(this.#counts, word, -1)
    for (const [i, word] of chosen.entries()) {
      this.#removeFrom([word], id, now)
      for (const other of chosen.slice(i + 1)) this.#removeFrom([word, other].sort(), id, now)
    }
  }

  #removeFrom(words: KeyWords, id: string, now: number): void {
    const publication = this.#publications.get(this.#options.keyOf(words))
    const item = publication?.items.get(id)
    if (publication === undefined || item === undefined) return
    publication.items.delete(id)
    if (publication.state === 'due' && publication.servers.length === 0) {
      if (publication.items.size === 0) this.#deletePublication(publication)
      return
    }
    publication.removed.set(id, item)
    publication.mustLocate = true
    publication.hasChanged = true
    publication.dueAt = now
  }

  #deletePublication({ key, words }: Publication<Peer, Key, Item>): void {
    this.#publications.delete(key)
    if (words.length > 1) this.#pairs--
    else this.#words--
  }
}

function storingServersOf<Peer>({ acceptedBy }: Publication<Peer, unknown, unknown>, now: number): Peer[] {
  return [...acceptedBy].flatMap(([peer, until]) => (until > now ? [peer] : []))
}

/** Splits items into as few requests as the size and count limits allow. */
function splitIntoRequests<T>(items: readonly T[], sizeOf: (item: T) => number): T[][] {
  const parts: T[][] = []
  let freeBytes = 0
  for (const item of items) {
    const bytes = sizeOf(item)
    const last = parts.at(-1)
    if (last === undefined || bytes > freeBytes || last.length === MAX_STORE_REQUEST_ENTRIES) {
      parts.push([item])
      freeBytes = MAX_STORE_REQUEST_BYTES - bytes
    } else {
      last.push(item)
      freeBytes -= bytes
    }
  }
  return parts
}
