/**
 * Runs the work for thumbnails one step at a time, for one requester after the other, within a share of one core.
 */
import { abortable } from '../../base/abort.ts'
import type { Clock } from '../../base/ports.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { sleep } from '../timing/timers.ts'

/** Milliseconds of work. The burst covers two screens of photos, and both add up to less than 30 s in any minute. */
const WORK_RATE = { perSecond: 250, burst: 12_000 }
const STEP_MS = 10_000

type Step = () => Promise<void>

export class ThumbnailQueue {
  readonly #clock: Clock
  readonly #stopped: AbortSignal
  readonly #budget: TokenBucket
  /** The requester whose turn is next comes first. */
  readonly #lines = new Map<string, Set<Step>>()
  #isRunning = false

  constructor(clock: Clock, stopped: AbortSignal) {
    this.#clock = clock
    this.#stopped = stopped
    this.#budget = new TokenBucket(WORK_RATE, clock.steadyNow())
  }

  /** A step that has begun continues when `signal` aborts, so that its result can be cached. */
  async run<T>(requester: string, work: (limit: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const step = async (): Promise<void> => {
      using limit = timeLimit(this.#clock, STEP_MS, this.#stopped)
      await abortable(work(limit.signal), limit.signal).then(resolve, reject)
    }
    const line = this.#lines.get(requester) ?? new Set()
    this.#lines.set(requester, line.add(step))
    void this.#runAll()
    try {
      return await abortable(promise, AbortSignal.any([signal, this.#stopped]))
    } finally {
      line.delete(step)
    }
  }

  async #runAll(): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    const clock = this.#clock
    // A line stays in the map during its step, and the iterator visits it again once it is moved to the end.
    for (const [requester, line] of this.#lines) {
      const waitMs = this.#budget.waitMs(0, clock.steadyNow())
      if (waitMs > 0) await Promise.allSettled([sleep(clock, waitMs, { signal: this.#stopped })])
      if (this.#stopped.aborted) return
      const [step] = line
      if (step !== undefined) {
        const startedAt = clock.steadyNow()
        line.delete(step)
        await step()
        this.#budget.charge(clock.steadyNow() - startedAt, clock.steadyNow())
      }
      this.#lines.delete(requester)
      if (line.size > 0) this.#lines.set(requester, line)
    }
    this.#isRunning = false
  }
}
