/**
 * Inserts catalog pages into the tables, and drops them. An entry that only moves to another page keeps its
 * row.
 */
import type { PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { Entry } from '../../wire/entry.ts'
import { cidToBytes } from '../../wire/ids.ts'
import { pageKey } from '../../wire/page.ts'
import { EntryRowIds } from './entry-row-ids.ts'
import type { PageIndex, PageRecord } from './page-index.ts'
import { entryIndexTerms, providerTerm } from './row-words.ts'
import type { PreparedStatements } from './statements.ts'

/**
 * Providers without catalog pages are deleted when the provider count reaches this number plus twice the
 * count after the last cleanup.
 */
const PROVIDER_SLACK = 1_000
/**
 * The number of entries whose index terms are cached. When many peers download the same content, they all
 * announce the same paths.
 */
const MAX_RECENT_WORDS = 1_024

export class PageWriter {
  readonly #sql: PreparedStatements
  readonly #pages: PageIndex
  readonly #onDropped: (page: number, entries: number) => void
  /** The row ids of the entry objects that were written or read. */
  readonly ids = new EntryRowIds()
  /** The row ids of the providers. */
  numbers = new Map<PeerKey, number>()
  readonly #recentWords = new Map<string, string>()
  #maxProviders = PROVIDER_SLACK
  #nextEntry: number
  #nextPage: number

  /**
   * @param onDropped - called with a dropped page and the number of its entries that are still in the index
   */
  constructor(sql: PreparedStatements, pages: PageIndex, onDropped: (page: number, entries: number) => void) {
    this.#sql = sql
    this.#pages = pages
    this.#onDropped = onDropped
    this.#nextEntry = (sql.lastEntry.get()?.n as number) + 1
    this.#nextPage = (sql.lastPage.get()?.n as number) + 1
    this.#readProviders()
  }

  /** The row id of the next entry. */
  get nextEntryId(): number {
    return this.#nextEntry
  }

  put(provider: PeerKey, hash: string, entries: readonly Entry[]): void {
    const number = this.#providerRowIdOf(provider)
    const { id, moved } = this.#moveEntriesToNewPage(entries)
    const ids = entries.map(entry => {
      const known = this.ids.get(entry)
      return known !== undefined && moved.has(known) ? known : this.#addEntry(entry, id, number)
    })
    const before = this.#pages.get(provider, hash)
    if (before !== undefined) this.drop(before)
    // The sum of two sizes can exceed the largest safe integer, which could not be read back from the
    // database.
    const bytes = Math.min(
      entries.reduce((sum, { size }) => sum + size, 0),
      Number.MAX_SAFE_INTEGER
    )
    const firstKey = entries[0] && pageKey(entries[0])
    const list = new Uint8Array(Uint32Array.from(ids).buffer)
    this.#sql.addPage.run(id, number, hash, entries.length, bytes, firstKey ?? null, list)
    this.#pages.add({ id, provider, hash, count: entries.length, bytes, firstKey, live: entries.length })
  }

  /** Assigns an id to a new page, and moves into it those of its entries that are stored in another page. */
  #moveEntriesToNewPage(entries: readonly Entry[]): { id: number; moved: ReadonlySet<number> } {
    const known = new Set(entries.map(entry => this.ids.get(entry)).filter(id => id !== undefined))
    const fresh = this.#nextPage++
    if (known.size === 0) return { id: fresh, moved: known }
    const rows = this.#sql.pagesOf.all(JSON.stringify([...known])) as unknown as Array<[number, number]>
    for (const [, before] of rows) this.#pages.decrementLiveEntries(before)
    // A page that only gained entries keeps its id. Otherwise one new file would rewrite up to 256 rows all
    // over the table.
    const emptied = rows.map(([, before]) => this.#pages.byId(before)).find(page => page?.live === 0)
    const id = emptied?.id ?? fresh
    if (emptied !== undefined) {
      this.#sql.renumberPage.run(fresh, id)
      this.#pages.remove(emptied)
      this.#pages.add({ ...emptied, id: fresh })
    }
    const others = rows.flatMap(([entry, before]) => (before === id ? [] : entry))
    if (others.length > 0) this.#sql.moveEntries.run(id, JSON.stringify(others))
    return { id, moved: new Set(rows.map(([entry]) => entry)) }
  }

  /** Inserts an entry and its words, and returns its row id. */
  #addEntry(entry: Entry, page: number, provider: number): number {
    const id = this.#nextEntry++
    const { cid, path, size, mime, modified } = entry
    const owner = mime === 'inode/directory' ? -provider : provider
    this.#sql.addEntry.run(id, page, cidToBytes(cid), path, size, mime, modified, owner)
    const key = `${mime}\0${path}`
    const words = this.#recentWords.get(key) ?? entryIndexTerms(entry)
    setMostRecent(this.#recentWords, key, words, MAX_RECENT_WORDS)
    this.#sql.addWords.run(id, `${words} ${providerTerm(provider)}`)
    this.ids.set(entry, id)
    return id
  }

  drop(page: PageRecord): void {
    this.#pages.remove(page)
    // If all entries of the catalog page have moved to other pages, only the page's own row needs deleting.
    if (page.live <= 0) this.#sql.deletePage.run(page.id)
    else {
      this.#sql.dropPage.run(page.live, page.id)
      this.#onDropped(page.id, page.live)
    }
  }

  #providerRowIdOf(provider: PeerKey): number {
    const known = this.numbers.get(provider)
    if (known !== undefined) return known
    if (this.numbers.size >= this.#maxProviders) {
      this.#sql.forgetProviders.run()
      this.#readProviders()
    }
    const number = Number(this.#sql.addProvider.run(provider).lastInsertRowid)
    this.numbers.set(provider, number)
    return number
  }

  #readProviders(): void {
    this.numbers = new Map(this.#sql.providers.all().map(row => [row.peer as string, row.id as number]))
    this.#maxProviders = 2 * this.numbers.size + PROVIDER_SLACK
  }
}
