/**
 * Limits the pending calls to one network disk, and fails them when it stops responding.
 *
 * A file system call cannot be cancelled, and keeps its thread until the disk answers. Its caller is released with an error, and
 * further calls fail at once until all abandoned ones have ended, so that a retry never overlaps them.
 */
import { statfs } from 'node:fs/promises'

const REASON = 'disk-not-responding'
/** Of libuv's pool, which the whole process shares. */
const THREADS = Number(process.env.UV_THREADPOOL_SIZE) || 4
const MAX_CALLS = 4
/** Silence is counted in ticks, so that a suspended or busy process does not blame the disk. */
const TICK_MS = 500
const PROBE_AFTER_MS = 1_000
const PATIENCE_MS = { usual: 8_000, stopping: 2_000, max: 128_000 }
/** A disk that keeps falling silent this soon after it has answered is slow, and gets more time. */
const RELAPSE_MS = 5_000

/** Those with a call that waits or runs. */
const busy = new Set<DiskGate>()
const listeners = new Set<(mount: string) => void>()
let usedThreads = 0
let stoppingNodes = 0

export class DiskGate {
  readonly mount: string
  /** Rejects each caller that has no answer yet. */
  readonly #callers = new Set<(error: Error) => void>()
  /** Calls that wait for a thread, oldest first. */
  readonly #waiting = new Set<() => void>()
  /** Calls that have started, and those of them in libuv's pool. */
  #running = 0
  #threads = 0
  #isProbing = false
  #timer: NodeJS.Timeout | undefined
  #silentMs = 0
  #relapses = { count: 0, until: 0 }
  #outage: PromiseWithResolvers<void> | undefined

  constructor(mount: string) {
    this.mount = mount
  }

  get isHung(): boolean {
    return this.#outage !== undefined
  }

  get error(): Error {
    const message = `the disk at ${this.mount} is not responding`
    return Object.assign(new Error(message), { code: 'ETIMEDOUT', reason: REASON })
  }

  /** Resolves when the disk takes calls. */
  async responding(): Promise<void> {
    await this.#outage?.promise
  }

  /** @param call - uses one thread of libuv's pool, and does not pass a gate itself */
  run<T>(call: () => Promise<T>): Promise<T> {
    return this.#unlessHung(
      () =>
        new Promise<T>(resolve => {
          this.#waiting.add(() => resolve(this.#start(call, 1)))
          this.#startWaiting()
        })
    )
  }

  /** For a request to a worker, which needs no thread of the pool. */
  supervise<T>(request: () => Promise<T>): Promise<T> {
    return this.#unlessHung(() => this.#start(request, 0))
  }

  #unlessHung<T>(work: () => Promise<T>): Promise<T> {
    if (this.isHung) return Promise.reject(this.error)
    busy.add(this)
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS).unref()
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    this.#callers.add(reject)
    work().then(resolve, reject)
    return promise.finally(() => this.#callers.delete(reject))
  }

  /** A disk gets more than one thread only while most are free, and never the last one. */
  #startWaiting(): void {
    for (const start of this.#waiting) {
      const limit = this.#threads === 0 ? Math.max(1, THREADS - 1) : THREADS / 4
      if (this.#threads >= MAX_CALLS || usedThreads >= limit) return
      this.#waiting.delete(start)
      start()
    }
  }

  async #start<T>(call: () => Promise<T>, threads: 0 | 1): Promise<T> {
    this.#running++
    this.#threads += threads
    usedThreads += threads
    try {
      return await call()
    } finally {
      this.#running--
      this.#threads -= threads
      usedThreads -= threads
      this.#onAnswer()
    }
  }

  #onAnswer(): void {
    if (this.#silentMs >= PATIENCE_MS.usual)
      this.#relapses = { count: this.#relapses.count + 1, until: performance.now() + RELAPSE_MS }
    this.#silentMs = 0
    for (const gate of busy) gate.#startWaiting()
    if (this.#running > 0 || this.#waiting.size > 0) return
    busy.delete(this)
    if (this.#outage === undefined) return
    this.#outage.resolve()
    this.#outage = undefined
    for (const listener of listeners) listener(this.mount)
  }

  #tick(): void {
    if (this.#running === 0 && this.#waiting.size === 0) {
      busy.delete(this)
      clearInterval(this.#timer)
      this.#timer = undefined
      return
    }
    if (this.#silentMs === 0 && performance.now() > this.#relapses.until) this.#relapses.count = 0
    this.#silentMs += TICK_MS
    if (this.isHung) return
    if (this.#silentMs >= this.#patienceMs()) this.#giveUp()
    else if (this.#silentMs >= PROBE_AFTER_MS) void this.#probe()
  }

  #patienceMs(): number {
    if (stoppingNodes > 0) return PATIENCE_MS.stopping
    return Math.min(PATIENCE_MS.usual * 2 ** Math.max(0, this.#relapses.count - 1), PATIENCE_MS.max)
  }

  /** A long call on a disk that answers others is merely slow. No cache answers `statfs`, and an error is an answer too. */
  async #probe(): Promise<void> {
    if (this.#isProbing || usedThreads >= THREADS / 2) return
    this.#isProbing = true
    await Promise.allSettled([this.#start(() => statfs(this.mount), 1)])
    this.#isProbing = false
  }

  #giveUp(): void {
    // Otherwise other disks have taken all threads, and no answer would end the outage.
    if (this.#running > 0) this.#outage = Promise.withResolvers()
    this.#waiting.clear()
    for (const reject of this.#callers) reject(this.error)
  }
}

export function isHungDisk(error: unknown): boolean {
  return error instanceof Error && 'reason' in error && error.reason === REASON
}

/** A `catch` handler where a failure means that there is no such file. A hung disk must not be taken for that. */
export function rethrowIfHung(error: unknown): undefined {
  if (isHungDisk(error)) throw error
}

export function onDiskReturned(listener: (mount: string) => void, signal: AbortSignal): void {
  listeners.add(listener)
  signal.addEventListener('abort', () => listeners.delete(listener))
}

/** Gives up on silent disks sooner, until the result is disposed: a stopping node has only seconds to save its state. */
export function shortenDiskTimeouts(): Disposable {
  stoppingNodes++
  return { [Symbol.dispose]: () => void stoppingNodes-- }
}

export function hasPendingCalls(): boolean {
  return busy.size > 0
}
