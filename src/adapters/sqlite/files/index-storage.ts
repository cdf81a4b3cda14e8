/**
 * Owns the index database and schedules its writes. Write tasks run one at a time; large ones run in a worker
 * thread shared by all nodes of the process.
 */
import { stoppingError } from '../../../node/api/errors.ts'
import { runInSlices } from '../../../node/timing/run-in-slices.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'
import type { DatabaseFile } from '../database-file.ts'
import { type IndexTask, type IndexTaskResult, runIndexTask } from './index-tasks.ts'
import type { WorkerRequest, WorkerResponse } from './index-worker.ts'
import { indexDatabase } from './schema.ts'

const thread = new RequestThread<WorkerRequest, WorkerResponse>(workerScript('index-worker', import.meta))

export interface StorageOptions {
  /**
   * Whether the file is on a network disk, which may lack the shared memory that a second connection needs.
   */
  onNetwork?: boolean | undefined
  /** Receives the path to which a damaged database was moved. */
  onCorrupt(path: string, error: unknown): void
  /** Receives non-fatal errors. */
  onError(error: unknown): void
}

export class IndexStorage {
  readonly #options: StorageOptions
  readonly #database: DatabaseFile
  #queued = 0
  #last: Promise<unknown> = Promise.resolve()
  #isClosed = false
  /** Counts how often the database was found damaged. */
  #corruptions = 0

  /** @param path - the database file, or undefined for an in-memory index */
  constructor(path: string | undefined, options: StorageOptions) {
    this.#options = options
    this.#database = indexDatabase(path, {
      isShared: !options.onNetwork,
      onProblem: options.onError,
      onCorrupt: (aside, error) => {
        this.#corruptions++
        options.onCorrupt(aside, error)
      }
    })
  }

  /** The error that made the index fall back to memory, if any. */
  get problem(): Error | undefined {
    return this.#database.fallbackError
  }

  /** Opens the file if there is one. */
  open(): void {
    if (this.#database.exists) this.#database.open()
  }

  /** @param empty - the result if there is no database, or if it turns out to be damaged */
  read<Result>(empty: Result, run: (database: DatabaseFile) => Result): Result {
    const database = this.#database
    if (this.#isClosed || !database.isOpen || !database.verify()) return empty
    try {
      return run(database)
    } catch (error) {
      if (!database.isCorruptionError(error)) throw error
      database.quarantine(error)
      return empty
    }
  }

  /**
   * Queues a task. A small task starts immediately if the queue is empty.
   *
   * @param isSmall - whether the task takes only a few milliseconds; called when the task is about to start
   * @param onDone - called before any other task starts
   */
  run(task: IndexTask, isSmall: () => boolean, onDone?: () => void): Promise<IndexTaskResult> {
    if (this.#isClosed) return Promise.reject(stoppingError())
    return this.#enqueue(async () => {
      const result = await this.#runWithRecovery(task, isSmall)
      onDone?.()
      return result
    })
  }

  /** Flushes all changes to disk. @returns false if they are only in memory */
  sync(): Promise<boolean> {
    return this.#enqueue(async () => this.problem === undefined && this.#database.checkpoint())
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#enqueue(async () => {
      try {
        this.#database.restoreFromMemory()
      } catch (error) {
        this.#options.onError(error)
      }
      this.#database.close()
    })
  }

  #enqueue<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queued++ === 0 ? work() : this.#last.then(work)
    const onEnd = (): number => this.#queued--
    this.#last = result.then(onEnd, onEnd)
    return result
  }

  /** Runs a task. After corruption or a disk error, retries it on a new database or in memory. */
  async #runWithRecovery(task: IndexTask, isSmall: () => boolean): Promise<IndexTaskResult> {
    for (let attempt = 1; ; attempt++) {
      const database = this.#database
      const corruptions = this.#corruptions
      try {
        const result = await this.#runOnce(database, task, isSmall)
        if (corruptions === this.#corruptions) return result
      } catch (error) {
        if (attempt > 2) throw error
        if (corruptions !== this.#corruptions) this.#options.onError(error)
        else database.recover(error)
      }
    }
  }

  async #runOnce(database: DatabaseFile, task: IndexTask, isSmall: () => boolean): Promise<IndexTaskResult> {
    using _writing = database.guardWrite()
    // Reading `connection` also creates the file, and keeps its WAL from being deleted whenever the worker
    // closes the database.
    const isInline = database.connection && (!database.isShared || isSmall())
    if (isInline) return await runInSlices(runIndexTask(database, task))
    const response = await thread.request({ path: database.path, task })
    if ('result' in response) return response.result
    throw Object.assign(new Error(), response.failure)
  }
}
