/**
 * Worker thread: makes one synchronous call for each item of a batch, for a scan or for hashing.
 */

import { closeSync, lstatSync, readdirSync, readSync } from 'node:fs'
import { answerRequests } from '../../os/answering-thread.ts'
import { openToRead, type PackedStats, packStats } from './file-facts.ts'
import { type FolderNames, namesOfBytes, namesOfText } from './folder-names.ts'
import type { HashUnit } from './hash-pool.ts'
import { hashUnit } from './hash-unit.ts'
import { BACKUP_LOOK_BYTES, startsGroupBackup } from './secrets.ts'

export type CallName = keyof typeof CALLS

export interface CallRequest {
  call: CallName
  items: Array<string | HashUnit>
}

/** Both by the index of the item. */
export interface CallAnswer<Result> {
  results: Array<Result | undefined>
  failures: Map<number, Partial<NodeJS.ErrnoException>>
}

const buffer = Buffer.allocUnsafeSlow(BACKUP_LOOK_BYTES)

const CALLS = {
  hash: hashUnit,
  lstat: (path: string): PackedStats => packStats(lstatSync(path, { bigint: true })),
  names: (path: string): FolderNames =>
    namesOfText(readdirSync(path)) ?? namesOfBytes(readdirSync(path, 'buffer')),
  exists: (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined,
  isGroupBackup(path: string): boolean {
    const fd = openToRead(path)
    try {
      return startsGroupBackup(buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, 0)))
    } finally {
      closeSync(fd)
    }
  }
}

answerRequests(({ call, items }: CallRequest): CallAnswer<unknown> => {
  const failures: CallAnswer<unknown>['failures'] = new Map()
  const results = items.map((item, index) => {
    try {
      return CALLS[call](item as never)
    } catch (error) {
      // A cloned Error would lose its code.
      failures.set(index, { ...(error as Error), message: (error as Error).message })
      return undefined
    }
  })
  return { results, failures }
})
