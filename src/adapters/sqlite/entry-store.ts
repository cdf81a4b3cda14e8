/**
 * Stores entries in SQLite, and their words in its full-text index.
 *
 * All queries run synchronously on the caller's thread: a search reads a bounded number of candidates, newest
 * first, and matches them in JavaScript. Slow work (deleting, merging, waiting for the disk) runs in the
 * maintenance thread.
 */

import { randomBytes, randomInt } from 'node:crypto'
import { rmSync, statfsSync } from 'node:fs'
import { dirname } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'
import type { PeerKey } from '../../base/ports.ts'
import {
  type CachedFolder,
  type FoundEntries,
  folderNameTerms,
  MATCH_ALL_QUERY,
  type MemberCatalogStore,
  matchesFilters,
  matchesQueryWords,
  type PageSummary,
  type ParsedQuery,
  type ProviderEntry,
  prefixOf,
  type SearchRange,
  splitIntoTokens,
  stepSearch
} from '../../catalog/index.ts'
import { DISK_RESERVE_BYTES } from '../../node/files/download/disk-full.ts'
import type { Entry } from '../../wire/entry.ts'
import { freeBytes } from '../os/free-space.ts'
import { rowsByCid, searchCandidates } from './candidates.ts'
import { deleteDatabase, isBusy, isInMemoryPath, isTransientDiskError } from './database.ts'
import type { DatabaseFile } from './database-file.ts'
import { entryDatabase } from './entry-database.ts'
import { DatabaseMaintenance, decodeRowIds } from './maintenance.ts'
import { MaintenanceSchedule } from './maintenance-thread.ts'
import { PageIndex, readPages } from './page-index.ts'
import { PageWriter } from './page-writer.ts'
import { buildFtsQuery } from './row-words.ts'
import { type EntryRow, entryOf, type PreparedStatements, prepareStatements } from './statements.ts'

/**
 * Extra search candidates to read, because some belong to dropped catalog pages or only seem to have the
 * requested extension.
 */
const SPARE_CANDIDATES = 100

export interface SqliteEntryStoreOptions {
  /**
   * Whether the entries persist across node restarts. If the disk fails, they are deleted instead of being
   * moved to memory.
   */
  isPersistent?: boolean
  /** Whether the file is on a network disk. */
  onNetwork?: boolean
  /** If false, no maintenance is scheduled; for tests that run it themselves. */
  tidy?: boolean
  /** How long a write waits for another writer, ms. */
  busyMs?: number
  /** Receives the path to which a damaged database was moved. The store is then empty. */
  onCorrupt?: (path: string, error: unknown) => void
  /** Called on a disk error. The store then works in memory, and is written back when the disk recovers. */
  onProblem?: (error: unknown) => void
}

type Change =
  | { kind: 'put'; provider: PeerKey; hash: string; entries: readonly Entry[] }
  | { kind: 'drop'; provider: PeerKey; hash: string }

export class SqliteEntryStore implements MemberCatalogStore {
  readonly #file: DatabaseFile
  readonly #isPersistent: boolean
  readonly #schedule: MaintenanceSchedule | undefined
  /** Runs maintenance in this thread while the database is in memory, where no other thread can open it. */
  #maintenance: DatabaseMaintenance | undefined
  #database!: DatabaseSync
  #sql!: PreparedStatements
  #pages = new PageIndex()
  #writer!: PageWriter
  /** For each dropped catalog page, the number of its entries that may still be in the index. */
  #droppedCounts = new Map<number, number>()
  /** The changes of the open batch, which are written in one transaction. */
  #batch: Change[] | undefined
  /** The prefix of search cursors. It changes whenever row ids may be reused. */
  #run = ''

  /**
   * Unless `isPersistent` is set, creates an empty database and deletes it at `close`.
   *
   * @param path - undefined for a database in memory
   */
  constructor(path: string | undefined, options: SqliteEntryStoreOptions = {}) {
    const { onNetwork, busyMs, isPersistent = false } = options
    const opening = { onNetwork, busyMs, isPersistent }
    this.#isPersistent = isPersistent
    this.#file = entryDatabase(path, opening, {
      onOpen: connection => this.#load(connection),
      onCorrupt: (aside, error) => {
        void this.#schedule?.stop()
        this.#file.open()
        options.onCorrupt?.(aside, error)
      },
      onProblem: error => {
        void this.#schedule?.stop()
        options.onProblem?.(error)
      }
    })
    if (path !== undefined && options.tidy !== false)
      this.#schedule = new MaintenanceSchedule({
        path,
        opening,
        onPagePurged: page => this.#droppedCounts.delete(page)
      })
    // Deletes the temporary file left by a node that exited while writing its in-memory database back to the
    // disk.
    if (path !== undefined) rmSync(`${path}-draft`, { force: true })
    if (!isPersistent) deleteDatabase(this.#file.path)
    this.#file.open()
    // The node's previous run may have left entries of dropped catalog pages to delete.
    if (this.count() > 0 || this.#sql.goneEntries.get()?.n) this.#maintain()
  }

  async close(): Promise<void> {
    await this.#schedule?.stop()
    if (!this.#database.isOpen) return
    this.#file.close()
    if (!this.#isPersistent) deleteDatabase(this.#file.path)
  }

  clear(): void {
    void this.#schedule?.stop()
    this.#file.close()
    deleteDatabase(this.#file.path)
    this.#file.open()
  }

  freeBytes(): number {
    if (this.problem !== undefined) return 0
    return freeBytes(statfsSync(dirname(this.#file.path))) - DISK_RESERVE_BYTES
  }

  providers(): PeerKey[] {
    return this.#pages.providers()
  }

  putPage(provider: PeerKey, hash: string, entries: readonly Entry[]): void {
    this.#applyChange({ kind: 'put', provider, hash, entries })
  }

  dropPage(provider: PeerKey, hash: string): void {
    if (this.hasPage(provider, hash)) this.#applyChange({ kind: 'drop', provider, hash })
  }

  dropProvider(provider: PeerKey): void {
    this.batch(() => {
      for (const { hash } of this.#pages.pagesOf(provider)) this.dropPage(provider, hash)
    })
  }

  hasPage(provider: PeerKey, hash: string): boolean {
    return this.#pages.get(provider, hash) !== undefined
  }

  pageSummaries(provider: PeerKey): PageSummary[] {
    return this.#pages
      .pagesOf(provider)
      .map(({ hash, count, bytes, firstKey }) => ({ hash, count, bytes, firstKey }))
  }

  page(provider: PeerKey, hash: string): readonly Entry[] | undefined {
    const page = this.#pages.get(provider, hash)
    if (page === undefined) return undefined
    return this.#read(sql => {
      const ids = decodeRowIds(sql.entriesOf.get(page.id)?.entries as Uint8Array)
      const rows = sql.entries.all(JSON.stringify([...ids])) as unknown as EntryRow[]
      return rows.map(row => {
        const entry = entryOf(row)
        this.#writer.ids.set(entry, row[0])
        return entry
      })
    })
  }

  search(query: ParsedQuery, { limit, provider, among, cursor }: SearchRange): FoundEntries {
    const only = (provider === undefined ? among : [provider])?.filter(each => this.count(each) > 0)
    if (only?.length === 0) return { matches: [] }
    const numbers = only?.map(each => this.#writer.numbers.get(each) as number)
    const isInexact =
      query.phrases.length + query.excluded.length + query.cids.length > 0 || query.words.some(prefixOf)
    // The index has matched plain words exactly. The path is split into words only for conditions that the
    // index cannot evaluate.
    const needsWords = isInexact || query.words.some(word => splitIntoTokens(word)[0] !== word)
    const isSelective =
      isInexact || query.minSize > 0 || Number.isFinite(query.maxSize) || Number.isFinite(query.newerThan)
    const wanted = isSelective ? undefined : limit + SPARE_CANDIDATES
    const matches: ProviderEntry[] = []
    let isFailed = false
    const next = stepSearch({ run: this.#run, nextId: this.#writer.nextEntryId }, cursor, range => {
      const examined = this.#read(sql => searchCandidates(sql, query, numbers, range, wanted))
      isFailed ||= examined === undefined
      for (const row of examined?.rows ?? []) {
        const page = this.#pages.byId(row[1])
        if (page === undefined || only?.includes(page.provider) === false) continue
        const entry = entryOf(row)
        if (!matchesFilters(query, entry) || (needsWords && !matchesQueryWords(query, entry))) continue
        if (matches.length === limit) return row[0] + 1
        matches.push({ provider: page.provider, entry })
      }
      return examined?.last
    })
    if (isFailed) return { matches: [], isFailed }
    return next === undefined ? { matches } : { matches, cursor: next }
  }

  /** Returns the totals and files of a provider's folder, or undefined if the store has no file below it. */
  folder(provider: PeerKey, path: string): CachedFolder | undefined {
    const number = this.#writer.numbers.get(provider)
    if (number === undefined) return undefined
    const marks = folderNameTerms(path.slice(path.lastIndexOf('/') + 1))
    const values = [buildFtsQuery({ ...MATCH_ALL_QUERY, marks }, [number]) as string, `${path}/`, `${path}0`]
    const totals = { files: 0, size: 0, modified: 0, ...this.#read(sql => sql.totalsBelow.get(...values)) }
    const files = (limit: number): Entry[] =>
      (this.#read(sql => sql.filesBelow.all(...values, limit) as unknown as EntryRow[]) ?? []).map(entryOf)
    return totals.files > 0 ? { totals, files } : undefined
  }

  filesBetween(provider: PeerKey, from: string, to: string, limit: number): Entry[] {
    return this.#readEntriesBetween(this.#getProviderNumber(provider), from, to, limit)
  }

  foldersBetween(provider: PeerKey, from: string, to: string): Entry[] {
    return this.#readEntriesBetween(-this.#getProviderNumber(provider), from, to, -1)
  }

  totalsBetween(
    provider: PeerKey,
    from: string,
    to: string
  ): ReturnType<MemberCatalogStore['totalsBetween']> {
    const totals = this.#read(sql => sql.totalsBetween.get(this.#getProviderNumber(provider), from, to))
    return { files: 0, size: 0, modified: 0, ...totals }
  }

  #readEntriesBetween(...values: [owner: number, from: string, to: string, limit: number]): Entry[] {
    return (this.#read(sql => sql.between.all(...values) as unknown as EntryRow[]) ?? []).map(entryOf)
  }

  #getProviderNumber(provider: PeerKey): number {
    return this.#writer.numbers.get(provider) ?? 0
  }

  byCid(cid: string): ProviderEntry[] {
    return (this.#read(sql => rowsByCid(sql, cid, this.#writer.numbers.size)) ?? []).flatMap(row => {
      const provider = this.#pages.byId(row[1])?.provider
      return provider === undefined ? [] : { provider, entry: entryOf(row) }
    })
  }

  count(provider?: PeerKey): number {
    return this.#pages.count(provider)
  }

  batch<Result>(run: () => Result): Result {
    if (this.#batch !== undefined) return run()
    using _writing = this.#file.guardWrite()
    this.#batch = []
    try {
      this.#writeWithRecovery(() => this.#database.exec('begin immediate'))
      try {
        return run()
      } finally {
        const commit =
          this.#batch.length > 0 ? `pragma application_id = ${randomInt(2 ** 31)}; commit` : 'commit'
        // Commits again if recovery has replayed the batch on another database.
        while (this.#database.isTransaction) this.#writeWithRecovery(() => this.#database.exec(commit))
      }
    } finally {
      const hasWritten = this.#batch.length > 0
      this.#batch = undefined
      if (hasWritten) this.#maintain()
    }
  }

  #maintain(): void {
    if (this.problem === undefined && !isInMemoryPath(this.#file.path)) {
      this.#schedule?.recordWrite(this.#droppedEntries)
      return
    }

    this.#maintenance ??= new DatabaseMaintenance(this.#database, page => this.#droppedCounts.delete(page))
    while (this.#maintenance.purgeDroppedPages() || this.#maintenance.mergeFtsIndex());
  }

  #applyChange(change: Change): void {
    if (this.#batch === undefined) {
      this.batch(() => this.#applyChange(change))
      return
    }
    this.#batch.push(change)
    this.#writeWithRecovery(() => this.#write(change))
  }

  /**
   * Runs one step of the open batch. If it fails, replays the entire batch on a new or in-memory database.
   */
  #writeWithRecovery(write: () => void): void {
    try {
      write()
    } catch (error) {
      this.#recover(error)
    }
  }

  #recover(error: unknown): void {
    if (this.#isPersistent && isBusy(error)) throw error
    if (this.#isPersistent && isTransientDiskError(error)) {
      this.#file.close()
      deleteDatabase(this.#file.path)
    }
    this.#file.recover(error)
    this.#replayBatch()
  }

  #write(change: Change): void {
    const { provider, hash } = change
    const page = this.#pages.get(provider, hash)
    if (change.kind === 'put') this.#writer.put(provider, hash, change.entries)
    else if (page !== undefined) this.#writer.drop(page)
  }

  /** The error that made the store fall back to memory, if any. */
  get problem(): Error | undefined {
    return this.#file.fallbackError
  }

  /** Replays the open batch, whose changes are missing from the database after a recovery. */
  #replayBatch(): void {
    const batch = this.#batch
    if (batch === undefined) return
    this.#writeWithRecovery(() => {
      this.#database.exec('begin immediate')
      for (const change of batch) this.#write(change)
    })
  }

  /** The number of entries that are still in the index although their catalog page was dropped. */
  get #droppedEntries(): number {
    return this.#droppedCounts.values().reduce((sum, count) => sum + count, 0)
  }

  /** Runs a read. Returns undefined if the database turns out to be damaged, or its disk fails. */
  #read<Result>(run: (sql: PreparedStatements) => Result): Result | undefined {
    if (!this.#file.verify()) return undefined
    try {
      return run(this.#sql)
    } catch (error) {
      this.#recover(error)
      return undefined
    }
  }

  #load(database: DatabaseSync): void {
    const sql = prepareStatements(database)
    const pages = readPages(sql)
    this.#writer = new PageWriter(sql, pages, (page, entries) => this.#droppedCounts.set(page, entries))
    this.#database = database
    this.#sql = sql
    this.#run = randomBytes(6).toString('hex')
    this.#pages = pages
    this.#maintenance = undefined
    this.#droppedCounts.clear()
  }
}
