/**
 * A lock that is taken before LevelDB's own, because that one does not exclude its own process safely: LevelDB compares paths as
 * text, and refuses a second opener by closing the lock file, which on POSIX releases the lock of the first.
 *
 * The guard is an exclusive transaction on an empty SQLite file. SQLite tracks locks by inode for the whole process, across
 * threads and copies of this module, and keeps a refused opener's descriptor open until the lock is released.
 */
import { randomUUID } from 'node:crypto'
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

/** Lets one of two simultaneous openers win. */
const BUSY_MS = 50
const SQLITE_BUSY = 5
/** SQLITE_CORRUPT, SQLITE_NOTADB. */
const DAMAGED = [11, 26]

/** Garbage collection would close them. */
const held = new Set<DatabaseSync>()

export class StoreInUse extends Error {
  /** Undefined if it is unknown, or this process. */
  readonly pid: number | undefined

  constructor(pid: number | undefined) {
    super('the store is in use')
    this.pid = pid === process.pid ? undefined : pid
  }
}

/** Creates the folder `store` if it is missing, and locks it. @throws StoreInUse */
export function guardStore(store: string): Disposable {
  mkdirSync(store, { recursive: true })
  // SQLite would not give the reason.
  accessSync(store, constants.W_OK)
  const [path, ownerFile] = [join(realpathSync.native(store), 'GUARD'), join(store, 'OWNER')]
  using guard = new DisposableStack()
  const database = tryLock(path)
  const owner = ownerIn(ownerFile)
  if (database === undefined) {
    if (hasLocks(path)) throw new StoreInUse(owner)
    // Nobody can hold a lock on this disk. LevelDB reports that.
    return guard
  }
  held.add(guard.use(database))
  guard.defer(() => void held.delete(database))
  if (owner !== undefined && owner !== process.pid && hasOpen(owner, path)) throw new StoreInUse(owner)
  try {
    writeFileSync(ownerFile, `${process.pid}\n`)
  } catch {
    // The lock works without it, and a node must start on a full disk.
  }
  return guard.move()
}

function tryLock(path: string, mayRepair = true): DatabaseSync | undefined {
  const database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, { timeout: BUSY_MS })
  try {
    database.exec('pragma journal_mode = memory; begin exclusive')
    return database
  } catch (error) {
    database.close()
    const code = ((error as { errcode?: number }).errcode ?? 0) & 0xff
    if (code === SQLITE_BUSY) return undefined
    if (!mayRepair || !DAMAGED.includes(code)) throw error
    // SQLite could read the file, so nobody holds the lock.
    truncateSync(path)
    return tryLock(path, false)
  }
}

/** SQLite reports a disk without locks (ENOLCK) as busy, too. */
function hasLocks(path: string): boolean {
  const probe = `${path}-${randomUUID()}`
  try {
    using database = tryLock(probe)
    return database !== undefined
  } finally {
    rmSync(probe, { force: true })
  }
}

function ownerIn(file: string): number | undefined {
  const pid = Number(orUndefined(() => readFileSync(file, 'utf8')))
  return Number.isSafeInteger(pid) && pid > 0 ? pid : undefined
}

/**
 * A host program that reads the lock files, as a backup of the data folder does, releases both locks. On Linux, its open
 * descriptor still shows that it uses the store. Windows locks belong to a handle, and are not released.
 */
function hasOpen(pid: number, path: string): boolean {
  if (process.platform !== 'linux') return false
  // The id of a process that has ended may now be that of one of our threads, which share our descriptors.
  if (existsSync(`/proc/self/task/${pid}`)) return false
  const descriptors = orUndefined(() => readdirSync(`/proc/${pid}/fd`)) ?? []
  return descriptors.some(fd => orUndefined(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) === path)
}

/** For files that may be gone, or belong to another user. */
function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
