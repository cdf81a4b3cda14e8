/**
 * Entries in memory, with an index from words to the entries that have them.
 *
 * An entry gets a number that grows, so a word's list of numbers is sorted by construction and can be searched by
 * halving. Numbers of removed entries stay in the lists until they are half of one; then it is swept.
 */

import { randomBytes } from 'node:crypto'
import type { PeerKey } from '../../src/base/ports.ts'
import { loosePathWords, piecesOf } from '../../src/catalog/name-pieces.ts'
import { nameTermsOf } from '../../src/catalog/name-terms.ts'
import type {
  EntryStore,
  FoundEntries,
  PageFacts,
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

interface Shelf {
  pages: Map<string, readonly Entry[]>
  /** Entries by identity: one that moves to another page, or stays when its page changes, is not indexed again. */
  held: Map<Entry, { id: number; page: string }>
}

interface Posting {
  ids: number[]
  dead: number
}

export class MemoryEntryStore implements EntryStore {
  readonly #shelves = new Map<PeerKey, Shelf>()
  readonly #offers = new Map<number, ProviderEntry>()
  readonly #words = new Map<string, Posting>()
  readonly #cids = new Map<string, Posting>()
  readonly #all: Posting = { ids: [], dead: 0 }
  /** Prefix of cursors. */
  readonly #run = randomBytes(6).toString('hex')
  #nextId = 0

  putPage(provider: PeerKey, hash: string, entries: readonly Entry[]): void {
    const shelf: Shelf = this.#shelves.get(provider) ?? { pages: new Map(), held: new Map() }
    const before = shelf.pages.get(hash)
    this.#shelves.set(provider, shelf)
    shelf.pages.set(hash, entries)
    const staying = new Set(entries)
    for (const entry of staying) {
      const held = shelf.held.get(entry)
      if (held == null) shelf.held.set(entry, { id: this.#add({ provider, entry }), page: hash })
      else held.page = hash
    }
    if (before != null)
      this.#release(
        shelf,
        hash,
        before.filter(entry => !staying.has(entry))
      )
  }

  dropPage(provider: PeerKey, hash: string): void {
    const shelf = this.#shelves.get(provider)
    const entries = shelf?.pages.get(hash)
    if (shelf == null || entries == null) return
    shelf.pages.delete(hash)
    this.#release(shelf, hash, entries)
    if (shelf.pages.size === 0) this.#shelves.delete(provider)
  }

  dropProvider(provider: PeerKey): void {
    for (const hash of this.pagesOf(provider)) this.dropPage(provider, hash)
  }

  pagesOf(provider: PeerKey): string[] {
    return [...(this.#shelves.get(provider)?.pages.keys() ?? [])]
  }

  hasPage(provider: PeerKey, hash: string): boolean {
    return this.#shelves.get(provider)?.pages.has(hash) === true
  }

  facts(provider: PeerKey): PageFacts[] {
    return Array.from(this.#shelves.get(provider)?.pages ?? [], ([hash, entries]) => ({
      hash,
      count: entries.length,
      bytes: entries.reduce((sum, { size }) => sum + size, 0),
      firstKey: entries[0] && pageKey(entries[0])
    }))
  }

  page(provider: PeerKey, hash: string): readonly Entry[] | undefined {
    return this.#shelves.get(provider)?.pages.get(hash)
  }

  batch<Result>(run: () => Result): Result {
    return run()
  }

  search(query: ParsedQuery, { limit, provider, cursor }: SearchRange): FoundEntries {
    if (provider != null && !this.#shelves.has(provider)) return { offers: [] }
    const offers: ProviderEntry[] = []
    const next = stepSearch({ run: this.#run, nextId: this.#nextId }, cursor, ({ floor, below }) => {
      let examined = 0
      for (const id of this.#candidates(query, below)) {
        if (id < floor) break
        const offer = this.#offers.get(id)
        if (offer == null || (provider != null && offer.provider !== provider)) continue
        if (examined++ === MAX_CANDIDATES) return id + 1
        if (!matches(query, offer.entry)) continue
        if (offers.length === limit) return id + 1
        offers.push(offer)
      }
      return undefined
    })
    return next === undefined ? { offers } : { offers, cursor: next }
  }

  byCid(cid: string): ProviderEntry[] {
    const ids = this.#cids.get(cid)?.ids ?? []
    return ids.map(id => this.#offers.get(id)).filter(offer => offer != null)
  }

  count(provider?: PeerKey): number {
    return provider == null ? this.#offers.size : (this.#shelves.get(provider)?.held.size ?? 0)
  }

  /** Numbers below `below` of entries that have all words of the query, the highest first. */
  #candidates(query: ParsedQuery, below: number): Generator<number> {
    const ofCids = [...new Set(query.cids)].flatMap(cid => this.#cids.get(cid)?.ids ?? [])
    const start = query.cids.length > 0 ? { ids: ofCids.sort((a, b) => a - b), dead: 0 } : this.#all
    return common([start, ...this.#postings(query)], below)
  }

  #postings(query: ParsedQuery): Array<Posting | undefined> {
    // The ending of a name is also a word, or words, of it: so `ext:iso` alone need not look at everything.
    const ext = query.exts.length === 1 ? queryWordsOf(query.exts[0] as string) : []
    return [
      ...query.words.map(word => this.#posting(word, query.alike.get(word) ?? [])),
      ...(query.marks ?? []).map(marks => this.#anyOf(marks)),
      ...ext.map(word => this.#words.get(word))
    ]
  }

  /** Of all words that a word of a query stands for. */
  #posting(word: string, alike: string[]): Posting | undefined {
    const beginning = prefixOf(word)
    return this.#anyOf(
      beginning === undefined
        ? [word, ...piecesOf(word).slice(0, 1), ...alike]
        : [...this.#words.keys().filter(other => other.startsWith(beginning))]
    )
  }

  #anyOf(terms: string[]): Posting | undefined {
    const words = [...new Set(terms)].filter(term => this.#words.has(term))
    if (words.length === 1) return this.#words.get(words[0] as string)
    const ids = new Set(words.flatMap(each => this.#words.get(each)?.ids ?? []))
    return { ids: [...ids].sort((a, b) => a - b), dead: 0 }
  }

  /** Forgets those of `entries` that were put with this page last. */
  #release({ held }: Shelf, hash: string, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const holding = held.get(entry)
      if (holding?.page !== hash) continue
      held.delete(entry)
      this.#remove(holding.id, entry)
    }
  }

  #add(offer: ProviderEntry): number {
    const id = this.#nextId++
    this.#offers.set(id, offer)
    this.#all.ids.push(id)
    append(this.#cids, offer.entry.cid, id)
    for (const word of termsOf(offer.entry)) append(this.#words, word, id)
    return id
  }

  #remove(id: number, entry: Entry): void {
    this.#offers.delete(id)
    this.#sweep(this.#all)
    this.#forget(this.#cids, entry.cid)
    for (const word of termsOf(entry)) this.#forget(this.#words, word)
  }

  #forget(index: Map<string, Posting>, key: string): void {
    const posting = index.get(key)
    if (posting == null) return
    this.#sweep(posting)
    if (posting.ids.length === 0) index.delete(key)
  }

  #sweep(posting: Posting): void {
    posting.dead++
    if (posting.dead * 2 < posting.ids.length) return
    posting.ids = posting.ids.filter(id => this.#offers.has(id))
    posting.dead = 0
  }
}

function termsOf({ path }: Entry): Set<string> {
  return new Set([...wordsOf(path), ...loosePathWords(path), ...nameTermsOf(path).split(' ')])
}

function append(index: Map<string, Posting>, key: string, id: number): void {
  const posting = index.get(key)
  if (posting == null) index.set(key, { ids: [id], dead: 0 })
  else posting.ids.push(id)
}

/** Numbers below `below` that are in every list, the highest first. */
function* common(postings: Array<Posting | undefined>, below: number): Generator<number> {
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
