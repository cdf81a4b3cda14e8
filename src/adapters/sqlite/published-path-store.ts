/**
 * `published.db`: the paths that each share has published, and the folder that the cid in each share link
 * referred to.
 */

import type { PublishedPathStore, Trace } from '../../node/files/share/share-ports.ts'
import type { FolderId } from '../../wire/follow-message.ts'
import { batchPerTick } from '../os/batch-per-tick.ts'
import { isTransientDiskError } from './database.ts'
import { DatabaseFile } from './database-file.ts'

/** The maximum number of stored share links to folders. Beyond it, the oldest is deleted. */
export const MAX_LINKED_FOLDERS = 10_000

/** The write-ahead log is kept short, so that many small changes do not grow the data folder. */
const SETTINGS = 'pragma wal_autocheckpoint = 32; pragma journal_size_limit = 131072'

const SCHEMA = `
  create table if not exists published (
    share text not null, path text not null, cid text not null, primary key (share, path)
  ) strict, without rowid;
  create table if not exists linked (
    number integer primary key, cid text not null, share text not null, path text not null, unique (cid, share, path)
  ) strict;
`

const TRACES = `
  create table if not exists traces (
    share text not null, path text not null, trace text not null, primary key (share, path)
  ) strict, without rowid
`

/**
 * The index on cids is created on first use: most nodes never need it, and it makes publishing several times
 * slower.
 */
const CID_INDEX = 'create index if not exists published_by_cid on published (share, cid)'

export interface PublishedPathStoreOptions {
  /** Whether the database file is on a network disk. */
  onNetwork?: boolean
  /** Receives the path to which a damaged database was moved. */
  onCorrupt?: (path: string, error: unknown) => void
  /** Receives errors that only make queries slower. */
  onError?: (error: unknown) => void
}

export class SqlitePublishedPathStore implements PublishedPathStore {
  readonly #database: DatabaseFile
  readonly #onError: PublishedPathStoreOptions['onError']

  /** @param path - the database file, which is opened on first use */
  constructor(path: string, { onNetwork, onCorrupt, onError }: PublishedPathStoreOptions = {}) {
    this.#onError = onError
    this.#database = new DatabaseFile(path, {
      migrations: [SCHEMA, TRACES],
      synchronous: 'full',
      isShared: !onNetwork,
      onOpen: connection => connection.exec(SETTINGS),
      onCorrupt
    })
  }

  load(share: string): Map<string, string> {
    return new Map(this.pathsAfter(share, '', -1))
  }

  pathsAfter(share: string, path: string, limit: number): Array<[path: string, cid: string]> {
    if (!this.#database.exists) return []
    const query = 'select path, cid from published where share = ? and path > ? order by path limit +?'
    return this.#database.runWithRecovery(() =>
      this.#database.arrayRowStatement(query).all(share, path, limit)
    ) as unknown as Array<[string, string]>
  }

  cidAt(share: string, path: string): string | undefined {
    if (!this.#database.exists) return undefined
    const query = 'select cid from published where share = ? and path = ?'
    return this.#database.runWithRecovery(() => this.#database.sql(query).get(share, path))?.cid as
      | string
      | undefined
  }

  update(share: string, changes: ReadonlyMap<string, string | null>): void {
    this.#database.write(() => {
      for (const [path, cid] of changes)
        if (cid === null)
          this.#database.sql('delete from published where share = ? and path = ?').run(share, path)
        else this.#database.sql('insert or replace into published values (?, ?, ?)').run(share, path, cid)
    })
  }

  hasContent(share: string, cid: string): boolean {
    const query = 'select 1 from published where share = ? and cid = ?'
    return this.#database.runWithRecovery(() => {
      try {
        using _writing = this.#database.guardWrite()
        this.#database.sql(CID_INDEX).run()
      } catch (error) {
        // The lookup by cid also works if its index cannot be created.
        if (!isTransientDiskError(error)) throw error
        this.#onError?.(error)
      }
      return this.#database.sql(query).get(share, cid) !== undefined
    })
  }

  traces(share: string): Map<string, Trace> {
    if (!this.#database.exists) return new Map()
    const query = 'select path, trace from traces where share = ?'
    const rows = this.#database.runWithRecovery(() => this.#database.sql(query).all(share))
    return new Map(rows.map(({ path, trace }) => [path as string, JSON.parse(trace as string)]))
  }

  updateTraces(share: string, changes: ReadonlyMap<string, Trace | undefined>): void {
    this.#database.write(() => {
      for (const [path, trace] of changes)
        if (trace === undefined)
          this.#database.sql('delete from traces where share = ? and path = ?').run(share, path)
        else
          this.#database
            .sql('insert or replace into traces values (?, ?, ?)')
            .run(share, path, JSON.stringify(trace))
    })
  }

  /** The shares that are removed together share a transaction. */
  readonly forget = batchPerTick<string, void>(async shares => {
    this.#database.write(() => {
      for (const share of shares)
        for (const table of ['published', 'traces'])
          this.#database.sql(`delete from ${table} where share = ?`).run(share)
    })
    return () => undefined
  })

  addLink(cid: string, { share, path }: FolderId): void {
    this.#database.write(() => {
      this.#database.sql('insert or replace into linked values (null, ?, ?, ?)').run(cid, share, path)
      this.#database
        .sql(
          'delete from linked where number <= (select number from linked order by number desc limit 1 offset ?)'
        )
        .run(MAX_LINKED_FOLDERS)
    })
  }

  linkedFolders(cid: string): FolderId[] {
    if (!this.#database.exists) return []
    const rows = this.#database.runWithRecovery(() =>
      this.#database.sql('select share, path from linked where cid = ?').all(cid)
    )
    return rows.map(({ share, path }) => ({ share: share as string, path: path as string }))
  }

  close(): void {
    this.#database.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }
}
