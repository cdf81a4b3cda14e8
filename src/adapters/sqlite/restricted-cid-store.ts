/**
 * `restricted.db`: the cids that other nodes share with this one in private. It is created by the first write.
 */
import { statSync } from 'node:fs'
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { nodeStops } from '../../node/api/errors.ts'
import type { RestrictedCid, RestrictedCidStore } from '../../node/restricted/ports.ts'
import { connect } from './connection.ts'
import { inTransaction, isUnusable, makeFile, setDatabaseAside } from './database.ts'

/** An exclusive log needs no shared memory, which a network disk or a full one may lack. `peers` is separated by spaces. */
const SCHEMA = `
  pragma locking_mode = exclusive;
  pragma journal_mode = wal;
  pragma synchronous = full;
  create table if not exists restricted (cid text primary key, name text, peers text not null) strict;
`

interface Open {
  database: DatabaseSync
  get: StatementSync
  put: StatementSync
}

export class SqliteRestrictedCidStore implements RestrictedCidStore {
  readonly #path: string
  readonly #onCorrupt: ((path: string, error: unknown) => void) | undefined
  #open: Open | undefined
  #isClosed = false

  /** @param onCorrupt - `path` is where the damaged file is now */
  constructor(path: string, onCorrupt?: (path: string, error: unknown) => void) {
    this.#path = path
    this.#onCorrupt = onCorrupt
  }

  get(cid: string): RestrictedCid | undefined {
    // A full disk may have left an empty file, which it cannot initialize.
    if (this.#open === undefined && !statSync(this.#path, { throwIfNoEntry: false })?.size) return undefined
    const row = this.#use(({ get }) => get.get(cid)) as { name: string | null; peers: string } | undefined
    return row && { cid, name: row.name ?? undefined, peers: row.peers.match(/\S+/g) ?? [] }
  }

  put(cids: readonly RestrictedCid[]): void {
    this.#use(({ database, put }) =>
      inTransaction(database, () => {
        for (const { cid, name, peers } of cids) put.run(cid, name ?? null, peers.join(' '))
      })
    )
  }

  close(): void {
    this.#isClosed = true
    this.#disconnect()
  }

  /** A damaged database is set aside, and `run` is repeated on a new one. */
  #use<Result>(run: (open: Open) => Result): Result {
    try {
      return run(this.#open ?? this.#connect())
    } catch (error) {
      if (!isUnusable(error)) throw error
      this.#disconnect()
      const aside = setDatabaseAside(this.#path)
      this.#onCorrupt?.(aside, error)
      return run(this.#connect())
    }
  }

  #connect(): Open {
    if (this.#isClosed) throw nodeStops()
    makeFile(this.#path)
    using opened = new DisposableStack()
    const database = opened.use(connect(this.#path))
    database.exec(SCHEMA)
    this.#open = {
      database,
      get: database.prepare('select name, peers from restricted where cid = +?'),
      put: database.prepare('insert or replace into restricted values (?, ?, ?)')
    }
    opened.move()
    return this.#open
  }

  #disconnect(): void {
    this.#open?.database.close()
    this.#open = undefined
  }
}
