/**
 * Divides the `placed.db` rows of each local copy (the files that a download or follow wrote) into rowid
 * ranges, and tracks which ranges change.
 */
import type { DatabaseSync } from 'node:sqlite'
import { ENTRIES_PER_FILTER } from '../../catalog/index.ts'
import type { RowRange } from '../../node/files/downloaded-files/downloaded-file-index.ts'

export class RowRanges {
  readonly #database: DatabaseSync
  /**
   * The rowid ranges by the id of their local copy, then by first rowid. Covers only local copies that were
   * passed to `rangesOf`.
   */
  readonly #blocks = new Map<number, Map<number, RowRange>>()

  constructor(database: DatabaseSync) {
    this.#database = database
    database.function('row_changed', (copy, rowid) => {
      this.#replaceRange(copy as number, rowid as number)
      return null
    })
    for (const change of ['insert', 'update'])
      database.exec(
        `create temp trigger if not exists block_${change} after ${change} on files begin select row_changed(new.copy, new.rowid); end`
      )
  }

  rangesOf(copy: number): Iterable<RowRange> {
    if (!this.#blocks.has(copy)) {
      const sql = `select distinct rowid - rowid % ${ENTRIES_PER_FILTER} as first from files where copy = ?`
      const rows = this.#database.prepare(sql).all(copy)
      this.#blocks.set(copy, new Map())
      for (const { first } of rows) this.#replaceRange(copy, first as number)
    }
    return this.#blocks.get(copy)?.values() ?? []
  }

  forget(copy: number): void {
    this.#blocks.delete(copy)
  }

  #replaceRange(copy: number, rowid: number): void {
    const first = rowid - (rowid % ENTRIES_PER_FILTER)
    this.#blocks.get(copy)?.set(first, { first, last: first + ENTRIES_PER_FILTER - 1 })
  }
}
