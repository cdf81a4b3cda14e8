/**
 * Schedules database maintenance, and manages the thread that runs it. One thread serves all databases of the
 * process, because it takes 10 MB and 100 ms to start. It starts on demand and ends after an idle period, so
 * an idle node has no such thread.
 */
import type { Worker } from 'node:worker_threads'
import { setRealTimeout, trackBackgroundWork } from '../os/background-work.ts'
import { startWorker, workerScript } from '../os/workers.ts'
import type { OpenOptions } from './entry-database.ts'
import type { MaintenanceEvent, MaintenanceRequest } from './maintenance-worker.ts'

/** Maintenance is requested after this many writes, or this many ms after the first write. */
const WRITES_PER_RUN = 64
const MAX_DELAY_MS = 60_000
/**
 * Maintenance is requested immediately when this many entries of dropped catalog pages remain in the index,
 * because they slow down searches.
 */
const MAX_DROPPED_ENTRIES = 200
/** Idle time after which the thread ends, in ms. */
const IDLE_MS = 30_000

interface Database {
  path: string
  opening: OpenOptions
  /** Called when all entries of a dropped catalog page have been deleted. */
  onPagePurged(page: number): void
}

class MaintenanceThread {
  readonly #databases = new Map<string, Database>()
  readonly #closing = new Map<string, { worker: Worker; resolve: () => void }>()
  #worker: Worker | undefined
  #idleTimer: NodeJS.Timeout | undefined

  maintain(database: Database): void {
    clearTimeout(this.#idleTimer)
    this.#databases.set(database.path, database)
    this.#worker ??= this.#startWorker()
    this.#send({ kind: 'maintain', path: database.path, opening: database.opening })
  }

  /** Resolves when the maintenance thread has closed the database file. */
  async close(path: string): Promise<void> {
    if (!this.#databases.delete(path) || this.#worker === undefined) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#closing.set(path, { worker: this.#worker, resolve })
    this.#worker.ref()
    this.#send({ kind: 'close', path })
    await trackBackgroundWork(promise)
  }

  #send(message: MaintenanceRequest): void {
    this.#worker?.postMessage(message)
  }

  #onMessage(message: MaintenanceEvent): void {
    if (message.kind === 'swept') this.#databases.get(message.path)?.onPagePurged(message.page)
    else if (message.kind === 'closed') this.#onClosed(message.path)
    else {
      clearTimeout(this.#idleTimer)
      this.#idleTimer = setRealTimeout(() => this.#endWorker(), IDLE_MS).unref()
    }
  }

  #onClosed(path: string): void {
    this.#closing.get(path)?.resolve()
    this.#closing.delete(path)
    if (this.#closing.size === 0) this.#worker?.unref()
    if (this.#databases.size === 0 && this.#closing.size === 0) this.#endWorker()
  }

  #endWorker(): void {
    clearTimeout(this.#idleTimer)
    this.#send({ kind: 'end' })
    this.#worker = undefined
  }

  #startWorker(): Worker {
    const worker = startWorker(workerScript('maintenance-worker', import.meta))
    worker.unref()
    worker.on('message', message => this.#onMessage(message))
    // Without the maintenance thread the databases merely grow. The next request for maintenance starts a new
    // thread.
    worker.on('error', () => {
      if (this.#worker === worker) this.#worker = undefined
    })
    worker.on('exit', () => {
      for (const [path, closing] of this.#closing) if (closing.worker === worker) this.#onClosed(path)
    })
    return worker
  }
}

const thread = new MaintenanceThread()

export class MaintenanceSchedule {
  readonly #database: Database
  #writes = 0
  #timer: NodeJS.Timeout | undefined

  constructor(database: Database) {
    this.#database = database
  }

  /**
   * Records a write.
   *
   * @param dropped - the number of entries of dropped catalog pages that are still in the index
   */
  recordWrite(dropped: number): void {
    if (++this.#writes >= WRITES_PER_RUN || dropped >= MAX_DROPPED_ENTRIES) this.#requestRun()
    else this.#timer ??= setTimeout(() => this.#requestRun(), MAX_DELAY_MS).unref()
  }

  /** Cancels scheduled maintenance. Resolves when the maintenance thread has closed the file. */
  async stop(): Promise<void> {
    clearTimeout(this.#timer)
    this.#timer = undefined
    await thread.close(this.#database.path)
  }

  #requestRun(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#writes = 0
    thread.maintain(this.#database)
  }
}
