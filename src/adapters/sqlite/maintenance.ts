/**
 * Periodic maintenance of an entry database, in slices of a few ms: deletes the entries of dropped pages,
 * merges the full-text index, and checkpoints the write-ahead log.
 */
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { inTransaction, prepareStatement } from './database.ts'

/** Entries deleted in one transaction: 30 us each on a busy machine. */
const SLICE_ENTRIES = 64
/** The number of 4 KiB database pages that one merge of the full-text index writes. */
const SLICE_MERGE_PAGES = 32

export class DatabaseMaintenance {
  readonly #database: DatabaseSync
  readonly #nextDropped: StatementSync
  readonly #deleteEntry: StatementSync
  readonly #deleteWords: StatementSync
  readonly #deletePage: StatementSync
  readonly #merge: StatementSync
  readonly #changes: StatementSync
  readonly #onSwept: (page: number) => void
  #sweeping: { page: number; entries: Uint32Array; at: number } | undefined

  /** @param onSwept - called when all entries of a dropped catalog page have been deleted */
  constructor(database: DatabaseSync, onSwept: (page: number) => void) {
    this.#database = database
    this.#onSwept = onSwept
    this.#nextDropped = prepareStatement(database, 'select id, entries from page where gone = 1 limit 1')
    this.#deleteEntry = prepareStatement(database, 'delete from entry where id = ? and page = ?')
    this.#deleteWords = prepareStatement(database, 'delete from entry_words where rowid = ?')
    this.#deletePage = prepareStatement(database, 'delete from page where id = ?')
    this.#merge = prepareStatement(
      database,
      "insert into entry_words (entry_words, rank) values ('merge', ?)"
    )
    this.#changes = prepareStatement(database, 'select total_changes() as n')
  }

  /** Deletes one slice of the entries of dropped catalog pages. Returns false if no dropped page is left. */
  purgeDroppedPages(): boolean {
    this.#sweeping ??= this.#next()
    const sweeping = this.#sweeping
    if (sweeping === undefined) return false
    const { page, entries, at } = sweeping
    const end = Math.min(entries.length, at + SLICE_ENTRIES)
    inTransaction(this.#database, () => {
      for (const id of entries.subarray(at, end)) {
        // An entry that has since moved to another page is not deleted.
        if (this.#deleteEntry.run(id, page).changes > 0) this.#deleteWords.run(id)
      }
      if (end === entries.length) this.#deletePage.run(page)
    })
    sweeping.at = end
    if (end < entries.length) return true
    this.#sweeping = undefined
    this.#onSwept(page)
    return true
  }

  /** Merges part of the full-text index. Returns false when nothing is left to merge. */
  mergeFtsIndex(): boolean {
    const before = this.#changes.get()?.n as number
    this.#merge.run(SLICE_MERGE_PAGES)
    return (this.#changes.get()?.n as number) - before >= 2
  }

  /** Checkpoints as much of the write-ahead log as readers allow. Waits for the disk. */
  checkpoint(): void {
    this.#database.exec('pragma wal_checkpoint(passive)')
  }

  #next(): { page: number; entries: Uint32Array; at: number } | undefined {
    const row = this.#nextDropped.get()
    if (row === undefined) return undefined
    return { page: row.id as number, entries: decodeRowIds(row.entries as Uint8Array), at: 0 }
  }
}

/** Decodes the row ids in a page's `entries` column. */
export function decodeRowIds(bytes: Uint8Array): Uint32Array {
  return new Uint32Array(bytes.slice().buffer)
}
