/**
 * Where the index is, and who writes it. Tasks run one at a time: large ones in a thread that all nodes of the process share.
 *
 *   on disk ──a write fails──▶ in memory ──the disk works again──▶ on disk        damaged ──▶ set aside, empty
 */
import { nodeStops } from '../../../node/api/errors.ts'
import { runInSlices } from '../../../node/timing/run-in-slices.ts'
import { AnsweringThread } from '../../os/answering-thread.ts'
import { workerScript } from '../../os/workers.ts'
import { isDiskTrouble } from '../database.ts'
import type { DatabaseFile } from '../database-file.ts'
import { runTask, type Task, type TaskResult } from './index-tasks.ts'
import type { WorkerAnswer, WorkerRequest } from './index-worker.ts'
import { indexDatabase } from './schema.ts'

/** Between two attempts to return to the disk. */
const RETRY_MS = 60_000

const thread = new AnsweringThread<WorkerRequest, WorkerAnswer>(workerScript('index-worker', import.meta))

export interface StorageOptions {
  /** The file is on a network disk, which may lack the shared memory that a second connection needs. */
  onNetwork?: boolean | undefined
  /** Receives the path to which a damaged database was moved. */
  onCorrupt(path: string, error: unknown): void
  /** Receives failures that the index has survived. */
  onError(error: unknown): void
}

export class IndexStorage {
  readonly #path: string | undefined
  readonly #options: StorageOptions
  #database: DatabaseFile
  #isShared: boolean
  #queued = 0
  #last: Promise<unknown> = Promise.resolve()
  #retry: NodeJS.Timeout | undefined
  #trouble: Error | undefined
  #isClosed = false
  /** Counts how often the database was found damaged. */
  #losses = 0

  /** @param path - undefined to keep it in memory */
  constructor(path: string | undefined, options: StorageOptions) {
    this.#path = path
    this.#options = options
    this.#isShared = path !== undefined && !options.onNetwork
    this.#database = this.#newDatabase()
  }

  /** Why it is kept in memory. */
  get trouble(): Error | undefined {
    return this.#trouble
  }

  /** Opens the file if there is one. On a full disk, that may succeed only without shared memory, or not at all. */
  open(): void {
    if (!this.#database.exists) return
    try {
      this.#database.use(() => this.#database.connection)
    } catch (error) {
      if (!isDiskTrouble(error)) throw error
      if (this.#isShared) {
        this.#options.onError(error)
        this.#isShared = false
        this.#database = this.#newDatabase()
        this.open()
      } else this.#leaveDisk(error as Error)
    }
  }

  /** @param empty - the result if there is no database, or if it turns out to be damaged */
  read<Result>(empty: Result, run: (database: DatabaseFile) => Result): Result {
    const database = this.#database
    if (this.#isClosed || !database.isOpen) return empty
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
    if (this.#isClosed) return Promise.reject(nodeStops())
    return this.#inTurn(async () => {
      const result = await this.#runAnywhere(task, isSmall)
      onDone?.()
      return result
    })
  }

  /** Makes all changes survive a power cut. @returns false if they are only in memory */
  sync(): Promise<boolean> {
    return this.#inTurn(async () => {
      const database = this.#database
      if (database.isInMemory) return false
      return !database.isOpen || database.sql('pragma wal_checkpoint(full)').get()?.busy === 0
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    clearInterval(this.#retry)
    await this.#inTurn(async () => {
      this.#returnToDisk()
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
        else if (database.isDamage(error)) database.setAside(error)
        else if (isDiskTrouble(error) && !database.isInMemory) this.#leaveDisk(error as Error)
        else throw error
      }
    }
  }

  async #runOnce(database: DatabaseFile, task: Task, isSmall: () => boolean): Promise<TaskResult> {
    // This also creates the file, and keeps its log from being deleted whenever the thread closes it.
    const isInline = database.connection && (!this.#isShared || database.isInMemory || isSmall())
    if (isInline) return await runInSlices(runTask(database, task))
    const answer = await thread.ask({ path: database.path, task })
    if ('result' in answer) return answer.result
    throw Object.assign(new Error(), answer.failure)
  }

  #leaveDisk(error: Error): void {
    try {
      this.#database.moveToMemory()
    } catch (cause) {
      // What cannot be read is as good as damaged.
      this.#database.setAside(cause)
      this.#database.moveToMemory()
    }
    this.#trouble = error
    this.#options.onError(error)
    if (!this.#isClosed)
      this.#retry ??= setInterval(() => void this.#inTurn(async () => this.#returnToDisk()), RETRY_MS).unref()
  }

  #returnToDisk(): void {
    try {
      if (this.#database.isInMemory) this.#database.returnToDisk()
    } catch (error) {
      this.#options.onError(error)
      return
    }
    clearInterval(this.#retry)
    this.#retry = undefined
    this.#trouble = undefined
  }

  #newDatabase(): DatabaseFile {
    return indexDatabase(this.#path, {
      isShared: this.#isShared,
      onCorrupt: (aside, error) => {
        this.#losses++
        this.#options.onCorrupt(aside, error)
      }
    })
  }
}
