/**
 * Limits the pending calls to one network disk, and fails them when it stops responding.
 *
 * A file system call cannot be cancelled, and occupies its thread until the disk responds. Its caller is
 * released with an error, and further calls fail immediately until all abandoned ones have ended, so that a
 * retry never overlaps them.
 */
import { statfs } from 'node:fs/promises'

const REASON = 'disk-not-responding'
/** The size of libuv's thread pool, which the whole process shares. */
const THREADS = Number(process.env.UV_THREADPOOL_SIZE) || 4
const MAX_CALLS = 4
/**
 * The time without a response is counted in timer ticks of this length, so that a suspended or busy process
 * does not time out the disk.
 */
const TICK_MS = 500
const PROBE_AFTER_MS = 1_000
const TIMEOUT_MS = { usual: 8_000, stopping: 2_000, max: 128_000 }
/**
 * A disk that repeatedly stalls again within this time after recovering is considered slow, and gets a longer
 * timeout.
 */
const RELAPSE_MS = 5_000

/** The `DiskGate`s with a waiting or running call. */
const busy = new Set<DiskGate>()
const listeners = new Set<(mount: string) => void>()
let usedThreads = 0
let stoppingNodes = 0

export class DiskGate {
  readonly mount: string
  /** The reject functions of the callers that are still waiting for a result. */
  readonly #callers = new Set<(error: Error) => void>()
  /** Calls that wait for a thread, oldest first. */
  readonly #waiting = new Set<() => void>()
  /** The number of running calls, and how many of them occupy a thread of libuv's pool. */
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

  get hungDiskError(): Error {
    const message = `the disk at ${this.mount} is not responding`
    return Object.assign(new Error(message), { code: 'ETIMEDOUT', reason: REASON })
  }

  /** Resolves when the disk accepts calls. */
  async untilResponding(): Promise<void> {
    await this.#outage?.promise
  }

  /**
   * Runs a file system call once a thread is available, and rejects if the disk stops responding.
   *
   * @param call - uses one thread of libuv's pool, and does not itself go through a gate
   */
  run<T>(call: () => Promise<T>): Promise<T> {
    return this.#unlessHung(
      () =>
        new Promise<T>(resolve => {
          this.#waiting.add(() => resolve(this.#start(call, 1)))
          this.#startWaiting()
        })
    )
  }

  /** Like `run`, but for a request to a worker, which needs no thread of libuv's pool. */
  runWithHangTimeout<T>(request: () => Promise<T>): Promise<T> {
    return this.#unlessHung(() => this.#start(request, 0))
  }

  #unlessHung<T>(work: () => Promise<T>): Promise<T> {
    if (this.isHung) return Promise.reject(this.hungDiskError)
    busy.add(this)
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS).unref()
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    this.#callers.add(reject)
    work().then(resolve, reject)
    return promise.finally(() => this.#callers.delete(reject))
  }

  /**
   * Starts waiting calls. A disk gets a second thread only while most of libuv's thread pool is free, and
   * never the pool's last thread, unless the pool has only one.
   */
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
      this.#onResponse()
    }
  }

  #onResponse(): void {
    if (this.#silentMs >= TIMEOUT_MS.usual)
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
    if (this.#silentMs >= this.#timeoutMs()) this.#giveUp()
    else if (this.#silentMs >= PROBE_AFTER_MS) void this.#probe()
  }

  #timeoutMs(): number {
    if (stoppingNodes > 0) return TIMEOUT_MS.stopping
    return Math.min(TIMEOUT_MS.usual * 2 ** Math.max(0, this.#relapses.count - 1), TIMEOUT_MS.max)
  }

  /**
   * Checks whether the disk still responds, in which case a long call is merely slow. `statfs` is never
   * served from a cache, and an error also counts as a response.
   */
  async #probe(): Promise<void> {
    if (this.#isProbing || usedThreads >= THREADS / 2) return
    this.#isProbing = true
    await Promise.allSettled([this.#start(() => statfs(this.mount), 1)])
    this.#isProbing = false
  }

  #giveUp(): void {
    // Records an outage only if a call to this disk is running. Otherwise other disks have taken all threads,
    // and no response would ever end the outage.
    if (this.#running > 0) this.#outage = Promise.withResolvers()
    this.#waiting.clear()
    for (const reject of this.#callers) reject(this.hungDiskError)
  }
}

export function isHungDiskError(error: unknown): boolean {
  return Error.isError(error) && 'reason' in error && error.reason === REASON
}

export function onDiskRecovered(listener: (mount: string) => void, signal: AbortSignal): void {
  listeners.add(listener)
  signal.addEventListener('abort', () => listeners.delete(listener))
}

/**
 * Shortens the timeout of unresponsive disks until the result is disposed, because a stopping node has only
 * seconds to save its state.
 */
export function shortenDiskTimeouts(): Disposable {
  stoppingNodes++
  return { [Symbol.dispose]: () => void stoppingNodes-- }
}

export function hasPendingDiskCalls(): boolean {
  return busy.size > 0
}
