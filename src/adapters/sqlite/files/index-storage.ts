/**
 * Where the index is, and who writes it. Tasks run one at a time: large ones in a thread that all nodes of the process share.
 */
import { stoppingError } from '../../../node/api/errors.ts'
import { runInSlices } from '../../../node/timing/run-in-slices.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'
import type { DatabaseFile } from '../database-file.ts'
import { runTask, type Task, type TaskResult } from './index-tasks.ts'
import type { WorkerRequest, WorkerResponse } from './index-worker.ts'
import { indexDatabase } from './schema.ts'

const thread = new RequestThread<WorkerRequest, WorkerResponse>(workerScript('index-worker', import.meta))

export interface StorageOptions {
  /** The file is on a network disk, which may lack the shared memory that a second connection needs. */
  onNetwork?: boolean | undefined
  /** Receives the path to which a damaged database was moved. */
  onCorrupt(path: string, error: unknown): void
  /** Receives failures that the index has survived. */
  onError(error: unknown): void
}

export class IndexStorage {
  readonly #options: StorageOptions
  readonly #database: DatabaseFile
  #queued = 0
  #last: Promise<unknown> = Promise.resolve()
  #isClosed = false
  /** Counts how often the database was found damaged. */
  #losses = 0

  /** @param path - undefined to keep it in memory */
  constructor(path: string | undefined, options: StorageOptions) {
    this.#options = options
    this.#database = indexDatabase(path, {
      isShared: !options.onNetwork,
      onTrouble: options.onError,
      onCorrupt: (aside, error) => {
        this.#losses++
        options.onCorrupt(aside, error)
      }
    })
  }

  /** Why it is kept in memory. */
  get trouble(): Error | undefined {
    return this.#database.trouble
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
      if (!database.isDamage(error)) throw error
      database.setAside(error)
      return empty
    }
  }

  /**
   * A small task that has no other before it starts at once.
   *
   * @param isSmall - asked when its turn has come: it takes only a few milliseconds
   * @param onDone - called before any other task starts
   */
  run(task: Task, isSmall: () => boolean, onDone?: () => void): Promise<TaskResult> {
    if (this.#isClosed) return Promise.reject(stoppingError())
    return this.#inTurn(async () => {
      const result = await this.#runAnywhere(task, isSmall)
      onDone?.()
      return result
    })
  }

  /** Makes all changes survive a power cut. @returns false if they are only in memory */
  sync(): Promise<boolean> {
    return this.#inTurn(async () => this.trouble === undefined && this.#database.checkpoint())
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#inTurn(async () => {
      try {
        this.#database.returnToDisk()
      } catch (error) {
        this.#options.onError(error)
      }
      this.#database.close()
    })
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queued++ === 0 ? work() : this.#last.then(work)
    const onEnd = (): number => this.#queued--
    this.#last = result.then(onEnd, onEnd)
    return result
  }

  /** A failure that is not a bug changes where the index is, and the task is repeated there. */
  async #runAnywhere(task: Task, isSmall: () => boolean): Promise<TaskResult> {
    for (let attempt = 1; ; attempt++) {
      const database = this.#database
      const losses = this.#losses
      try {
        const result = await this.#runOnce(database, task, isSmall)
        if (losses === this.#losses) return result
      } catch (error) {
        if (attempt > 2) throw error
        if (losses !== this.#losses) this.#options.onError(error)
        else database.recover(error)
      }
    }
  }

  async #runOnce(database: DatabaseFile, task: Task, isSmall: () => boolean): Promise<TaskResult> {
    using _writing = database.writing()
    // This also creates the file, and keeps its log from being deleted whenever the thread closes it.
    const isInline = database.connection && (!database.isShared || isSmall())
    if (isInline) return await runInSlices(runTask(database, task))
    const answer = await thread.ask({ path: database.path, task })
    if ('result' in answer) return answer.result
    throw Object.assign(new Error(), answer.failure)
  }
}
