/**
 * An in-memory index of the stored catalog pages, about 300 bytes each, so that most lookups need no SQL
 * statement.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { PageSummary } from '../../catalog/index.ts'
import type { PreparedStatements } from './statements.ts'

export interface PageRecord extends PageSummary {
  id: number
  provider: PeerKey
  /** The number of the page's entries that have not moved to another page. */
  live: number
}

interface ProviderPages {
  pages: Map<string, PageRecord>
  entries: number
}

export class PageIndex {
  readonly #byProvider = new Map<PeerKey, ProviderPages>()
  readonly #byId = new Map<number, PageRecord>()
  #entries = 0

  add(page: PageRecord): void {
    const group = this.#byProvider.get(page.provider) ?? { pages: new Map(), entries: 0 }
    this.#byProvider.set(page.provider, group)
    group.pages.set(page.hash, page)
    group.entries += page.live
    this.#entries += page.live
    this.#byId.set(page.id, page)
  }

  remove(page: PageRecord): void {
    const group = this.#byProvider.get(page.provider)
    if (group === undefined || !this.#byId.delete(page.id)) return
    group.pages.delete(page.hash)
    group.entries -= page.live
    this.#entries -= page.live
    if (group.pages.size === 0) this.#byProvider.delete(page.provider)
  }

  /** Records that one entry of a page has moved to another page. */
  decrementLiveEntries(id: number): void {
    const page = this.#byId.get(id)
    const group = page && this.#byProvider.get(page.provider)
    if (page === undefined || group === undefined) return
    page.live--
    group.entries--
    this.#entries--
  }

  get(provider: PeerKey, hash: string): PageRecord | undefined {
    return this.#byProvider.get(provider)?.pages.get(hash)
  }

  byId(id: number): PageRecord | undefined {
    return this.#byId.get(id)
  }

  pagesOf(provider: PeerKey): PageRecord[] {
    return [...(this.#byProvider.get(provider)?.pages.values() ?? [])]
  }

  providers(): PeerKey[] {
    return [...this.#byProvider.keys()]
  }

  count(provider?: PeerKey): number {
    return provider === undefined ? this.#entries : (this.#byProvider.get(provider)?.entries ?? 0)
  }
}

/** Builds the page index from a database. */
export function readPages(sql: PreparedStatements): PageIndex {
  const index = new PageIndex()
  const rows = sql.pages.all()
  const liveCounts = liveCountsOf(
    sql,
    rows.reduce((sum, row) => sum + (row.count as number), 0)
  )
  for (const row of rows) {
    const id = row.id as number
    const count = row.count as number
    index.add({
      id,
      provider: row.peer as string,
      hash: row.hash as string,
      count,
      bytes: row.bytes as number,
      firstKey: (row.first_key as Uint8Array | null) ?? undefined,
      live: liveCounts === undefined ? count : (liveCounts.get(id) ?? 0)
    })
  }
  return index
}

/** Returns the number of live entries by page id, or undefined if every page still has all its entries. */
function liveCountsOf(sql: PreparedStatements, listed: number): Map<number, number> | undefined {
  const stored = (sql.allEntries.get()?.n as number) - (sql.goneEntries.get()?.n as number)
  if (listed <= stored) return undefined
  return new Map(sql.entriesByPage.all() as unknown as Array<[number, number]>)
}
