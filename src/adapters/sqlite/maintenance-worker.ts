/**
 * The worker thread that maintains databases while other threads use them. It runs one short slice of work
 * per database, round-robin.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parentPort } from 'node:worker_threads'
import { isBusy, isTransientDiskError } from './database.ts'
import { entryDatabase, type OpenOptions } from './entry-database.ts'
import { DatabaseMaintenance } from './maintenance.ts'

export type MaintenanceRequest =
  /** `maintain` reports that a database has pending work. */
  { kind: 'maintain'; path: string; opening: OpenOptions } | { kind: 'close'; path: string } | { kind: 'end' }

export type MaintenanceEvent =
  { kind: 'swept'; path: string; page: number } | { kind: 'closed'; path: string } | { kind: 'idle' }

/**
 * Delay between two short steps of database maintenance, in ms, so that the thread that uses the database can
 * get the write lock.
 */
const SLICE_DELAY_MS = 3
/** Delay before retrying after a disk error, in ms. */
const RETRY_MS = 5_000
/**
 * While a database still needs maintenance, its write-ahead log is checkpointed after this many maintenance
 * steps.
 */
const SLICES_PER_CHECKPOINT = 100

interface OpenDatabase {
  path: string
  maintenance: DatabaseMaintenance
  slices: number
  close(): void
}

const open = new Map<string, OpenDatabase>()
/** The databases with pending work, in round-robin order. */
const waiting = new Set<OpenDatabase>()
let busy = false

parentPort?.on('message', (message: MaintenanceRequest) => {
  if (message.kind === 'maintain') {
    const database = open.get(message.path) ?? openForWork(message.path, message.opening)
    if (database !== undefined) waiting.add(database)
    if (!busy) void work()
  } else if (message.kind === 'close') {
    closeDatabase(message.path)
    send({ kind: 'closed', path: message.path })
  } else {
    for (const path of open.keys()) closeDatabase(path)
    parentPort?.close()
  }
})

function send(message: MaintenanceEvent): void {
  parentPort?.postMessage(message)
}

/**
 * Opens a database, or returns undefined if that is not possible now. Damage is left for the owning thread to
 * detect and recover from.
 */
function openForWork(path: string, opening: OpenOptions): OpenDatabase | undefined {
  try {
    const database = entryDatabase(path, opening)
    if (!database.exists) return undefined
    const maintenance = new DatabaseMaintenance(database.connection, page =>
      send({ kind: 'swept', path, page })
    )
    const opened = { path, maintenance, slices: 0, close: () => database.close() }
    open.set(path, opened)
    return opened
  } catch {
    return undefined
  }
}

function closeDatabase(path: string): void {
  const database = open.get(path)
  if (database === undefined) return
  open.delete(path)
  waiting.delete(database)
  try {
    // Checkpoints here, because otherwise the last connection to close would do it and block its own thread.
    database.maintenance.checkpoint()
  } catch {
    // After a failed checkpoint the data stays in the write-ahead log, where readers still find it.
  }
  database.close()
}

async function work(): Promise<void> {
  busy = true
  for (let [database] = waiting; database !== undefined; [database] = waiting) {
    waiting.delete(database)
    try {
      if (runSlice(database)) waiting.add(database)
      await sleep(SLICE_DELAY_MS)
    } catch (error) {
      if (!isTransientDiskError(error)) closeDatabase(database.path)
      else {
        await sleep(isBusy(error) ? SLICE_DELAY_MS : RETRY_MS, undefined, { ref: false })
        if (open.has(database.path)) waiting.add(database)
      }
    }
  }
  busy = false
  send({ kind: 'idle' })
}

/** Runs one short step of a database's maintenance. Returns false when no work is left. */
function runSlice(database: OpenDatabase): boolean {
  const more = database.maintenance.purgeDroppedPages() || database.maintenance.mergeFtsIndex()
  if (!more || ++database.slices % SLICES_PER_CHECKPOINT === 0) database.maintenance.checkpoint()
  return more
}
