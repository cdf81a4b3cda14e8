/**
 * Worker thread: makes one synchronous file system call for each path of a batch.
 */
import { closeSync, lstatSync, readSync } from 'node:fs'
import { answerRequests } from '../common/answering-thread.ts'
import { openToRead, type PackedStats, packStats } from './file-facts.ts'
import { BACKUP_LOOK_BYTES, startsGroupBackup } from './secrets.ts'

export type CallName = keyof typeof CALLS

export interface CallRequest {
  call: CallName
  paths: string[]
}

/** Both by the index of the path. */
export interface CallAnswer<Result> {
  results: Array<Result | undefined>
  failures: Map<number, Partial<NodeJS.ErrnoException>>
}

const buffer = Buffer.allocUnsafeSlow(BACKUP_LOOK_BYTES)

const CALLS = {
  lstat: (path: string): PackedStats => packStats(lstatSync(path, { bigint: true })),
  isGroupBackup(path: string): boolean {
    const fd = openToRead(path)
    try {
      return startsGroupBackup(buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, 0)))
    } finally {
      closeSync(fd)
    }
  }
}

answerRequests(({ call, paths }: CallRequest): CallAnswer<unknown> => {
  const failures: CallAnswer<unknown>['failures'] = new Map()
  const results = paths.map((path, index) => {
    try {
      return CALLS[call](path)
    } catch (error) {
      // A cloned Error would lose its code.
      failures.set(index, { ...(error as Error), message: (error as Error).message })
      return undefined
    }
  })
  return { results, failures }
})
