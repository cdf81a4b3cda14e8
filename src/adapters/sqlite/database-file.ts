/**
 * One SQLite database: opened on first use, migrated, set aside when it is damaged, and optionally kept in memory while its disk fails.
 */
import { randomUUID } from 'node:crypto'
import { rmSync, statSync } from 'node:fs'
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { renameFileSync } from '../os/rename.ts'
import { connect } from './connection.ts'
import {
  deleteDatabase,
  inTransaction,
  isDamage,
  isSharedMemoryError,
  isUnusable,
  makeFile,
  setDatabaseAside
} from './database.ts'

const BUSY_MS = 2_000
/** Only an exclusive connection can read an existing log without shared memory. */
const ROLLBACK_JOURNAL =
  'pragma locking_mode = exclusive; pragma journal_mode = truncate; pragma locking_mode = normal'

export interface DatabaseOptions {
  /** The element at index N upgrades `user_version` N. Each runs in its own transaction. */
  migrations: ReadonlyArray<string | ((connection: DatabaseSync) => void)>
  /** `full`: every commit survives a power cut. `normal`: the latest may be lost. `off`: the file may be damaged. */
  synchronous: 'full' | 'normal' | 'off'
  /** Other connections may use the file. This needs shared memory, which a network disk or a full disk may lack. */
  isShared?: boolean | undefined
  /** With `isShared`: uses a rollback journal instead of the write-ahead log, which needs shared memory. */
  lacksSharedMemory?: boolean | undefined
  /** How long a write waits for another connection, ms. */
  busyMs?: number | undefined
  /** Runs on each new connection, after the migrations. */
  onOpen?: ((connection: DatabaseSync) => void) | undefined
  /** Receives the path to which a damaged file was moved. The database is empty afterwards. */
  onCorrupt?: ((path: string, error: unknown) => void) | undefined
}

export class DatabaseFile implements Disposable {
  readonly path: string
  readonly #options: DatabaseOptions
  readonly #statements = {
    objects: new Map<string, StatementSync>(),
    arrays: new Map<string, StatementSync>()
  }
  #connection: DatabaseSync | undefined
  #isInMemory = false

  /** @param path - undefined for a database that exists only in memory */
  constructor(path: string | undefined, options: DatabaseOptions) {
    this.path = path ?? memoryAddress()
    this.#options = options
  }

  /** False until something is written. A full disk may leave an empty file, which it cannot initialize. */
  get exists(): boolean {
    return this.#connection !== undefined || Boolean(statSync(this.path, { throwIfNoEntry: false })?.size)
  }

  get isOpen(): boolean {
    return this.#connection !== undefined
  }

  /** Between `moveToMemory` and `returnToDisk`. */
  get isInMemory(): boolean {
    return this.#isInMemory
  }

  /** Opens the file if necessary. It recovers from nothing, so call it inside `use` or `write`. */
  get connection(): DatabaseSync {
    this.#connection ??= this.#open(this.path)
    return this.#connection
  }

  /** A cached statement whose rows are objects. */
  sql(text: string): StatementSync {
    return this.#prepared(text, false)
  }

  /** A cached statement whose rows are arrays, which takes half the time. */
  rows(text: string): StatementSync {
    return this.#prepared(text, true)
  }

  /** If the database is damaged, sets it aside and repeats `run` on a new one. */
  use<Result>(run: () => Result): Result {
    try {
      return run()
    } catch (error) {
      if (!this.isDamage(error)) throw error
      this.setAside(error)
      return run()
    }
  }

  /** As `use`, in one transaction. */
  write(run: () => void): void {
    this.use(() => inTransaction(this.connection, run))
  }

  /** While opening, tables that are not ours count as damage too. */
  isDamage(error: unknown): boolean {
    return this.#connection === undefined ? isUnusable(error) : isDamage(error)
  }

  /** @returns the new path of the file */
  setAside(error: unknown): string {
    this.close()
    const aside = setDatabaseAside(this.path)
    this.#options.onCorrupt?.(aside, error)
    return aside
  }

  /** Continues on a copy in memory, or on an empty database if the file cannot be opened. @throws if an open file cannot be read */
  moveToMemory(): void {
    const disk = this.#connection
    const address = memoryAddress()
    // A database in memory lasts as long as a connection to it.
    using _keeper = connect(address)
    if (disk?.isTransaction) disk.exec('rollback')
    disk?.prepare('vacuum into ?').run(address)
    const memory = this.#open(address)
    this.close()
    this.#connection = memory
    this.#isInMemory = true
  }

  /** Replaces the file with the copy in memory. @throws if the disk still fails; the copy stays in use */
  returnToDisk(): void {
    const draft = `${this.path}-draft`
    try {
      rmSync(draft, { force: true })
      makeFile(draft)
      this.connection.prepare('vacuum into ?').run(draft)
      deleteDatabase(this.path)
      renameFileSync(draft, this.path)
    } finally {
      rmSync(draft, { force: true })
    }
    const disk = this.#open(this.path)
    this.close()
    this.#connection = disk
  }

  /** The next use opens the file again. */
  close(): void {
    this.#statements.objects.clear()
    this.#statements.arrays.clear()
    this.#connection?.close()
    this.#connection = undefined
    this.#isInMemory = false
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #prepared(text: string, returnArrays: boolean): StatementSync {
    const cache = this.#statements[returnArrays ? 'arrays' : 'objects']
    let statement = cache.get(text)
    if (statement === undefined) {
      statement = this.connection.prepare(text, { returnArrays })
      cache.set(text, statement)
    }
    return statement
  }

  #open(path: string): DatabaseSync {
    try {
      return this.#openWith(path, this.#options)
    } catch (error) {
      if (!isSharedMemoryError(error)) throw error
      return this.#openWith(path, { ...this.#options, lacksSharedMemory: true })
    }
  }

  #openWith(path: string, options: DatabaseOptions): DatabaseSync {
    const { migrations, synchronous, isShared, lacksSharedMemory, busyMs = BUSY_MS, onOpen } = options
    makeFile(path)
    using opening = new DisposableStack()
    const connection = opening.use(connect(path, { timeout: busyMs }))
    if (!isShared) connection.exec('pragma locking_mode = exclusive')
    connection.exec(
      `${lacksSharedMemory ? ROLLBACK_JOURNAL : 'pragma journal_mode = wal'}; pragma synchronous = ${synchronous}`
    )
    const version = connection.prepare('pragma user_version').get()?.user_version as number
    for (const [from, migration] of migrations.entries().drop(version))
      inTransaction(connection, () => {
        if (typeof migration === 'string') connection.exec(migration)
        else migration(connection)
        connection.exec(`pragma user_version = ${from + 1}`)
      })
    onOpen?.(connection)
    opening.move()
    return connection
  }
}

function memoryAddress(): string {
  return `file:${randomUUID()}?mode=memory&cache=shared`
}
