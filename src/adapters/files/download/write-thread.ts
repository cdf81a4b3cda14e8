/**
 * The thread that writes downloaded data, so that the event loop is free for the network. Each network disk
 * has its own thread.
 */

import { dirname } from 'node:path'
import { NodeError } from '../../../node/api/errors.ts'
import type { FinalizeResult, StampedPath, TargetStats } from '../../../node/files/saving/ports.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { diskGateOf } from '../../os/disks.ts'
import { dateOfSavedFile } from '../../os/file-dates.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'
import { diskError } from '../common/disk-error.ts'
import { NO_OPEN_FILES, type OpenFiles } from '../common/open-files.ts'
import { syncFolder } from '../common/sync-folder.ts'
import type { FileChangeFunctions } from './change-file.ts'
import type {
  BatchResponse,
  BlockToWrite,
  FaultResponse,
  FileToFinalize,
  ValueOrFault,
  WriteRequest,
  WriteResponse
} from './write-worker.ts'

/**
 * Idle time before the thread exits. On a slow connection or a busy CPU, blocks arrive many seconds apart,
 * and restarting the thread costs more than writing 20 of them.
 */
const IDLE_MS = 60_000

export class WriteThread {
  readonly #threads = new Map<DiskGate | undefined, RequestThread<WriteRequest, WriteResponse>>()
  readonly #onError: ((error: unknown) => void) | undefined
  readonly #openFiles: OpenFiles
  #isStopped = false

  /** @param onError - receives errors that do not fail a download */
  constructor(onError?: (error: unknown) => void, openFiles: OpenFiles = NO_OPEN_FILES) {
    this.#onError = onError
    this.#openFiles = openFiles
  }

  /**
   * Starts the thread ahead of expected work, because starting it takes as long as writing a hundred small
   * files.
   */
  start(): void {
    this.#threadOf(undefined).start()
  }

  /**
   * Verifies a block, and writes it if it is valid. @returns whether it was valid @throws NodeError `disk`
   */
  async write(block: BlockToWrite, gate: DiskGate | undefined): Promise<boolean> {
    // Copies the block's digest, because it is a view into a buffer of all the file's digests, which would be
    // cloned to the worker in full.
    const request = { ...block, digest: new Uint8Array(block.digest) }
    const response = await this.#request(gate, request, [block.bytes.buffer]).catch(error =>
      Promise.reject(diskError(error, 'write', block.path))
    )
    if (typeof response === 'boolean') return response
    throw new NodeError((response as FaultResponse).fault)
  }

  /** Gives complete files their final names. @returns a result or an error for each file */
  async finalizeFiles(files: FileToFinalize[]): Promise<Array<FinalizeResult | NodeError>> {
    if (files.length === 0) return []
    try {
      const replaced = files.flatMap(file =>
        file.onExists === 'overwrite' || trashOf(file) ? file.target : []
      )
      const results = await this.#openFiles.whileClosed(replaced, () =>
        byDisk(files, ({ target }) => target, this.#finalizeOnDisk.bind(this))
      )
      for (const folder of new Set(files.flatMap(file => trashOf(file) ?? []))) await syncFolder(folder)
      return results.map(response => ('fault' in response ? new NodeError(response.fault) : response))
    } catch (error) {
      return files.map(({ target }) => diskError(error, 'write', target))
    }
  }

  /** Calls a function of `change-file.ts`. @throws NodeError `disk` or `conflict` */
  async applyChange<Name extends keyof FileChangeFunctions>(
    change: Name,
    ...args: Parameters<FileChangeFunctions[Name]>
  ): Promise<ReturnType<FileChangeFunctions[Name]>> {
    const paths = args.filter(each => typeof each === 'string')
    const response = (await this.#openFiles
      .whileClosed(paths, async () => this.#request(await diskGateOf(args[0], false), { change, args }))
      .catch(error => Promise.reject(diskError(error, change, args[0])))) as ValueOrFault<
      ReturnType<FileChangeFunctions[Name]>
    >
    if ('fault' in response) throw new NodeError(response.fault)
    return response.value
  }

  /** @throws NodeError `disk` */
  async lstatAll(paths: string[]): Promise<Array<TargetStats | undefined>> {
    return await byDisk(paths, String, async (gate, lstat) => {
      const response = (await this.#request(gate, { lstat })) as ValueOrFault<Array<TargetStats | undefined>>
      if ('fault' in response) throw new NodeError(response.fault)
      return response.value
    }).catch(error => Promise.reject(diskError(error, 'read', paths[0] ?? '')))
  }

  /**
   * See `PartFiles.haveStamps`. A network disk is left to separate calls, whose round trips overlap.
   * @throws NodeError `disk`
   */
  async haveStamps(files: StampedPath[]): Promise<boolean[]> {
    const compare = async (gate: DiskGate | undefined, stamped: StampedPath[]): Promise<boolean[]> =>
      gate === undefined ? ((await this.#request(gate, { stamped })) as boolean[]) : stamped.map(() => false)

    return await byDisk(files, ([path]) => path, compare).catch(error =>
      Promise.reject(diskError(error, 'read', files[0]?.[0] ?? ''))
    )
  }

  /**
   * Stops all threads. Pending requests fail, except on a network disk, whose thread exits after its last
   * response.
   */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#threads.values().map(thread => thread.stop()))
  }

  async #finalizeOnDisk(
    gate: DiskGate | undefined,
    files: FileToFinalize[]
  ): Promise<BatchResponse['results']> {
    // Packs the files' content into one buffer that is transferred to the worker, instead of cloning a buffer
    // for each file.
    const memory = Buffer.allocUnsafeSlow(files.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0))
    let end = 0
    const moved = (bytes: Uint8Array): Uint8Array => {
      memory.set(bytes, end)
      end += bytes.length
      return memory.subarray(end - bytes.length, end)
    }
    const batch = files.map(file => ({
      ...file,
      bytes: file.bytes && moved(file.bytes),
      attributes: withDate(file.attributes),
      isOnNetwork: gate !== undefined
    }))
    const { results, unmarked } = (await this.#request(gate, batch, [memory.buffer])) as BatchResponse
    for (const reason of new Set(unmarked))
      this.#onError?.(new Error(`cannot mark a file as downloaded: ${reason}`))
    return results
  }

  #request(
    gate: DiskGate | undefined,
    request: WriteRequest,
    transfer?: ArrayBuffer[]
  ): Promise<WriteResponse> {
    return this.#threadOf(gate).request(request, transfer, gate)
  }

  #threadOf(gate: DiskGate | undefined): RequestThread<WriteRequest, WriteResponse> {
    const thread =
      this.#threads.get(gate) ?? new RequestThread(workerScript('write-worker', import.meta), IDLE_MS)
    this.#threads.set(gate, thread)
    if (this.#isStopped) void thread.stop()
    return thread
  }
}

/** Returns the trash folder that receives the replaced file, if any. */
function withDate(attributes: FileToFinalize['attributes']): FileToFinalize['attributes'] {
  const modified = dateOfSavedFile(attributes?.modified)
  return modified === undefined ? attributes : { ...attributes, modified }
}

function trashOf({ onExists }: FileToFinalize): string | undefined {
  return typeof onExists === 'string' ? undefined : onExists.replaces && dirname(onExists.replaces.trashed)
}

/**
 * Sends one request per disk, because another disk may be mounted inside a folder.
 * @returns the results in the order of the items
 */
async function byDisk<Item, Result>(
  items: Item[],
  pathOf: (item: Item) => string,
  send: (gate: DiskGate | undefined, group: Item[]) => Promise<Result[]>
): Promise<Result[]> {
  const gates = await Promise.all(items.map(item => diskGateOf(pathOf(item), false)))
  const all: Result[] = []
  for (const [gate, indexes] of Map.groupBy(items.keys(), i => gates[i])) {
    const group = indexes.map(i => items[i]!)
    for (const [i, response] of (await send(gate, group)).entries()) all[indexes[i]!] = response
  }
  return all
}
