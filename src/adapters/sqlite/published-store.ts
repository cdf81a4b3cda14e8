/**
 * `published.db`: the paths that each share has published, and the folder that each linked cid meant.
 */
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import type { PublishedStore } from '../../node/share/share-ports.ts'
import type { FolderId } from '../../wire/follow-message.ts'
import { connect } from './connection.ts'
import { inTransaction, isDiskTrouble, isUnusable, makeFile, setDatabaseAside } from './database.ts'
import type { HashCacheOptions } from './hash-cache.ts'

/** The oldest is forgotten. */
export const MAX_LINKED_FOLDERS = 10_000

/** The log is kept short, so that many small changes do not grow the data folder. */
const SCHEMA = `
  pragma journal_mode = wal;
  pragma synchronous = full;
  pragma wal_autocheckpoint = 32;
  pragma journal_size_limit = 131072;
  create table if not exists published (
    share text not null, path text not null, cid text not null, primary key (share, path)
  ) strict, without rowid;
  create table if not exists linked (
    number integer primary key, cid text not null, share text not null, path text not null, unique (cid, share, path)
  ) strict;
`

/** Created on first use: most nodes never need it, and it makes publishing several times slower. */
const CID_INDEX = 'create index if not exists published_by_cid on published (share, cid)'

export interface PublishedStoreOptions extends HashCacheOptions {
  /** Receives errors that only make queries slower. */
  onError?: (error: unknown) => void
}

export class SqlitePublishedStore implements PublishedStore {
  readonly #path: string
  readonly #options: PublishedStoreOptions
  readonly #statements = new Map<string, StatementSync>()
  #database: DatabaseSync | undefined

  /** @param path - opened on first use */
  constructor(path: string, options: PublishedStoreOptions = {}) {
    this.#path = path
    this.#options = options
  }

  load(share: string): Map<string, string> {
    return this.#try(() => {
      const rows = this.#sql('select path, cid from published where share = ?')
      rows.setReturnArrays(true)
      return new Map(rows.all(share) as unknown as Array<[string, string]>)
    })
  }

  update(share: string, changes: ReadonlyMap<string, string | null>): void {
    this.#write(() => {
      for (const [path, cid] of changes)
        if (cid === null) this.#sql('delete from published where share = ? and path = ?').run(share, path)
        else this.#sql('insert or replace into published values (?, ?, ?)').run(share, path, cid)
    })
  }

  hasContent(share: string, cid: string): boolean {
    const query = 'select 1 from published where share = ? and cid = ?'
    return this.#try(() => {
      try {
        this.#sql(CID_INDEX).run()
      } catch (error) {
        // The query works without it.
        if (!isDiskTrouble(error)) throw error
        this.#options.onError?.(error)
      }
      return this.#sql(query).get(share, cid) !== undefined
    })
  }

  forget(share: string): void {
    this.#write(() => this.#sql('delete from published where share = ?').run(share))
  }

  addLink(cid: string, { share, path }: FolderId): void {
    this.#write(() => {
      this.#sql('insert or replace into linked values (null, ?, ?, ?)').run(cid, share, path)
      this.#sql(
        'delete from linked where number <= (select number from linked order by number desc limit 1 offset ?)'
      ).run(MAX_LINKED_FOLDERS)
    })
  }

  linked(cid: string): FolderId[] {
    const rows = this.#try(() => this.#sql('select share, path from linked where cid = ?').all(cid))
    return rows.map(({ share, path }) => ({ share: share as string, path: path as string }))
  }

  close(): void {
    this.#statements.clear()
    this.#database?.close()
    this.#database = undefined
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #write(run: () => void): void {
    this.#try(() => inTransaction(this.#open(), run))
  }

  #sql(text: string): StatementSync {
    const statement = this.#statements.get(text) ?? this.#open().prepare(text)
    this.#statements.set(text, statement)
    return statement
  }

  /** A damaged database is set aside, and `run` is repeated on a new one. */
  #try<Result>(run: () => Result): Result {
    try {
      return run()
    } catch (error) {
      if (!isUnusable(error)) throw error
      this.close()
      const aside = setDatabaseAside(this.#path)
      this.#options.onCorrupt?.(aside, error)
      return run()
    }
  }

  #open(): DatabaseSync {
    if (this.#database !== undefined) return this.#database
    makeFile(this.#path)
    const database = connect(this.#path)
    try {
      if (this.#options.onNetwork === true) database.exec('pragma locking_mode = exclusive')
      database.exec(SCHEMA)
    } catch (error) {
      database.close()
      throw error
    }
    this.#database = database
    return database
  }
}
