/**
 * Threads that read the files of shares.
 */

import { batchPerTick } from '../../os/batch-per-tick.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'
import type { CallName, CallRequest, CallResponse } from './read-worker.ts'

/** Fewer calls are not worth a message, and fewer in total are not worth starting the thread. */
const MIN_CALLS = { message: 8, start: 500 }

export type ReadThread = RequestThread<CallRequest, CallResponse<unknown>>

export function newReadThread(): ReadThread {
  return new RequestThread(workerScript('read-worker', import.meta))
}

/** For all short calls to local disks in this process, because each thread takes 20 MB. */
export const sharedReadThread = newReadThread()

/**
 * The calls of one turn of the event loop share a message to that thread. Only for local disks.
 *
 * @param alone - makes the same call without the thread, while there are few
 */
export function batched<Item extends CallRequest['items'][number], Result>(
  call: CallName,
  alone?: (item: Item) => Promise<Result>
): (item: Item) => Promise<Result> {
  let callsWithout = 0
  const isWorthIt = (calls: number): boolean => {
    if (calls < MIN_CALLS.message) return false
    callsWithout = sharedReadThread.isRunning ? 0 : callsWithout + calls
    return sharedReadThread.isRunning || callsWithout >= MIN_CALLS.start
  }
  return batchPerTick(async (items: Item[]) => {
    if (alone !== undefined && !isWorthIt(items.length)) {
      const calls = new Map(Array.from(new Set(items), item => [item, alone(item)]))
      return (item: Item) => calls.get(item) as Promise<Result>
    }
    const { results, failures } = await sharedReadThread.ask({ call, items })
    return (_: Item, index: number) => {
      if (failures.has(index)) throw Object.assign(new Error(), failures.get(index))
      return results[index] as Result
    }
  })
}
