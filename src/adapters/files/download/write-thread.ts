/**
 * The thread that writes what downloads bring, so that the event loop is free for the network.
 */

import { dirname } from 'node:path'
import { NodeError } from '../../../node/api/errors.ts'
import type { Placed } from '../../../node/download/download-ports.ts'
import { workerScript } from '../../os/workers.ts'
import { AnsweringThread } from '../common/answering-thread.ts'
import { diskError } from '../common/disk-error.ts'
import { NO_OPEN_FILES, type OpenFiles } from '../common/open-files.ts'
import { syncFolder } from '../common/sync-folder.ts'
import type {
  BatchAnswer,
  BlockToWrite,
  Changes,
  Fault,
  FileToPlace,
  Step,
  WriteAnswer,
  WriteRequest
} from './write-worker.ts'

/** On a slow line or a busy CPU, blocks arrive many seconds apart. Restarting the thread costs more than writing 20 of them. */
const IDLE_MS = 60_000

export class WriteThread {
  readonly #thread = new AnsweringThread<WriteRequest, WriteAnswer>(
    workerScript('write-worker', import.meta),
    IDLE_MS
  )
  readonly #onError: ((error: unknown) => void) | undefined
  readonly #openFiles: OpenFiles

  /** @param onError - receives errors that do not fail a download */
  constructor(onError?: (error: unknown) => void, openFiles: OpenFiles = NO_OPEN_FILES) {
    this.#onError = onError
    this.#openFiles = openFiles
  }

  /** Work is coming: to start takes as long as placing a hundred files. */
  start(): void {
    this.#thread.start()
  }

  /** @returns whether the block is right; then it is written. @throws NodeError `disk` */
  async write(block: BlockToWrite): Promise<boolean> {
    // The digest is a part of those of the whole file, which would go along.
    const request = { ...block, digest: new Uint8Array(block.digest) }
    const answer = await this.#thread
      .ask(request, [block.bytes.buffer])
      .catch(error => Promise.reject(diskError(error, 'write', block.path)))
    if (typeof answer === 'boolean') return answer
    throw new NodeError((answer as Fault).fault)
  }

  /** @returns for each where it is, or why not */
  async place(files: FileToPlace[]): Promise<Array<Placed | NodeError>> {
    if (files.length === 0) return []
    try {
      const replaced = files.flatMap(file =>
        file.onExists === 'overwrite' || trashOf(file) ? file.target : []
      )
      const placing = this.#openFiles.whileClosed(replaced, () => this.#thread.ask(files))
      const { answers, unmarked } = (await placing) as BatchAnswer
      for (const folder of new Set(files.flatMap(file => trashOf(file) ?? []))) await syncFolder(folder)
      for (const reason of new Set(unmarked))
        this.#onError?.(new Error(`cannot mark a file as downloaded: ${reason}`))
      return answers.map(answer => ('fault' in answer ? new NodeError(answer.fault) : answer))
    } catch (error) {
      return files.map(({ target }) => diskError(error, 'write', target))
    }
  }

  /** Calls a function of `change-file.ts`. @throws NodeError `disk` or `conflict` */
  async change<Name extends keyof Changes>(
    change: Name,
    ...args: Parameters<Changes[Name]>
  ): Promise<ReturnType<Changes[Name]>> {
    const paths = args.filter(each => typeof each === 'string')
    const answer = (await this.#openFiles
      .whileClosed(paths, () => this.#thread.ask({ change, args }))
      .catch(error => Promise.reject(diskError(error, change, args[0])))) as Step<ReturnType<Changes[Name]>>
    if ('fault' in answer) throw new NodeError(answer.fault)
    return answer.value
  }

  /** What is under way fails. */
  async stop(): Promise<void> {
    await this.#thread.stop()
  }
}

/** The folder that receives the replaced file. */
function trashOf({ onExists }: FileToPlace): string | undefined {
  return typeof onExists === 'string' ? undefined : onExists.replaces && dirname(onExists.replaces.trashed)
}
