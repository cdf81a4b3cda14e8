/**
 * An in-memory entry store with an inverted index from words to entries.
 *
 * Entry ids increase, so each posting list is sorted by construction and supports binary search. Ids of
 * removed entries stay in a list until they make up half of it, and then the list is compacted.
 */

import { randomBytes } from 'node:crypto'
import type { PeerKey } from '../../src/base/ports.ts'
import { fuzzyPathTokens, splitIntoTokens } from '../../src/catalog/name-pieces.ts'
import { nameTermsOf } from '../../src/catalog/name-terms.ts'
import type {
  EntryStore,
  FoundEntries,
  PageSummary,
  ProviderEntry,
  SearchRange
} from '../../src/catalog/ports.ts'
import { matches, type ParsedQuery, prefixOf } from '../../src/catalog/query-text.ts'
import { stepSearch } from '../../src/catalog/search-cursor.ts'
import { queryWordsOf, wordsOf } from '../../src/catalog/words.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { pageKey } from '../../src/wire/page.ts'

/** Candidates examined in one step of a search, as in the SQLite store. */
const MAX_CANDIDATES = 2_000

interface ProviderPages {
  pages: Map<string, readonly Entry[]>
  /**
   * The id and page of each entry, by object identity. An entry is not reindexed when it moves to another
   * page or its page is replaced.
   */
  held: Map<Entry, { id: number; page: string }>
}

interface Posting {
  ids: number[]
  dead: number
}

export class MemoryEntryStore implements EntryStore {
  readonly #providers = new Map<PeerKey, ProviderPages>()
  readonly #entries = new Map<number, ProviderEntry>()
  readonly #words = new Map<string, Posting>()
  readonly #cids = new Map<string, Posting>()
  readonly #all: Posting = { ids: [], dead: 0 }
  /** A random prefix that ties cursors to this instance. */
  readonly #run = randomBytes(6).toString('hex')
  #nextId = 0

  putPage(provider: PeerKey, hash: string, entries: readonly Entry[]): void {
    const stored: ProviderPages = this.#providers.get(provider) ?? { pages: new Map(), held: new Map() }
    const before = stored.pages.get(hash)
    this.#providers.set(provider, stored)
    stored.pages.set(hash, entries)
    const staying = new Set(entries)
    for (const entry of staying) {
      const held = stored.held.get(entry)
      if (held == null) stored.held.set(entry, { id: this.#add({ provider, entry }), page: hash })
      else held.page = hash
    }
    if (before != null)
      this.#release(
        stored,
        hash,
        before.filter(entry => !staying.has(entry))
      )
  }

  dropPage(provider: PeerKey, hash: string): void {
    const stored = this.#providers.get(provider)
    const entries = stored?.pages.get(hash)
    if (stored == null || entries == null) return
    stored.pages.delete(hash)
    this.#release(stored, hash, entries)
    if (stored.pages.size === 0) this.#providers.delete(provider)
  }

  dropProvider(provider: PeerKey): void {
    for (const hash of this.pagesOf(provider)) this.dropPage(provider, hash)
  }

  pagesOf(provider: PeerKey): string[] {
    return [...(this.#providers.get(provider)?.pages.keys() ?? [])]
  }

  hasPage(provider: PeerKey, hash: string): boolean {
    return this.#providers.get(provider)?.pages.has(hash) === true
  }

  pageSummaries(provider: PeerKey): PageSummary[] {
    return Array.from(this.#providers.get(provider)?.pages ?? [], ([hash, entries]) => ({
      hash,
      count: entries.length,
      bytes: entries.reduce((sum, { size }) => sum + size, 0),
      firstKey: entries[0] && pageKey(entries[0])
    }))
  }

  page(provider: PeerKey, hash: string): readonly Entry[] | undefined {
    return this.#providers.get(provider)?.pages.get(hash)
  }

  batch<Result>(run: () => Result): Result {
    return run()
  }

  search(query: ParsedQuery, { limit, provider, cursor }: SearchRange): FoundEntries {
    if (provider != null && !this.#providers.has(provider)) return { matches: [] }
    const offers: ProviderEntry[] = []
    const next = stepSearch({ run: this.#run, nextId: this.#nextId }, cursor, ({ floor, below }) => {
      let examined = 0
      for (const id of this.#candidates(query, below)) {
        if (id < floor) break
        const providerEntry = this.#entries.get(id)
        if (providerEntry == null || (provider != null && providerEntry.provider !== provider)) continue
        if (examined++ === MAX_CANDIDATES) return id + 1
        if (!matches(query, providerEntry.entry)) continue
        if (offers.length === limit) return id + 1
        offers.push(providerEntry)
      }
      return undefined
    })
    return next === undefined ? { matches: offers } : { matches: offers, cursor: next }
  }

  byCid(cid: string): ProviderEntry[] {
    const ids = this.#cids.get(cid)?.ids ?? []
    return ids.map(id => this.#entries.get(id)).filter(providerEntry => providerEntry != null)
  }

  count(provider?: PeerKey): number {
    return provider == null ? this.#entries.size : (this.#providers.get(provider)?.held.size ?? 0)
  }

  /** Yields the ids less than `below` of entries that contain all query words, highest first. */
  #candidates(query: ParsedQuery, below: number): Generator<number> {
    const ofCids = [...new Set(query.cids)].flatMap(cid => this.#cids.get(cid)?.ids ?? [])
    const start = query.cids.length > 0 ? { ids: ofCids.sort((a, b) => a - b), dead: 0 } : this.#all
    return intersect([start, ...this.#postings(query)], below)
  }

  #postings(query: ParsedQuery): Array<Posting | undefined> {
    // An extension is also indexed as words of the name, so a query of only `ext:iso` avoids a full scan.
    const ext = query.exts.length === 1 ? queryWordsOf(query.exts[0] as string) : []
    return [
      ...query.words.map(word => this.#posting(word, query.alike.get(word) ?? [])),
      ...(query.marks ?? []).map(marks => this.#anyOf(marks)),
      ...ext.map(word => this.#words.get(word))
    ]
  }

  /** Returns the merged posting list of all indexed words that a query word expands to. */
  #posting(word: string, alike: string[]): Posting | undefined {
    const prefix = prefixOf(word)
    return this.#anyOf(
      prefix === undefined
        ? [word, ...splitIntoTokens(word).slice(0, 1), ...alike]
        : [...this.#words.keys().filter(other => other.startsWith(prefix))]
    )
  }

  #anyOf(terms: string[]): Posting | undefined {
    const words = [...new Set(terms)].filter(term => this.#words.has(term))
    if (words.length === 1) return this.#words.get(words[0] as string)
    const ids = new Set(words.flatMap(each => this.#words.get(each)?.ids ?? []))
    return { ids: [...ids].sort((a, b) => a - b), dead: 0 }
  }

  /** Removes each of `entries` that still belongs to the page `hash`. */
  #release({ held }: ProviderPages, hash: string, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const holding = held.get(entry)
      if (holding?.page !== hash) continue
      held.delete(entry)
      this.#remove(holding.id, entry)
    }
  }

  #add(providerEntry: ProviderEntry): number {
    const id = this.#nextId++
    this.#entries.set(id, providerEntry)
    this.#all.ids.push(id)
    append(this.#cids, providerEntry.entry.cid, id)
    for (const word of termsOf(providerEntry.entry)) append(this.#words, word, id)
    return id
  }

  #remove(id: number, entry: Entry): void {
    this.#entries.delete(id)
    this.#countRemoval(this.#all)
    this.#forget(this.#cids, entry.cid)
    for (const word of termsOf(entry)) this.#forget(this.#words, word)
  }

  #forget(index: Map<string, Posting>, key: string): void {
    const posting = index.get(key)
    if (posting == null) return
    this.#countRemoval(posting)
    if (posting.ids.length === 0) index.delete(key)
  }

  #countRemoval(posting: Posting): void {
    posting.dead++
    if (posting.dead * 2 < posting.ids.length) return
    posting.ids = posting.ids.filter(id => this.#entries.has(id))
    posting.dead = 0
  }
}

function termsOf({ path }: Entry): Set<string> {
  return new Set([...wordsOf(path), ...fuzzyPathTokens(path), ...nameTermsOf(path).split(' ')])
}

function append(index: Map<string, Posting>, key: string, id: number): void {
  const posting = index.get(key)
  if (posting == null) index.set(key, { ids: [id], dead: 0 })
  else posting.ids.push(id)
}

/** Yields the ids less than `below` that are in every posting list, highest first. */
function* intersect(postings: Array<Posting | undefined>, below: number): Generator<number> {
  const lists = postings.map(posting => posting?.ids ?? []).sort((a, b) => a.length - b.length)
  const [shortest = [], ...others] = lists
  for (let i = shortest.length - 1; i >= 0; i--) {
    const id = shortest[i] as number
    if (id < below && others.every(list => includesSorted(list, id))) yield id
  }
}

function includesSorted(list: readonly number[], wanted: number): boolean {
  let low = 0
  let high = list.length - 1
  while (low <= high) {
    const middle = (low + high) >>> 1
    const id = list[middle] as number
    if (id === wanted) return true
    if (id < wanted) low = middle + 1
    else high = middle - 1
  }
  return false
}
