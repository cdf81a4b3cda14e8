/**
 * Hashing on all cores, off the main thread.
 *
 * A large file is cut into ranges, which several workers hash at once; small files travel many in one message. Workers
 * are started when there is work and end when there was none for a while.
 */

import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { blockCount, ContentError } from '../../../content/index.ts'
import { NodeError } from '../../../node/api/errors.ts'
import type { FileHasher, FileMetadata, HashOptions } from '../../../node/share/share-ports.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { gateOfReal } from '../../os/disks.ts'
import { describeDiskError } from '../common/disk-error.ts'
import { newReadThread, type ReadThread, sharedReadThread } from './read-thread.ts'

/** Blocks of one unit: some 50 ms of work, which is how long a cancelled one goes on. */
const UNIT_BLOCKS = 64
/** Units and blocks of one message: enough to make its cost small beside the work. */
const MAX_BATCH_UNITS = 64
const MAX_BATCH_BLOCKS = UNIT_BLOCKS
/** Hashing gives way for this time after the user's last search or streamed block, ms. */
const GIVE_WAY_MS = 500
/** The pause after each batch, as a multiple of the time the batch took. Hashing never stops: a film lasts for hours. */
const PAUSE_FACTOR = 9
/** Smaller batches cause no pause, so that a file that was just saved is found at once. */
const MIN_PAUSING_BYTES = 8 * BLOCK_BYTES
const SMALL_FILE_BYTES = 64 * 1_024
const STOPS = new Error('the node is stopping')

/** A range of blocks of a file in one state. */
export interface HashUnit {
  file: FileMetadata
  firstBlock: number
  blocks: number
}

export type HashResponse =
  | { kind: 'hashed'; digests: Uint8Array }
  | { kind: 'changed' | 'vanished' }
  | { kind: 'failed'; code: string }

interface Task {
  unit: HashUnit
  gate: DiskGate | undefined
  /** A file that failed, or is not wanted any more: the rest of its units need not be hashed. */
  isDead(): boolean
  resolve(answer: HashResponse): void
}

export interface HashPoolOptions {
  /** At most so many workers. */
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
  #givesWayUntil = 0
  /** Threads that pause for the user. */
  readonly #resting = new Set<ReadThread>()
  #usesSharedThread = false

  constructor(options: HashPoolOptions = {}) {
    this.#maxThreads = options.threads ?? availableParallelism()
    this.#threads = Array.from({ length: this.#maxThreads }, newReadThread)
  }

  /** Bytes read and hashed since the start. */
  get bytesHashed(): number {
    return this.#bytesHashed
  }

  get isPaused(): boolean {
    return this.#paused
  }

  /** Workers that are running. */
  get threads(): number {
    return this.#threads.filter(({ isRunning }) => isRunning).length
  }

  hash(file: FileMetadata, options: HashOptions): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      options.signal.throwIfAborted()
      const waiting = this.#waitingFor(options.signal)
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

  /** Units that are being hashed are finished: some 50 ms. */
  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
    this.#dispatch()
  }

  /** The user waits for something else that needs processor or disk. Call it again while that lasts. */
  giveWay(): void {
    this.#givesWayUntil = performance.now() + GIVE_WAY_MS
  }

  /** Ends all workers. What is in flight fails. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    for (const task of this.#queue.splice(0)) task.resolve({ kind: 'failed', code: STOPS.message })
    await Promise.all(this.#threads.map(thread => thread.stop()))
  }

  /** Those to tell of an abort. A listener for each of the files of a share would make every one as dear as all before it. */
  #waitingFor(signal: AbortSignal): Set<(reason: unknown) => void> {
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
    const take = async (unit: HashUnit): Promise<void> => {
      const answer = await this.#submit(unit, () => work.dead || isWanted?.() === false)
      if (answer.kind !== 'hashed') {
        work.dead = true
        throw answerError(file, answer)
      }
      digests.set(answer.digests, unit.firstBlock * HASH_BYTES)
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
    // Few at a time, so that a small file that comes later does not wait for all of a large one.
    const units = unitsOf(file)
    const takeNext = async (): Promise<void> => {
      for (let unit = units.next(); !unit.done; unit = units.next()) await take(unit.value)
    }
    await Promise.all(Array.from({ length: 2 * this.#maxThreads }, takeNext))
    return digests
  }

  #submit(unit: HashUnit, isDead: () => boolean): Promise<HashResponse> {
    if (this.#stopping.signal.aborted) return Promise.resolve({ kind: 'failed', code: STOPS.message })
    return new Promise(resolve => {
      this.#queue.push({ unit, gate: gateOfReal(unit.file.absolute), isDead, resolve })
      // All that is submitted in this turn of the event loop goes out together.
      if (this.#queue.length === 1) setImmediate(() => this.#dispatch())
      else if (this.#queue.length >= MAX_BATCH_UNITS * this.#maxThreads) this.#dispatch()
    })
  }

  #dispatch(): void {
    while (this.#queue.length > 0 && !this.#stopping.signal.aborted && !this.#paused) {
      // One thread hashes small files faster than a scan finds them.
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
    const answers = await thread
      .ask({ call: 'hash', items: batch.map(({ unit }) => unit) }, [], batch[0]?.gate)
      .then(({ results }) => results)
      .catch((error: Error) => batch.map((): HashResponse => ({ kind: 'failed', code: error.message })))
    if (isShared) this.#usesSharedThread = false
    // It is stuck on a disk that does not respond.
    if (!isShared && thread.open > 0) {
      this.#threads[this.#threads.indexOf(thread)] = newReadThread()
      await thread.stop()
    }
    for (const [i, task] of batch.entries()) task.resolve(answers[i] as HashResponse)
    const bytes = batch.reduce((sum, { unit }) => sum + bytesOf(unit), 0)
    if (bytes >= MIN_PAUSING_BYTES) await this.#rest(thread, PAUSE_FACTOR * (performance.now() - began))
    this.#dispatch()
  }

  /** Keeps a thread from work while hashing gives way, at most for `ms`. */
  async #rest(thread: ReadThread, ms: number): Promise<void> {
    const end = performance.now() + ms
    const leftMs = (): number => Math.min(end, this.#givesWayUntil) - performance.now()
    const { signal } = this.#stopping
    this.#resting.add(thread)
    for (let left = leftMs(); left > 0 && !signal.aborted; left = leftMs())
      await sleep(left, undefined, { signal }).catch(() => undefined)
    this.#resting.delete(thread)
  }

  /** One that runs, if there is one. */
  #idleThread(): ReadThread | undefined {
    const idle = this.#threads.filter(thread => thread.open === 0 && !this.#resting.has(thread))
    return idle.find(({ isRunning }) => isRunning) ?? idle[0]
  }

  /** The next units of one disk, few enough that the other workers get some, too. */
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
      // Nobody waits for the answer; it only has to end.
      if (task.isDead()) task.resolve({ kind: 'failed', code: 'cancelled' })
      else blocks += batch.push(task) && task.unit.blocks
    }
    this.#queue = this.#queue.slice(taken)
    return batch
  }
}

function isSmall({ unit, gate }: Task): boolean {
  return gate === undefined && unit.file.size < SMALL_FILE_BYTES
}

function* unitsOf(file: FileMetadata): Generator<HashUnit> {
  const blocks = blockCount(file.size)
  for (let firstBlock = 0; firstBlock < blocks; firstBlock += UNIT_BLOCKS) {
    yield { file, firstBlock, blocks: Math.min(UNIT_BLOCKS, blocks - firstBlock) }
  }
}

function bytesOf({ file, firstBlock, blocks }: HashUnit): number {
  return Math.min(blocks * BLOCK_BYTES, file.size - firstBlock * BLOCK_BYTES)
}

function answerError(file: FileMetadata, answer: Exclude<HashResponse, { kind: 'hashed' }>): Error {
  if (answer.kind !== 'failed') return new ContentError({ code: answer.kind, name: file.absolute })
  const cause = Object.assign(new Error(answer.code), { code: answer.code })
  return new NodeError(
    { code: 'disk', message: `cannot read ${file.absolute}: ${describeDiskError(cause)}` },
    { cause }
  )
}
