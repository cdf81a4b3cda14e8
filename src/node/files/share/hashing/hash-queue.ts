/**
 * The queue of files to hash. A recently written file waits until it stops changing, several files are hashed
 * concurrently, and a file that changes during hashing is queued again.
 */
import type { Clock } from '../../../../base/ports.ts'
import { isTransient } from '../../../../base/reasons.ts'
import { ContentError } from '../../../../content/index.ts'
import { KEEP_ALIVE } from '../../../timing/timers.ts'
import { isSameFileVersion } from '../share-files.ts'
import { type FileHasher, type FileMetadata, RECENT_WRITE_MS, type ShareScanner } from '../share-ports.ts'

/** A file counts as stable once its last write is this old, in ms, and a second check finds it unchanged. */
const STABLE_MS = 200
/**
 * The minimum interval between two checks of a file, in ms. It is needed because FAT stores file times in
 * steps of 2 s.
 */
const STABILITY_CHECK_MS = 50
const CONCURRENT_CHECKS = 32
/** The number of files that are submitted to the hasher concurrently, which is enough to fill its batches. */
const MAX_HASHING = 256

export type HashOutcome =
  | { kind: 'hashed'; file: FileMetadata; digests: Uint8Array }
  | { kind: 'vanished' }
  | { kind: 'failed'; error: unknown }

export interface HashJob {
  /** The file's metadata at the last check. */
  file: FileMetadata
  /** Once this signal aborts, `done` is not called. */
  signal: AbortSignal
  done(outcome: HashOutcome): void
  /** Called with the number of bytes hashed since the last call. */
  onProgress(bytes: number): void
  /** See `HashOptions`. Ignored once the file has changed. */
  likely?: Uint8Array | undefined
  /** Whether the caller still needs the result. */
  isWanted?: () => boolean
  /** Called after each check of a file that may still be being written, with whether it has changed again. */
  onStabilityChecked(isChanging: boolean): void
}

export interface HashQueuePorts {
  scanner: Pick<ShareScanner, 'metadata'>
  hasher: FileHasher
  clock: Clock
  /** Called with unexpected errors. The queue keeps running. */
  onError(error: unknown): void
}

export class HashQueue {
  readonly #ports: HashQueuePorts
  /** The jobs whose files may still be being written, each with the `uptime` of its next check. */
  readonly #unstable = new Map<HashJob, number>()
  /** Files that this node has finished writing. */
  readonly #complete = new Set<FileMetadata>()
  #ready: HashJob[] = []
  /** The index in `#ready` of the next job to start. */
  #nextIndex = 0
  #hashing = 0
  #cancelTimer: (() => void) | undefined
  #isChecking = false
  #paused = false

  constructor(ports: HashQueuePorts) {
    this.#ports = ports
  }

  add(job: HashJob): void {
    const isRecent = Math.abs(this.#ageMs(job)) < RECENT_WRITE_MS
    if (isRecent && !this.#isComplete(job)) this.#scheduleStabilityCheck(job)
    else this.#makeReady(job)
  }

  /** Lets this version of a file skip the stability checks, until the result is disposed. */
  markComplete(file: FileMetadata): Disposable {
    this.#complete.add(file)
    for (const job of this.#unstable.keys())
      if (isSameFileVersion(file, job.file) && this.#unstable.delete(job)) this.#makeReady(job)

    return { [Symbol.dispose]: () => void this.#complete.delete(file) }
  }

  #isComplete(job: HashJob): boolean {
    return this.#complete.size > 0 && this.#complete.values().some(file => isSameFileVersion(file, job.file))
  }

  get isPaused(): boolean {
    return this.#paused
  }

  /**
   * Pauses hashing. Running hashes stop within about 50 ms and keep their progress. Stability checks
   * continue.
   */
  pause(): void {
    this.#paused = true
    this.#ports.hasher.pause()
  }

  resume(): void {
    this.#paused = false
    this.#ports.hasher.resume()
    this.#startReadyJobs()
  }

  stop(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    this.#unstable.clear()
    this.#ready = []
    this.#nextIndex = 0
  }

  #scheduleStabilityCheck(job: HashJob): void {
    const waitMs = Math.min(STABLE_MS, Math.max(STABILITY_CHECK_MS, STABLE_MS - this.#ageMs(job)))
    this.#unstable.set(job, this.#ports.clock.timers.uptime() + waitMs)
    this.#cancelTimer ??= this.#ports.clock.timers.every(
      STABILITY_CHECK_MS,
      () => this.#inBackground(this.#runChecks()),
      KEEP_ALIVE
    )
  }

  /**
   * Returns the time since the file was last written. It can be negative if the clock was changed or the file
   * is on another machine.
   */
  #ageMs({ file }: HashJob): number {
    return this.#ports.clock.now() - Number(file.mtimeNs / 1_000_000n)
  }

  async #runChecks(): Promise<void> {
    if (this.#isChecking) return
    this.#isChecking = true
    try {
      await this.#checkDue()
    } finally {
      this.#isChecking = false
    }
    if (this.#unstable.size > 0) return
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  async #checkDue(): Promise<void> {
    const now = this.#ports.clock.timers.uptime()
    const due = [...this.#unstable].filter(([, dueAt]) => dueAt <= now).map(([job]) => job)
    for (let i = 0; i < due.length; i += CONCURRENT_CHECKS) {
      await Promise.all(due.slice(i, i + CONCURRENT_CHECKS).map(job => this.#checkStability(job)))
    }
  }

  async #checkStability(job: HashJob): Promise<void> {
    const current = await this.#metadataOf(job)
    if (!this.#unstable.delete(job) || job.signal.aborted) return
    if ('kind' in current) return job.done(current)
    const isStable = isSameFileVersion(current, job.file)
    job.file = current
    if (!isStable) job.likely = undefined
    job.onStabilityChecked(!isStable)
    if (isStable) this.#makeReady(job)
    else this.#scheduleStabilityCheck(job)
  }

  async #metadataOf({ file }: HashJob): Promise<FileMetadata | HashOutcome> {
    try {
      return (await this.#ports.scanner.metadata(file.absolute)) ?? { kind: 'vanished' }
    } catch (error) {
      if (!isTransient(error)) throw error
      return { kind: 'failed', error }
    }
  }

  #makeReady(job: HashJob): void {
    this.#ready.push(job)
    this.#startReadyJobs()
  }

  #startReadyJobs(): void {
    if (this.#paused) return
    while (this.#hashing < MAX_HASHING && this.#nextIndex < this.#ready.length) {
      const job = this.#ready[this.#nextIndex++] as HashJob
      if (job.signal.aborted) continue
      this.#hashing++
      this.#inBackground(this.#hash(job))
    }
    // Compacts the array only rarely, because copying it after every file would dominate the time for a large
    // share.
    if (this.#nextIndex < this.#ready.length / 2) return
    this.#ready = this.#ready.slice(this.#nextIndex)
    this.#nextIndex = 0
  }

  async #hash(job: HashJob): Promise<void> {
    const outcome = await this.#tryHash(job)
    this.#hashing--
    this.#startReadyJobs()
    if (job.signal.aborted) return
    if (outcome !== 'changed') return job.done(outcome)
    const current = await this.#metadataOf(job)
    if (job.signal.aborted) return
    if ('kind' in current) return job.done(current)
    job.file = current
    job.likely = undefined
    job.onStabilityChecked(true)
    this.#scheduleStabilityCheck(job)
  }

  #inBackground(work: Promise<void>): void {
    work.catch(error => this.#ports.onError(error))
  }

  async #tryHash(job: HashJob): Promise<HashOutcome | 'changed'> {
    const { file } = job
    try {
      return { kind: 'hashed', file, digests: await this.#ports.hasher.hash(file, job) }
    } catch (error) {
      const code = error instanceof ContentError ? error.fault.code : undefined
      if (code === 'changed') return 'changed'
      return code === 'vanished' ? { kind: 'vanished' } : { kind: 'failed', error }
    }
  }
}
