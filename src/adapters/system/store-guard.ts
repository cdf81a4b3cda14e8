/**
 * A lock that is taken before LevelDB's own, which is unsafe within one process: LevelDB compares paths as
 * text, and refuses a second opener by closing the lock file, which on POSIX releases the first opener's
 * lock.
 *
 * The guard is an exclusive transaction on an empty SQLite file. SQLite tracks locks by inode for the whole
 * process, across threads and copies of this module, and keeps a refused opener's descriptor open until the
 * lock is released.
 */
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  truncateSync,
  writeFileSync
} from 'node:fs'
import { join } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'
import { debuglog } from 'node:util'
import { tryOrUndefined } from '../../base/try-or-undefined.ts'

/** SQLite busy timeout, so that one of two simultaneous openers gets the lock. */
const BUSY_MS = 50
const SQLITE_BUSY = 5
/** SQLITE_CORRUPT, SQLITE_NOTADB. */
const DAMAGED = [11, 26]

/** Strong references to the locked databases, which garbage collection would otherwise close. */
const held = new Set<DatabaseSync>()

export class StoreInUseError extends Error {
  /** The id of the process that holds the lock. Undefined if it is unknown or this process. */
  readonly pid: number | undefined

  constructor(pid: number | undefined) {
    super('the store is in use')
    this.pid = pid === process.pid ? undefined : pid
  }
}

/** Creates the folder `store` if it is missing, and locks it. @throws StoreInUseError */
export function lockStore(store: string): Disposable {
  mkdirSync(store, { recursive: true })
  // Checks write access first, because SQLite's error would not state the cause.
  accessSync(store, constants.W_OK)
  const [path, ownerFile] = [join(realpathSync.native(store), 'GUARD'), join(store, 'OWNER')]
  using guard = new DisposableStack()
  const database = tryLock(path)
  const owner = ownerIn(ownerFile)
  if (database === undefined) {
    if (supportsLocks(path)) throw new StoreInUseError(owner)
    // This file system does not support locks. LevelDB will report that.
    return guard
  }
  held.add(guard.use(database))
  guard.defer(() => void held.delete(database))
  if (owner !== undefined && owner !== process.pid && hasOpen(owner, path)) throw new StoreInUseError(owner)
  try {
    writeFileSync(ownerFile, `${process.pid}\n`)
  } catch {
    // The lock works without the file that records its owner's pid, and a node must start on a full disk.
  }
  return guard.move()
}

/**
 * Whether the process that `pid` named has certainly given up a store: the lock is free, or was since taken
 * by another process. False if the lock cannot be tested. The test is one read, which a node that is starting
 * waits for, and it creates no file.
 */
export function isStoreAbandoned(store: string, pid: number): boolean {
  const owner = ownerIn(join(store, 'OWNER'))
  try {
    const path = join(realpathSync.native(store), 'GUARD')
    using database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, { readOnly: true })
    database.exec('pragma schema_version')
    return owner === undefined || owner === process.pid || !hasOpen(owner, path)
  } catch (error) {
    if (errorCodeOf(error) === SQLITE_BUSY) return owner !== undefined && pid > 0 && owner !== pid

    debuglog('p2pnode')('cannot test the lock of %s: %s', store, error)
    return false
  }
}

function errorCodeOf(error: unknown): number {
  return ((error as { errcode?: number }).errcode ?? 0) & 0xff
}

function tryLock(path: string, mayRepair = true): DatabaseSync | undefined {
  const database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, { timeout: BUSY_MS })
  try {
    database.exec('pragma journal_mode = memory; begin exclusive')
    return database
  } catch (error) {
    database.close()
    const code = errorCodeOf(error)
    if (code === SQLITE_BUSY) return undefined
    if (!mayRepair || !DAMAGED.includes(code)) throw error
    // The lock file is damaged. SQLite could read it, so no process holds the lock and it is safe to
    // truncate.
    truncateSync(path)
    return tryLock(path, false)
  }
}

/** Whether the file system supports locks. Needs a probe file, because SQLite also reports ENOLCK as busy. */
function supportsLocks(path: string): boolean {
  const probe = `${path}-${crypto.randomUUID()}`
  try {
    using database = tryLock(probe)
    return database !== undefined
  } finally {
    rmSync(probe, { force: true })
  }
}

function ownerIn(file: string): number | undefined {
  const pid = Number(tryOrUndefined(Error, () => readFileSync(file, 'utf8')))
  return Number.isSafeInteger(pid) && pid > 0 ? pid : undefined
}

/**
 * Whether a process has the lock file open (Linux only). An embedding program that reads the lock files, e.g.
 * to back up the data folder, releases both locks, but its open descriptor still shows that it uses the
 * store. Windows locks belong to a handle, and are not released.
 */
function hasOpen(pid: number, path: string): boolean {
  if (process.platform !== 'linux') return false
  // The pid of an exited process may have been reused for one of our threads, which share our descriptors.
  if (existsSync(`/proc/self/task/${pid}`)) return false
  const descriptors = tryOrUndefined(Error, () => readdirSync(`/proc/${pid}/fd`)) ?? []
  return descriptors.some(fd => tryOrUndefined(Error, () => readlinkSync(`/proc/${pid}/fd/${fd}`)) === path)
}
