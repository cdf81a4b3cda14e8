/**
 * Hashes files on all cores, off the main thread.
 *
 * A large file is split into ranges, which several workers hash concurrently; small files are batched, many
 * to a message. Workers start on demand and exit after being idle for a while.
 */

import { availableParallelism } from 'node:os'
import { blockCount, ContentError } from '../../../content/index.ts'
import { NodeError } from '../../../node/api/errors.ts'
import type { FileHasher, FileMetadata, HashOptions } from '../../../node/files/share/share-ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { sleep } from '../../../node/timing/timers.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { diskGateOfRealPath } from '../../os/disks.ts'
import { describeDiskError } from '../common/disk-error.ts'
import type { BlockRangeToHash, HashResponse } from './hash-block-range.ts'
import { newReadThread, type ReadThread, sharedReadThread } from './read-thread.ts'

/**
 * The maximum number of blocks in a `BlockRangeToHash`: about 50 ms of work, which is how long a cancelled
 * range keeps being hashed.
 */
const UNIT_BLOCKS = 64
/**
 * The maximum numbers of block ranges and of blocks per worker message: enough to make the messaging overhead
 * small compared with the hashing.
 */
const MAX_BATCH_UNITS = 64
const MAX_BATCH_BLOCKS = UNIT_BLOCKS
/** How long hashing is throttled after the user's last search or streamed block, in ms. */
const THROTTLE_MS = 500
/**
 * The pause after each batch while throttled, as a multiple of the time the batch took. Hashing never stops
 * completely, because streaming a film takes hours.
 */
const PAUSE_FACTOR = 9
/**
 * While hashing is throttled, a hashing thread pauses only after a batch of at least this size, so that a
 * small file that was just saved becomes searchable immediately.
 */
const MIN_PAUSING_BYTES = 8 * BLOCK_BYTES
const SMALL_FILE_BYTES = 64 * 1_024
const STOPPING_ERROR = new Error('the node is stopping')

interface Task {
  unit: BlockRangeToHash
  gate: DiskGate | undefined
  /**
   * Whether the file has failed or is no longer wanted, so that its remaining block ranges need not be
   * hashed.
   */
  isCancelled(): boolean
  resolve(response: HashResponse): void
}

export interface HashPoolOptions {
  /** The maximum number of workers. */
  threads?: number
}

export class HashPool implements FileHasher {
  readonly #maxThreads: number
  readonly #threads: ReadThread[]
  readonly #waiting = new WeakMap<AbortSignal, Set<(reason: unknown) => void>>()
  #queue: Task[] = []
  #bytesHashed = 0
  readonly #stopping = new AbortController()
  #paused = false
  #throttledUntil = 0
  /** Threads that are paused by throttling. */
  readonly #throttled = new Set<ReadThread>()
  #usesSharedThread = false

  constructor(options: HashPoolOptions = {}) {
    this.#maxThreads = options.threads ?? availableParallelism()
    this.#threads = Array.from({ length: this.#maxThreads }, newReadThread)
  }

  /** Total bytes that this pool has read and hashed. */
  get bytesHashed(): number {
    return this.#bytesHashed
  }

  get isPaused(): boolean {
    return this.#paused
  }

  /** The number of running workers. */
  get threadCount(): number {
    return this.#threads.filter(({ isRunning }) => isRunning).length
  }

  hash(file: FileMetadata, options: HashOptions): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      options.signal.throwIfAborted()
      const waiting = this.#getAbortCallbacks(options.signal)
      const work = { dead: false }
      const fail = (reason: unknown): void => {
        work.dead = true
        waiting.delete(fail)
        reject(reason)
      }
      waiting.add(fail)
      this.#hashUnits(file, work, options).then(digests => {
        waiting.delete(fail)
        resolve(digests)
      }, fail)
    })
  }

  /** Pauses hashing. Block ranges that are being hashed still finish, which takes about 50 ms. */
  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
    this.#dispatch()
  }

  /**
   * Throttles hashing while the user waits for other work that needs the CPU or disk. Call it repeatedly
   * while that work lasts.
   */
  throttle(): void {
    this.#throttledUntil = performance.now() + THROTTLE_MS
  }

  /** Stops all workers. Queued and in-flight work fails. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    for (const task of this.#queue.splice(0)) task.resolve({ kind: 'failed', code: STOPPING_ERROR.message })
    await Promise.all(this.#threads.map(thread => thread.stop()))
  }

  /**
   * Returns the callbacks to notify when `signal` aborts. They share one listener, because adding a listener
   * for each file of a share would take quadratic time.
   */
  #getAbortCallbacks(signal: AbortSignal): Set<(reason: unknown) => void> {
    const known = this.#waiting.get(signal)
    if (known !== undefined) return known
    const waiting = new Set<(reason: unknown) => void>()
    this.#waiting.set(signal, waiting)
    signal.addEventListener('abort', () => {
      for (const abort of waiting) abort(signal.reason)
    })
    return waiting
  }

  async #hashUnits(
    file: FileMetadata,
    work: { dead: boolean },
    { onProgress, isWanted, likely }: HashOptions
  ): Promise<Uint8Array> {
    const blocks = blockCount(file.size)
    const digests = new Uint8Array(blocks * HASH_BYTES)
    const take = async (unit: BlockRangeToHash): Promise<void> => {
      const response = await this.#submit(unit, () => work.dead || isWanted?.() === false)
      if (response.kind !== 'hashed') {
        work.dead = true
        throw responseError(file, response)
      }
      digests.set(response.digests, unit.firstBlock * HASH_BYTES)
      const bytes = bytesOf(unit)
      this.#bytesHashed += bytes
      if (!work.dead) onProgress?.(bytes)
    }
    if (blocks > 2 && likely?.length === digests.length) {
      digests.set(likely)
      await Promise.all([0, blocks - 1].map(firstBlock => take({ file, firstBlock, blocks: 1 })))
      if (Buffer.compare(digests, likely) === 0) return digests
    }
    if (blocks <= UNIT_BLOCKS) {
      await take({ file, firstBlock: 0, blocks })
      return digests
    }
    // Submit only a few block ranges at a time, so that a small file that arrives later does not wait for all
    // of a large one.
    const units = unitsOf(file)
    const takeNext = async (): Promise<void> => {
      for (let unit = units.next(); !unit.done; unit = units.next()) await take(unit.value)
    }
    await Promise.all(Array.from({ length: 2 * this.#maxThreads }, takeNext))
    return digests
  }

  #submit(unit: BlockRangeToHash, isCancelled: () => boolean): Promise<HashResponse> {
    if (this.#stopping.signal.aborted)
      return Promise.resolve({ kind: 'failed', code: STOPPING_ERROR.message })
    return new Promise(resolve => {
      this.#queue.push({ unit, gate: diskGateOfRealPath(unit.file.absolute), isCancelled, resolve })
      // All block ranges submitted in this event-loop tick are dispatched together.
      if (this.#queue.length === 1) setImmediate(() => this.#dispatch())
      else if (this.#queue.length >= MAX_BATCH_UNITS * this.#maxThreads) this.#dispatch()
    })
  }

  #dispatch(): void {
    while (this.#queue.length > 0 && !this.#stopping.signal.aborted && !this.#paused) {
      // Small files all go to the shared read thread, because even one thread hashes them faster than a scan
      // finds them.
      const thread = this.#queue.every(isSmall) ? sharedReadThread : this.#idleThread()
      if (thread == null || (thread === sharedReadThread && this.#usesSharedThread)) return
      const batch = this.#takeBatch()
      if (batch.length === 0) return
      void this.#hashBatch(thread, batch)
    }
  }

  async #hashBatch(thread: ReadThread, batch: readonly Task[]): Promise<void> {
    const began = performance.now()
    const isShared = thread === sharedReadThread
    if (isShared) this.#usesSharedThread = true
    const responses = await thread
      .request({ call: 'hash', items: batch.map(({ unit }) => unit) }, [], batch[0]?.gate)
      .then(({ results }) => results)
      .catch((error: Error) => batch.map((): HashResponse => ({ kind: 'failed', code: error.message })))
    if (isShared) this.#usesSharedThread = false
    // Replace the thread, because it is stuck on a disk that is not responding.
    if (!isShared && thread.pendingCount > 0) {
      this.#threads[this.#threads.indexOf(thread)] = newReadThread()
      await thread.stop()
    }
    for (const [i, task] of batch.entries()) task.resolve(responses[i] as HashResponse)
    const bytes = batch.reduce((sum, { unit }) => sum + bytesOf(unit), 0)
    if (bytes >= MIN_PAUSING_BYTES)
      await this.#throttleThread(thread, PAUSE_FACTOR * (performance.now() - began))
    this.#dispatch()
  }

  /** Keeps a thread idle while hashing is throttled, for at most `ms`. */
  async #throttleThread(thread: ReadThread, ms: number): Promise<void> {
    const end = performance.now() + ms
    const leftMs = (): number => Math.min(end, this.#throttledUntil) - performance.now()
    const { signal } = this.#stopping
    this.#throttled.add(thread)
    for (let left = leftMs(); left > 0 && !signal.aborted; left = leftMs())
      await sleep(systemClock, left, { signal }).catch(() => undefined)
    this.#throttled.delete(thread)
  }

  /** Returns an idle thread, preferring one whose worker is already running. */
  #idleThread(): ReadThread | undefined {
    const idle = this.#threads.filter(thread => thread.pendingCount === 0 && !this.#throttled.has(thread))
    return idle.find(({ isRunning }) => isRunning) ?? idle[0]
  }

  /**
   * Takes the next block ranges of one disk from the queue, few enough to leave work for the other workers.
   */
  #takeBatch(): Task[] {
    const fairShare = Math.max(1, Math.ceil(this.#queue.length / this.#maxThreads))
    const batch: Task[] = []
    let blocks = 0
    let taken = 0
    for (const task of this.#queue) {
      const full = batch.length >= Math.min(fairShare, MAX_BATCH_UNITS)
      if (full || (batch.length > 0 && blocks + task.unit.blocks > MAX_BATCH_BLOCKS)) break
      if (batch.length > 0 && task.gate !== batch[0]?.gate) break
      taken++
      // A cancelled task is not hashed, but its promise must still settle.
      if (task.isCancelled()) task.resolve({ kind: 'failed', code: 'cancelled' })
      else blocks += batch.push(task) && task.unit.blocks
    }
    this.#queue = this.#queue.slice(taken)
    return batch
  }
}

function isSmall({ unit, gate }: Task): boolean {
  return gate === undefined && unit.file.size < SMALL_FILE_BYTES
}

function* unitsOf(file: FileMetadata): Generator<BlockRangeToHash> {
  const blocks = blockCount(file.size)
  for (let firstBlock = 0; firstBlock < blocks; firstBlock += UNIT_BLOCKS) {
    yield { file, firstBlock, blocks: Math.min(UNIT_BLOCKS, blocks - firstBlock) }
  }
}

function bytesOf({ file, firstBlock, blocks }: BlockRangeToHash): number {
  return Math.min(blocks * BLOCK_BYTES, file.size - firstBlock * BLOCK_BYTES)
}

function responseError(file: FileMetadata, response: Exclude<HashResponse, { kind: 'hashed' }>): Error {
  if (response.kind !== 'failed') return new ContentError({ code: response.kind, name: file.absolute })
  const cause = Object.assign(new Error(response.code), { code: response.code })
  return new NodeError(
    { code: 'disk', message: `cannot read ${file.absolute}: ${describeDiskError(cause)}` },
    { cause }
  )
}
