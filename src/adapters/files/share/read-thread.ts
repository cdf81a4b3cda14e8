/**
 * Threads that read the files of shares.
 */

import { batchPerTick } from '../../os/batch-per-tick.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'
import type { WorkerCallName, WorkerCallRequest, WorkerCallResponse } from './read-worker.ts'

/**
 * The minimum number of calls in one tick that justifies a message to the read thread, and the minimum total
 * number of calls that justifies starting that thread.
 */
const MIN_CALLS = { message: 8, start: 500 }

export type ReadThread = RequestThread<WorkerCallRequest, WorkerCallResponse<unknown>>

export function newReadThread(): ReadThread {
  return new RequestThread(workerScript('read-worker', import.meta))
}

/**
 * The one thread for all short calls to local disks in this process. It is shared because each thread takes
 * 20 MB.
 */
export const sharedReadThread = newReadThread()

/**
 * Returns a function whose calls in one event-loop tick are sent to `sharedReadThread` in one message. Use it
 * only for local disks.
 *
 * @param direct - makes the same call without the thread; used while there are few calls
 */
export function batchedWorkerCall<Item extends WorkerCallRequest['items'][number], Result>(
  call: WorkerCallName,
  direct?: (item: Item) => Promise<Result>
): (item: Item) => Promise<Result> {
  let directCalls = 0
  const isWorthIt = (calls: number): boolean => {
    if (calls < MIN_CALLS.message) return false
    directCalls = sharedReadThread.isRunning ? 0 : directCalls + calls
    return sharedReadThread.isRunning || directCalls >= MIN_CALLS.start
  }
  return batchPerTick(async (items: Item[]) => {
    if (direct !== undefined && !isWorthIt(items.length)) {
      const calls = new Map(Array.from(new Set(items), item => [item, direct(item)]))
      return (item: Item) => calls.get(item) as Promise<Result>
    }
    const { results, failures } = await sharedReadThread.request({ call, items })
    return (_: Item, index: number) => {
      if (failures.has(index)) throw Object.assign(new Error(), failures.get(index))
      return results[index] as Result
    }
  })
}
