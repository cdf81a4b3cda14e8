/**
 * The file system calls that a scan makes for every file. A long scan of a local disk sends them to workers in batches, because
 * a call through libuv's pool costs several times as much as the system call.
 */
import { lstat as lstatWithCallback } from 'node:fs'
import { promisify } from 'node:util'
import { gateOfReal } from '../../os/disks.ts'
import { workerScript } from '../../os/workers.ts'
import { AnsweringThread } from '../common/answering-thread.ts'
import { type PackedStats, packStats } from './file-facts.ts'
import type { CallAnswer, CallName, CallRequest } from './scan-worker.ts'
import { isGroupBackup } from './secrets.ts'

/** A shorter scan would end before a worker has started. */
export const LONG_SCAN_FILES = 2_000

/** Takes about half the CPU time of the one in `node:fs/promises`. */
const fastLstat = promisify(lstatWithCallback)
const lstatInWorker = batched<PackedStats>('lstat')
const isGroupBackupInWorker = batched<boolean>('isGroupBackup')

/** All paths are real. */
export class ScanCalls {
  #files = 0

  isBatched(path: string): boolean {
    return this.#files > LONG_SCAN_FILES && gateOfReal(path) === undefined
  }

  lstat(path: string): Promise<PackedStats> {
    this.#files++
    if (this.isBatched(path)) return lstatInWorker(path)
    const call = (): Promise<PackedStats> => fastLstat(path, { bigint: true }).then(packStats)
    return gateOfReal(path)?.run(call) ?? call()
  }

  isGroupBackup(path: string): Promise<boolean> {
    return this.isBatched(path) ? isGroupBackupInWorker(path) : isGroupBackup(path)
  }
}

/** The calls of one turn of the event loop share a message. */
function batched<Result>(call: CallName): (path: string) => Promise<Result> {
  const thread = new AnsweringThread<CallRequest, CallAnswer<Result>>(
    workerScript('scan-worker', import.meta)
  )
  let batch: { paths: string[]; answer: Promise<CallAnswer<Result>> } | undefined
  const send = async (paths: string[]): Promise<CallAnswer<Result>> => {
    await new Promise(setImmediate)
    batch = undefined
    return await thread.ask({ call, paths })
  }
  return path => {
    const paths = batch?.paths ?? []
    batch ??= { paths, answer: send(paths) }
    const index = paths.push(path) - 1
    return batch.answer.then(({ results, failures }) => {
      if (failures.has(index)) throw Object.assign(new Error(), failures.get(index))
      return results[index] as Result
    })
  }
}
