/**
 * Threads that read the files of shares.
 */
import { AnsweringThread } from '../../os/answering-thread.ts'
import { workerScript } from '../../os/workers.ts'
import type { CallAnswer, CallRequest } from './read-worker.ts'

export type ReadThread = AnsweringThread<CallRequest, CallAnswer<unknown>>

export function newReadThread(): ReadThread {
  return new AnsweringThread(workerScript('read-worker', import.meta))
}

/** For all short calls to local disks in this process, because each thread takes 20 MB. */
export const sharedReadThread = newReadThread()
