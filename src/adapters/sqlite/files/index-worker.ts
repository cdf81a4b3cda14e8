/**
 * Worker thread: runs the large tasks of every file index in the process. It keeps no file open between two
 * tasks.
 */
import { serveRequests } from '../../os/request-thread.ts'
import { type IndexTask, type IndexTaskResult, runIndexTask } from './index-tasks.ts'
import { indexDatabase } from './schema.ts'

/**
 * SQLite cache size. Fits the database pages that a batch of rows changes in the indexes of 100,000 files.
 */
const CACHE_KIB = 8_000

export interface WorkerRequest {
  path: string
  task: IndexTask
}

/** A failure is sent as a plain object, because a cloned Error would lose SQLite's error code. */
export type WorkerResponse = { result: IndexTaskResult } | { failure: { message: string; errcode: unknown } }

serveRequests(({ path, task }: WorkerRequest): WorkerResponse => {
  try {
    using database = indexDatabase(path, { isShared: true })
    // Does not recreate a deleted database, because the new file would take over the shared memory that the
    // main thread still uses.
    if (!database.exists) throw new Error(`${path} was deleted`)
    database.connection.exec(`pragma cache_size = -${CACHE_KIB}`)
    const steps = runIndexTask(database, task)
    for (;;) {
      const { done, value } = steps.next()
      if (done) return { result: value }
    }
  } catch (error) {
    const { message, errcode } = error as Error & { errcode?: unknown }
    return { failure: { message, errcode } }
  }
})
