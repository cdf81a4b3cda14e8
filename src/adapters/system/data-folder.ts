/**
 * The data folder, which is created on first start and locked while a node runs.
 *
 * It is locked through the peer store, by LevelDB's own lock and the store guard. The operating system
 * releases both locks even if the process crashes.
 */

import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { debuglog } from 'node:util'
import type { LevelDatastore } from 'datastore-level'
import { conflictError, NodeError } from '../../node/api/errors.ts'
import { dataPath, STATE_FILES } from '../../node/stored-state.ts'
import { quarantineFile } from '../os/atomic-write.ts'
import { inRequestOrder } from '../os/background-work.ts'
import { DataFolderGuard } from '../os/data-folder-guard.ts'
import { DOWNGRADE_BARRIER_TEXT } from '../os/spare-block.ts'
import { PeerStore } from './peer-store.ts'
import { lockStore, StoreInUseError } from './store-guard.ts'

/**
 * LevelDB IO errors that indicate corruption: a file listed in its manifest is missing, or a table is
 * truncated. All other IO errors indicate a disk or permission problem.
 */
const DAMAGE = /: No such file or directory$|\.(ldb|sst): Invalid argument$/

/** Errors of a file system without lock support, as on some network disks: ENOLCK, ENOSYS, EOPNOTSUPP. */
const NO_LOCKS = /No locks available|Function not implemented|Operation not supported/

const debug = debuglog('p2pnode')

export interface DataFolder extends AsyncDisposable {
  path: string
  datastore: LevelDatastore
  /** The store behind `datastore`. */
  peers: Pick<PeerStore, 'problem' | 'clear'>
  /** The files that were found damaged while the folder was opened, with the paths to which they were moved. */
  damage: Array<{ path: string; error: unknown }>
  /** Returns an error once the data folder has disappeared. Nothing is written to the folder after that. */
  folderLostError(): NodeError | undefined
  close(): Promise<void>
}

/**
 * Locks a data folder, without checking or upgrading its format.
 *
 * @throws NodeError `conflict` when another node uses the folder, naming its process; `disk` when it cannot be
 * used
 */
export async function openDataFolder(path: string): Promise<DataFolder> {
  try {
    await mkdir(path, { recursive: true, mode: 0o700 })
  } catch (cause) {
    const message = `the data folder ${path} cannot be created: ${(cause as Error).message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  }

  try {
    for (const name of ['group-datastore', 'datastore'] as const) writeBarrier(dataPath(path, name))
  } catch (error) {
    throw await toOpenError(path, error as Error)
  }

  const store = await openOrRecreate(path, dataPath(path, 'peers'))
  await hideFromGit(path).catch(error => debug('cannot write .gitignore: %s', error))
  const folderGuard = new DataFolderGuard(path, [dataPath(path, 'format.json'), dataPath(path, 'key')], () =>
    folderLostError(path)
  )
  const close = (): Promise<void> => store.close().finally(() => folderGuard[Symbol.dispose]())
  return {
    path,
    ...store.contents,
    folderLostError: () => (folderGuard.isFolderLost() ? folderLostError(path) : undefined),
    close,
    [Symbol.asyncDispose]: close
  }
}

/**
 * Keeps the private key of a data folder inside a project out of git. A folder that also holds the user's
 * files is left alone.
 */
async function hideFromGit(path: string): Promise<void> {
  const isNew = (await readdir(path)).every(
    name => name in STATE_FILES && !['.gitignore', 'format.json'].includes(name)
  )
  if (isNew) await writeFile(dataPath(path, '.gitignore'), '*\n')
}

/** Returns a `conflict` error, because systemd does not restart the node after that error's exit code. */
function folderLostError(path: string): NodeError {
  const message = `the data folder ${path} was deleted, moved or replaced, so the node has stopped. Put the folder back before you start the node again; otherwise the next start creates a new identity outside any group`
  return conflictError(message, 'data-folder-lost')
}

interface Store {
  contents: Pick<DataFolder, 'datastore' | 'peers' | 'damage'>
  close(): Promise<void>
}

/** Creates a file that keeps the earliest releases out of the folder. See `DOWNGRADE_BARRIER_TEXT`. */
export function writeBarrier(path: string): void {
  try {
    writeFileSync(path, DOWNGRADE_BARRIER_TEXT, {
      flag: statSync(path, { throwIfNoEntry: false })?.size === 0 ? 'w' : 'wx'
    })
  } catch (error) {
    // Another node has just created its store at this path.
    if (isFolder(path)) throw new StoreInUseError(undefined)
    if (!existsSync(path)) throw error
    // On a full disk the file may stay empty, which has the same effect.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') debug('cannot write %s: %s', path, error)
  }
}

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}

export async function openOrRecreate(path: string, store: string): Promise<Store> {
  try {
    return await openStore(store)
  } catch (error) {
    if (!isDamage(error) && !isWindowsDamage(error, store)) throw await toOpenError(path, error as Error)
    try {
      const damage = [{ path: quarantineFile(store), error }]
      const { contents, close } = await openStore(store)
      return { contents: { ...contents, damage }, close }
    } catch (cause) {
      throw await toOpenError(path, cause as Error)
    }
  }
}

async function openStore(path: string): Promise<Store> {
  using opening = new DisposableStack()
  opening.use(lockStore(path))
  const datastore = new (await loadLevel())(path)
  const peers = new PeerStore(datastore.db)
  datastore.db = peers as unknown as typeof datastore.db
  await peers.open(error => isDiskError(error, path))
  const guard = opening.move()
  return {
    contents: { datastore, peers, damage: [] },
    close: () => datastore.close().finally(() => guard.dispose())
  }
}

/**
 * Loads LevelDB lazily, so that a missing binary gets a helpful error. classic-level ships none for Windows
 * on ARM.
 */
async function loadLevel(): Promise<typeof LevelDatastore> {
  try {
    return (await inRequestOrder(import('datastore-level'))).LevelDatastore
  } catch (cause) {
    const message =
      process.platform === 'win32' && process.arch === 'arm64'
        ? 'LevelDB has no binary for Windows on ARM: install the x64 version of Node.js, then install p2pnode again'
        : `LevelDB cannot be loaded (${(cause as Error).message.trim().split('\n')[0]}); install p2pnode again`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
}

/** Whether an error is an IO error other than corruption or a failure to lock the store. */
function isDiskError(error: unknown, store: string): boolean {
  const { code, message } = reasonOf(error as Error)
  const isDamaged = isDamage(error) || isWindowsDamage(error, store)
  return code === 'LEVEL_IO_ERROR' && !isDamaged && !message.includes('LOCK:')
}

function isDamage(error: unknown): boolean {
  const { code, message } = reasonOf(error as Error)
  return code === 'LEVEL_CORRUPTION' || (code === 'LEVEL_IO_ERROR' && DAMAGE.test(message))
}

/**
 * Detects corruption on Windows, where LevelDB's messages are localised and a truncated table is reported
 * without a reason.
 */
function isWindowsDamage(error: unknown, store: string): boolean {
  const { code, message } = reasonOf(error as Error)
  if (process.platform !== 'win32' || code !== 'LEVEL_IO_ERROR') return false
  if (/\.(ldb|sst)$/.test(message)) return true
  const current = join(store, 'CURRENT')
  return existsSync(current) && !existsSync(join(store, readFileSync(current, 'utf8').trim()))
}

function reasonOf(error: Error): NodeJS.ErrnoException {
  return (error.cause ?? error) as NodeJS.ErrnoException
}

/** Converts an error from opening the store to a user-facing error. */
export async function toOpenError(path: string, error: Error): Promise<NodeError> {
  if (error instanceof NodeError) return error

  const reason = reasonOf(error)
  const isLocked = reason.code === 'LEVEL_LOCKED' && !NO_LOCKS.test(reason.message)
  if (!isLocked && !(error instanceof StoreInUseError)) {
    const advice = reason.code === 'LEVEL_LOCKED' ? '; choose a folder on a local disk with --data' : ''
    const message = `the data folder ${path} cannot be used: ${reason.message}${advice}`
    return new NodeError({ code: 'disk', message }, { cause: error })
  }
  const pid = (error instanceof StoreInUseError ? error.pid : undefined) ?? (await pidOf(path))
  const owner = pid === undefined ? 'another node' : `another node (process ${pid})`
  const message = `${owner} uses the data folder ${path}: stop that node, or choose another folder with --data`
  return conflictError(message, error as Error)
}

async function pidOf(path: string): Promise<number | undefined> {
  try {
    const { pid } = JSON.parse(await readFile(dataPath(path, 'api.json'), 'utf8')) as { pid?: unknown }
    return typeof pid === 'number' ? pid : undefined
  } catch {
    // The node that has locked the data folder has no API or is still starting, so its pid is unknown.
    return undefined
  }
}
