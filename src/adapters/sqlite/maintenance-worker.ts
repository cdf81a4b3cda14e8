/**
 * Worker thread: maintains databases beside the threads that use them, a slice of each in turn.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parentPort } from 'node:worker_threads'
import { isBusy, isTransientDiskError } from './database.ts'
import { entryDatabase, type OpenOptions } from './entry-database.ts'
import { Maintenance } from './maintenance.ts'

export type ToWorker =
  /** There is something to do. */
  { kind: 'maintain'; path: string; opening: OpenOptions } | { kind: 'close'; path: string } | { kind: 'end' }

export type FromWorker =
  | { kind: 'swept'; path: string; page: number }
  | { kind: 'closed'; path: string }
  | { kind: 'idle' }

/** Between two slices, ms: the other thread may be waiting for its turn to write. */
const PAUSE_MS = 3
/** After trouble with the disk, ms. */
const RETRY_MS = 5_000
/** Slices between two checkpoints while there is much to do. */
const SLICES_PER_CHECKPOINT = 100

interface OpenDatabase {
  path: string
  maintenance: Maintenance
  slices: number
  close(): void
}

const open = new Map<string, OpenDatabase>()
/** Those with something to do, in turn. */
const waiting = new Set<OpenDatabase>()
let busy = false

parentPort?.on('message', (message: ToWorker) => {
  if (message.kind === 'maintain') {
    const database = open.get(message.path) ?? openForWork(message.path, message.opening)
    if (database !== undefined) waiting.add(database)
    if (!busy) void work()
  } else if (message.kind === 'close') {
    letGo(message.path)
    send({ kind: 'closed', path: message.path })
  } else {
    for (const path of open.keys()) letGo(path)
    parentPort?.close()
  }
})

function send(message: FromWorker): void {
  parentPort?.postMessage(message)
}

/** Undefined for one that cannot be opened now. Damage is for the other thread to find: it knows what to do about it. */
function openForWork(path: string, opening: OpenOptions): OpenDatabase | undefined {
  try {
    const database = entryDatabase(path, opening)
    if (!database.exists) return undefined
    const maintenance = new Maintenance(database.connection, page => send({ kind: 'swept', path, page }))
    const opened = { path, maintenance, slices: 0, close: () => database.close() }
    open.set(path, opened)
    return opened
  } catch {
    return undefined
  }
}

function letGo(path: string): void {
  const database = open.get(path)
  if (database === undefined) return
  open.delete(path)
  waiting.delete(database)
  try {
    // Or whoever closes the file last does it, on its own thread.
    database.maintenance.checkpoint()
  } catch {
    // Then it stays in the log, which is read as well.
  }
  database.close()
}

async function work(): Promise<void> {
  busy = true
  for (let [database] = waiting; database !== undefined; [database] = waiting) {
    waiting.delete(database)
    try {
      if (slice(database)) waiting.add(database)
      await sleep(PAUSE_MS)
    } catch (error) {
      if (!isTransientDiskError(error)) letGo(database.path)
      else {
        await sleep(isBusy(error) ? PAUSE_MS : RETRY_MS, undefined, { ref: false })
        if (open.has(database.path)) waiting.add(database)
      }
    }
  }
  busy = false
  send({ kind: 'idle' })
}

/** False when nothing is left to do. */
function slice(database: OpenDatabase): boolean {
  const more = database.maintenance.sweep() || database.maintenance.merge()
  if (!more || ++database.slices % SLICES_PER_CHECKPOINT === 0) database.maintenance.checkpoint()
  return more
}
