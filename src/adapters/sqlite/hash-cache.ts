/**
 * Remembers what files were hashed to, so that a restart or a rename hashes nothing again. A SQLite database of its
 * own: it can be thrown away, and is when it is damaged.
 */
import { existsSync } from 'node:fs'
import type { DatabaseSync } from 'node:sqlite'
import { parseCid } from '../../content/index.ts'
import type { BlockPlace } from '../../node/holdings/ports.ts'
import type { FileFacts, HashCache, HashedFile } from '../../node/share/share-ports.ts'
import { BLOCK_BYTES } from '../../wire/limits.ts'
import { BlockIndex } from './block-index.ts'
import { connect } from './connection.ts'
import { inTransaction, isUnusable, makeFile, setDatabaseAside } from './database.ts'

/** Files of one answer of `sharedAfter`. */
const SOME_FILES = 1_000
/** Rows read after one that was found. A scan asks in the order of the paths, and a query costs as much as ten rows. */
const READ_AHEAD = 64
/** How long files that are not shared any more are remembered. */
const KEEP_FORGOTTEN_MS = 24 * 60 * 60_000

/**
 * `stamp` is size, mtime (ns), inode and birthtime (ns): the state of the content, whatever the file is called. As text, because
 * inodes of 64 bits do not fit SQLite's integers. `digests`: of files with more than one block; the cid of the others
 * says it. `gone_at`: when the file was last shared, ms; null while it is. `status`: as in `FileFacts`, in a table of its own
 * because released versions insert into `file` by position.
 */
const SCHEMA = `
  pragma journal_mode = wal;
  pragma synchronous = normal;
  create table if not exists file (
    path text primary key, stamp text not null, root text not null, digests blob, gone_at integer
  ) strict, without rowid;
  create index if not exists file_by_stamp on file (stamp);
  create index if not exists file_by_gone on file (gone_at) where gone_at is not null;
  create table if not exists file_status (path text primary key, status text not null) strict, without rowid;
`

const PATH_ROWS = 'select stamp, root, gone_at, status, path from file left join file_status using (path)'
type PathRow = [stamp: string, root: string, goneAt: number | null, status: string | null, path: string]

type Statements = ReturnType<typeof prepare>

export interface HashCacheOptions {
  /** The file lies on a network disk. */
  onNetwork?: boolean
  /** Told where a damaged database was moved. */
  onCorrupt?: (path: string, error: unknown) => void
}

export class SqliteHashCache implements HashCache {
  readonly #path: string
  readonly #options: HashCacheOptions
  #database: DatabaseSync | undefined
  #prepared: Statements | undefined
  /** By path. Valid until the next transaction. */
  readonly #ahead = new Map<string, PathRow>()

  /** @param path - `<data>/hashes.db`. Opened on first use */
  constructor(path: string, options: HashCacheOptions = {}) {
    this.#path = path
    this.#options = options
  }

  find(file: FileFacts): string | undefined {
    return this.#try(sql => {
      const row = this.#rowOf(sql, file)
      if (row === undefined) return undefined
      const [, root, goneAt, status, path] = row
      if (path === file.absolute) {
        if (mayBeRewritten(status, file.status)) return undefined
        if (status !== file.status) tryWrite(() => putStatus(sql, file))
        if (goneAt !== null) tryWrite(() => sql.revive.run(file.absolute))
        return root
      }
      tryWrite(() => {
        sql.blocks.remove(file.absolute)
        sql.copy.run(file.absolute, path)
        sql.blocks.add(file.absolute)
        putStatus(sql, file)
      })
      return root
    })
  }

  lastAt(absolute: string): string | undefined {
    return this.#try(sql => (sql.byPath.get(absolute) as PathRow | undefined)?.[1])
  }

  digests(file: FileFacts): Uint8Array | undefined {
    return this.#try(sql => {
      const row = sql.digests.get(stampOf(file), file.absolute)
      if (row == null) return undefined
      return file.size <= BLOCK_BYTES ? parseCid(row.root as string).digest : (row.digests as Uint8Array)
    })
  }

  locate(digest: Uint8Array): BlockPlace[] {
    return this.#try(sql => sql.blocks.locate(digest))
  }

  put(files: readonly HashedFile[]): void {
    this.#inTransaction(sql => {
      for (const { file, root, digests } of files) {
        const packed = file.size <= BLOCK_BYTES ? null : digests
        sql.blocks.remove(file.absolute)
        sql.put.run(file.absolute, stampOf(file), root, packed)
        if (packed !== null) sql.blocks.add(file.absolute)
        putStatus(sql, file)
      }
    })
  }

  sharedAfter(absolute: string): Array<{ absolute: string; root: string }> {
    // Every start asks, and a node that has never shared needs no database.
    if (this.#prepared === undefined && !existsSync(this.#path)) return []
    const rows = this.#try(sql => sql.shared.all(absolute))
    return rows.map(({ path, root }) => ({ absolute: path as string, root: root as string }))
  }

  forget(absolute: readonly string[], now: number): void {
    this.#inTransaction(sql => {
      for (const path of absolute) sql.forget.run(now, path)
      for (const { path } of sql.prunable.all(now - KEEP_FORGOTTEN_MS)) sql.blocks.remove(path as string)
      sql.pruneStatus.run(now - KEEP_FORGOTTEN_MS)
      sql.prune.run(now - KEEP_FORGOTTEN_MS)
    })
  }

  /** Opened again when it is used again. */
  close(): void {
    this.#ahead.clear()
    this.#prepared = undefined
    this.#database?.close()
    this.#database = undefined
  }

  /** A row with the file's stamp: its own, or else one of another name. */
  #rowOf(sql: Statements, file: FileFacts): PathRow | undefined {
    const { absolute } = file
    const stamp = stampOf(file)
    const ready = this.#ahead.get(absolute)
    // The caller may change the row.
    this.#ahead.delete(absolute)
    if (ready?.[0] === stamp) return ready
    const other = sql.byStamp.get(stamp) as PathRow | undefined
    if (other === undefined) return undefined
    const own = other[4] === absolute ? other : (sql.byPath.get(absolute) as PathRow | undefined)
    if (own?.[0] !== stamp) return other
    this.#ahead.clear()
    for (const next of sql.following.all(absolute) as unknown as PathRow[]) this.#ahead.set(next[4], next)
    return own
  }

  #inTransaction(run: (sql: Statements) => void): void {
    this.#ahead.clear()
    this.#try(sql => inTransaction(this.#database as DatabaseSync, () => run(sql)))
  }

  /** Runs on the open database; if that turns out to be damaged, once more on a new one. */
  #try<Result>(run: (sql: Statements) => Result): Result {
    try {
      return run(this.#open())
    } catch (error) {
      if (!isUnusable(error)) throw error
      this.#beginAnew(error)
      return run(this.#open())
    }
  }

  #open(): Statements {
    if (this.#prepared != null) return this.#prepared
    makeFile(this.#path)
    // One that could not be prepared, as on a full disk, would keep its lock.
    this.close()
    const database = connect(this.#path)
    this.#database = database
    // Who is alone with the file needs no shared memory for the log, which a network disk may not have.
    if (this.#options.onNetwork === true) database.exec('pragma locking_mode = exclusive')
    database.exec(SCHEMA)
    this.#prepared = prepare(database)
    return this.#prepared
  }

  #beginAnew(error: unknown): void {
    this.close()
    const aside = setDatabaseAside(this.#path)
    this.#options.onCorrupt?.(aside, error)
  }
}

/** What is known can be said though it cannot be noted, as on a full disk: it is found again in the same way. */
function tryWrite(write: () => void): void {
  try {
    write()
  } catch (error) {
    if (isUnusable(error)) throw error
  }
}

function putStatus(sql: Statements, { absolute, status }: FileFacts): void {
  if (status !== undefined) sql.putStatus.run(absolute, status)
}

/** The ctime has changed, and no chmod, chown or hard link explains it. */
function mayBeRewritten(before: string | null, now: string | undefined): boolean {
  return before != null && now !== undefined && before !== now && before.split(' ')[1] === now.split(' ')[1]
}

function stampOf({ size, mtimeNs, inode, birthtimeNs }: FileFacts): string {
  return `${size}-${mtimeNs}-${inode}-${birthtimeNs}`
}

function prepare(database: DatabaseSync) {
  // `+?`: with a bare parameter, SQLite would compile these queries again for every value.
  return {
    byPath: database.prepare(`${PATH_ROWS} where path = +?`, { returnArrays: true }),
    following: database.prepare(`${PATH_ROWS} where path > ? order by path limit ${READ_AHEAD}`, {
      returnArrays: true
    }),
    byStamp: database.prepare(`${PATH_ROWS} where stamp = +? limit 1`, { returnArrays: true }),
    // Also under an earlier name: a full disk may have kept the new one from being written.
    digests: database.prepare(
      'select root, digests from file where stamp = +? order by path = +? desc limit 1'
    ),
    put: database.prepare('insert or replace into file values (?, ?, ?, ?, null)'),
    putStatus: database.prepare('insert or replace into file_status values (?, ?)'),
    pruneStatus: database.prepare(
      'delete from file_status where path in (select path from file where gone_at < ?)'
    ),
    copy: database.prepare(
      'insert or replace into file select ?, stamp, root, digests, null from file where path = ?'
    ),
    shared: database.prepare(
      `select path, root from file where path > ? and gone_at is null order by path limit ${SOME_FILES}`
    ),
    forget: database.prepare('update file set gone_at = ? where path = ?'),
    revive: database.prepare('update file set gone_at = null where path = ?'),
    prunable: database.prepare('select path from file where gone_at < ? and digests is not null'),
    prune: database.prepare('delete from file where gone_at < ?'),
    blocks: new BlockIndex(database)
  }
}
