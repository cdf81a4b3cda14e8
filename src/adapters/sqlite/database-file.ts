/**
 * One SQLite database: opened on first use, and migrated. All stores recover from failures here:
 *
 *   on disk ──the disk fails──▶ in memory ──the disk works again──▶ on disk        damaged, deleted or replaced ──▶ set aside
 */
import { randomUUID } from 'node:crypto'
import { rmSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { debuglog } from 'node:util'
import { syncFolderSync } from '../os/atomic-write.ts'
import { DataFolderGuard } from '../os/data-folder-guard.ts'
import { renameFileSync } from '../os/rename.ts'
import { connect } from './connection.ts'
import {
  createDatabaseFile,
  deleteDatabase,
  inTransaction,
  isBusy,
  isCorruptionError,
  isCorruptionOrSchemaError,
  isDiskFull,
  isInMemoryPath,
  isSharedMemoryError,
  isTransientDiskError,
  prepareStatement,
  quarantineDatabase
} from './database.ts'
import { ExternalChangeDetector } from './external-change-detector.ts'

const BUSY_MS = 2_000
/** Interval between attempts to move the database from its in-memory fallback back to disk. */
const RETRY_MS = 60_000
/**
 * Switches a database to a rollback journal. It takes an exclusive lock meanwhile, because only an exclusive
 * connection can read an existing write-ahead log without shared memory.
 */
const ROLLBACK_JOURNAL =
  'pragma locking_mode = exclusive; pragma journal_mode = truncate; pragma locking_mode = normal'

const debug = debuglog('p2pnode')
/** The databases that this thread has open, by absolute folder. */
const opened = new Map<string, Set<DatabaseFile>>()

export interface DatabaseOptions {
  /** The element at index N upgrades `user_version` N. Each runs in its own transaction. */
  migrations: ReadonlyArray<string | ((connection: DatabaseSync) => void)>
  /**
   * `full`: every commit survives a power cut. `normal`: the latest may be lost. `off`: the file may be
   * damaged.
   */
  synchronous: 'full' | 'normal' | 'off'
  /** Whether the database may be replaced by an empty one. */
  isRebuildable?: boolean | undefined
  /** Whether other connections may use the file, unless the disk is too full for that. */
  isShared?: boolean | undefined
  /**
   * Whether another connection may write at any time. Each commit under `guardWrite` must then set a new
   * `application_id`.
   */
  isWrittenUnannounced?: boolean | undefined
  /** With `isShared`: uses a rollback journal instead of the write-ahead log, which needs shared memory. */
  lacksSharedMemory?: boolean | undefined
  /** How long a write waits for another connection, ms. */
  busyMs?: number | undefined
  /** Runs on each new connection, after the migrations. */
  onOpen?: ((connection: DatabaseSync) => void) | undefined
  /**
   * Receives the path to which a damaged file was moved. Nothing exists at that path if the file had been
   * deleted.
   */
  onCorrupt?: ((path: string, error: unknown) => void) | undefined
  /** Receives the error that made the database fall back to memory. */
  onProblem?: ((error: unknown) => void) | undefined
}

export class DatabaseFile implements Disposable {
  readonly path: string
  readonly #folder: string
  readonly #options: DatabaseOptions
  readonly #statements = {
    objects: new Map<string, StatementSync>(),
    arrays: new Map<string, StatementSync>()
  }
  #connection: DatabaseSync | undefined
  #isShared = false
  #problem: Error | undefined
  #retryAt = 0
  #stamp: ExternalChangeDetector | undefined
  /**
   * The last seen `data_version` or `application_id`. It reveals overwritten shared memory, which the file's
   * metadata does not.
   */
  #version: unknown
  #writers = 0
  #isVerified = false
  /**
   * Whether the last check of the database files for external changes threw, so that the next check cannot
   * distinguish this node's writes from external ones.
   */
  #isUnsure = false

  /** @param path - undefined for a database that exists only in memory */
  constructor(path: string | undefined, options: DatabaseOptions) {
    this.path = path ?? memoryAddress()
    this.#folder = resolve(dirname(this.path))
    this.#options = options
  }

  /**
   * Checks the open databases in a folder. Call it regularly, so that idle ones also detect changes to their
   * files and switch from the in-memory fallback back to their files.
   */
  static checkAll(folder: string, onError: (error: unknown) => void): void {
    for (const database of [...(opened.get(resolve(folder)) ?? [])])
      try {
        database.#check()
      } catch (error) {
        onError(error)
      }
  }

  /**
   * Whether the database exists; false until the first write. An empty file, which a full disk may leave,
   * does not count.
   */
  get exists(): boolean {
    return this.#connection !== undefined || Boolean(statSync(this.path, { throwIfNoEntry: false })?.size)
  }

  get isOpen(): boolean {
    return this.#connection !== undefined
  }

  /** Whether another thread can open the database now. */
  get isShared(): boolean {
    return this.#isShared
  }

  /** The error that made the database fall back to memory. Undefined while it is on disk. */
  get fallbackError(): Error | undefined {
    return this.#problem
  }

  /**
   * The connection, opened if necessary. This getter does no recovery, so use it inside `runWithRecovery` or
   * `write`.
   */
  get connection(): DatabaseSync {
    return this.#connection ?? this.#switchTo(this.path)
  }

  /** A cached statement whose rows are objects. */
  sql(text: string): StatementSync {
    return this.#prepareStatement(text, false)
  }

  /** A cached statement whose rows are arrays, which takes half the time. */
  arrayRowStatement(text: string): StatementSync {
    return this.#prepareStatement(text, true)
  }

  /**
   * Calls `run`. If the database turns out to be damaged, moves it aside and repeats `run` on a new database.
   */
  runWithRecovery<Result>(run: () => Result): Result {
    this.verify()
    try {
      return run()
    } catch (error) {
      if (!this.isCorruptionError(error)) throw error
      this.quarantine(error)
      return run()
    }
  }

  /** Like `runWithRecovery`, but in one transaction. */
  write(run: () => void): void {
    using _writing = this.guardWrite()
    this.runWithRecovery(() => inTransaction(this.connection, run))
  }

  /** Opens the database, recovering if necessary. */
  open(): void {
    try {
      this.runWithRecovery(() => this.connection)
    } catch (error) {
      this.recover(error)
    }
  }

  /**
   * Checks the database files for external changes, at most once per event-loop tick. Call it before a read.
   *
   * @returns false if the files were set aside
   */
  verify(): boolean {
    if (this.#isVerified || this.#writers > 0 || this.#stamp === undefined) return true
    this.#isVerified = true
    setImmediate(() => {
      this.#isVerified = false
    })
    return this.#checkForExternalChanges(false)
  }

  /**
   * Returns a guard to hold during every commit; any other change to the files counts as damage. Both
   * acquiring and releasing it may set the files aside.
   */
  guardWrite(): Disposable {
    this.#check()
    this.#writers++
    return { [Symbol.dispose]: () => void (--this.#writers === 0 && this.#checkForExternalChanges(true)) }
  }

  /**
   * Checkpoints the write-ahead log into the database file.
   *
   * @returns false if another connection prevented it
   */
  checkpoint(): boolean {
    if (!this.#checkForExternalChanges(false) || !this.isOpen) return true
    try {
      return this.#pragma('wal_checkpoint(full)')?.busy === 0
    } finally {
      this.#stamp?.detectChange(() => true)
    }
  }

  /**
   * Recovers from an error, so that the failed operation can be retried on a new database or in memory.
   *
   * @throws the error if it is not recoverable
   */
  recover(error: unknown): void {
    if (this.isCorruptionError(error)) this.quarantine(error)
    else this.#fallBackToMemory(error)
  }

  #fallBackToMemory(error: unknown): void {
    const { isRebuildable, onProblem } = this.#options
    // Falls back to memory only if no record is lost, or the database can be rebuilt. If opening failed on a
    // full disk, the file is empty, because opening writes only to a file without tables. After any other
    // failure to open, it may have records.
    const isCopyComplete = this.isOpen || isDiskFull(error) || !this.exists
    if (!isTransientDiskError(error) || this.#problem !== undefined || !(isCopyComplete || isRebuildable))
      throw error
    try {
      this.#moveToMemory()
    } catch (cause) {
      if (!isRebuildable) throw cause
      this.quarantine(cause)
      this.#moveToMemory()
    }
    this.#problem = error as Error
    this.#retryAt = performance.now() + RETRY_MS
    onProblem?.(error)
  }

  /**
   * Whether an error means that the database is damaged. While opening, an unexpected schema also counts as
   * damage.
   */
  isCorruptionError(error: unknown): boolean {
    return this.#connection === undefined ? isCorruptionOrSchemaError(error) : isCorruptionError(error)
  }

  quarantine(error: unknown): void {
    this.close()
    const aside = quarantineDatabase(this.path)
    this.#options.onCorrupt?.(aside, error)
  }

  /**
   * Replaces the database file with its in-memory fallback, if there is one.
   * @throws if the disk still fails; the fallback stays in use
   */
  restoreFromMemory(): void {
    if (this.#problem === undefined) return
    this.#retryAt = performance.now() + RETRY_MS
    this.#rewrite(() => deleteDatabase(this.path))
  }

  /** Closes the connection. The next use reopens the file. */
  close(): void {
    this.#statements.objects.clear()
    this.#statements.arrays.clear()
    this.#connection?.close()
    this.#connection = undefined
    this.#problem = undefined
    this.#isShared = false
    this.#stamp = undefined

    const siblings = opened.get(this.#folder)
    siblings?.delete(this)
    if (siblings?.size === 0) opened.delete(this.#folder)
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #check(): void {
    if (this.#writers > 0 || !this.#checkForExternalChanges(false)) return
    try {
      if (performance.now() >= this.#retryAt && !this.#connection?.isTransaction) this.restoreFromMemory()
    } catch (error) {
      debug('cannot write %s: %s', this.path, error)
    }
  }

  /**
   * Compares the database files with their last recorded metadata, and recovers if another program has
   * changed them.
   *
   * @returns false if the files were set aside
   */
  #checkForExternalChanges(hasWritten: boolean): boolean {
    let change: ReturnType<ExternalChangeDetector['detectChange']>
    try {
      change = this.#stamp?.detectChange(
        file => this.#isUnsure || (hasWritten && (file !== 0 || this.#mayHaveCheckpointed()))
      )
      if (change === undefined && this.#isShared) {
        const before = this.#version
        this.#version = this.#readVersion()
        if (!hasWritten && !this.#isUnsure && this.#version !== before) change = 'overwritten'
      }
      this.#isUnsure = false
      if (change === undefined) return true
      // If the entire data folder is missing, the node stops and recreates nothing.
      DataFolderGuard.checkWritable(this.path)
    } catch (error) {
      this.#isUnsure = true
      debug('cannot examine %s: %s', this.path, error)
      return true
    }
    const error = new Error(`${this.path} was ${change} while it was in use`)
    if (change === 'overwritten' || this.#options.isRebuildable || !this.#restoreFromConnection(error))
      this.quarantine(error)
    return false
  }

  /**
   * Whether SQLite may have written to the database file, which in WAL mode only a checkpoint does. A long
   * write-ahead log also counts, because it indicates a failed checkpoint, e.g. on a full disk.
   */
  #mayHaveCheckpointed(): boolean {
    const { log, checkpointed } = this.#pragma('wal_checkpoint(noop)') ?? {}
    return checkpointed !== 0 || Number(log) >= Number(this.#pragma('wal_autocheckpoint')?.wal_autocheckpoint)
  }

  /**
   * Rewrites the database from the open connection, which can still read the deleted or replaced files, so
   * that no record is lost.
   */
  #restoreFromConnection(error: Error): boolean {
    let aside = ''
    try {
      this.#rewrite(() => {
        this.close()
        aside = quarantineDatabase(this.path)
      })
    } catch (cause) {
      debug('cannot rewrite %s: %s', this.path, cause)
      return false
    }
    this.#options.onCorrupt?.(aside, error)
    return true
  }

  /** Switches to an in-memory copy, or to an empty in-memory database if the file is not open. */
  #moveToMemory(): void {
    const address = memoryAddress()
    // An in-memory database exists only while a connection to it is open.
    using _keeper = connect(address)
    this.#copyTo(address)
    this.#switchTo(address)
  }

  /**
   * Copies the connection's content to a new file, and switches to that file.
   *
   * @param vacate - removes the old files
   */
  #rewrite(vacate: () => void): void {
    const draft = `${this.path}-draft`
    try {
      rmSync(draft, { force: true })
      createDatabaseFile(draft)
      this.#copyTo(draft)
      vacate()
      renameFileSync(draft, this.path)
    } finally {
      rmSync(draft, { force: true })
    }
    syncFolderSync(dirname(this.path))
    this.#switchTo(this.path)
  }

  #copyTo(target: string): void {
    if (this.#connection?.isTransaction) this.#connection.exec('rollback')
    if (this.#connection) prepareStatement(this.#connection, 'vacuum into ?').run(target)
  }

  #switchTo(path: string): DatabaseSync {
    const [connection, isShared] = this.#open(path, this.#options)
    this.close()
    this.#connection = connection
    this.#isShared = isShared && !isInMemoryPath(path)
    if (!isInMemoryPath(this.path)) opened.set(this.#folder, new Set(opened.get(this.#folder)).add(this))
    if (isInMemoryPath(path)) return connection
    this.#stamp = new ExternalChangeDetector(path, this.#options.isWrittenUnannounced === true)
    this.#version = this.#readVersion()
    return connection
  }

  #readVersion(): unknown {
    const name = this.#options.isWrittenUnannounced ? 'application_id' : 'data_version'
    return this.#pragma(name)?.[name]
  }

  #pragma(text: string): Record<string, unknown> | undefined {
    return this.sql(`pragma ${text}`).get()
  }

  #prepareStatement(text: string, returnArrays: boolean): StatementSync {
    const cache = this.#statements[returnArrays ? 'arrays' : 'objects']
    let statement = cache.get(text)
    if (statement === undefined) {
      statement = prepareStatement(this.connection, text, returnArrays)
      cache.set(text, statement)
    }
    return statement
  }

  /**
   * Opens with fallbacks: a disk may not support shared memory, and a full disk may also lack the space to
   * switch to a rollback journal.
   */
  #open(path: string, options: DatabaseOptions): [connection: DatabaseSync, isShared: boolean] {
    const { isShared = false, lacksSharedMemory } = options
    try {
      return [this.#openWith(path, options), isShared]
    } catch (error) {
      debug('cannot open %s: %s', path, error)
      if (isSharedMemoryError(error) && !lacksSharedMemory)
        return this.#open(path, { ...options, lacksSharedMemory: true })
      if (!isShared || !isTransientDiskError(error) || isBusy(error)) throw error
      return this.#open(path, { ...options, isShared: false, lacksSharedMemory: false })
    }
  }

  #openWith(path: string, options: DatabaseOptions): DatabaseSync {
    const { migrations, synchronous, isShared, lacksSharedMemory, busyMs = BUSY_MS, onOpen } = options
    createDatabaseFile(path)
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
