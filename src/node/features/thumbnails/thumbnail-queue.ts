/**
 * Runs thumbnail work one step at a time, round-robin across requesters, and limits it to a fraction of one
 * core.
 */
import { abortable } from '../../../base/abort.ts'
import type { Clock } from '../../../base/ports.ts'
import { TokenBucket } from '../../../base/token-bucket.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { sleep } from '../../timing/timers.ts'

/**
 * The token bucket for time spent making thumbnails, in ms. The burst covers two screens of photos; burst and
 * rate together allow less than 30 s in any minute.
 */
const WORK_RATE = { perSecond: 250, burst: 12_000 }
const STEP_TIMEOUT_MS = 10_000

type Step = () => Promise<void>

export class ThumbnailQueue {
  readonly #clock: Clock
  readonly #stopped: AbortSignal
  readonly #budget: TokenBucket
  /** The pending steps of each requester, in round-robin order. */
  readonly #queues = new Map<string, Set<Step>>()
  #isRunning = false

  constructor(clock: Clock, stopped: AbortSignal) {
    this.#clock = clock
    this.#stopped = stopped
    this.#budget = new TokenBucket(WORK_RATE, clock.steadyNow())
  }

  /**
   * Queues `work` as one step. A step that has started continues when `signal` aborts, so that its result can
   * be cached.
   */
  async run<T>(requester: string, work: (limit: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const step = async (): Promise<void> => {
      using limit = timeLimit(this.#clock, STEP_TIMEOUT_MS, this.#stopped)
      await abortable(work(limit.signal), limit.signal).then(resolve, reject)
    }
    const queue = this.#queues.get(requester) ?? new Set()
    this.#queues.set(requester, queue.add(step))
    void this.#runAll()
    try {
      return await abortable(promise, AbortSignal.any([signal, this.#stopped]))
    } finally {
      queue.delete(step)
    }
  }

  async #runAll(): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    const clock = this.#clock
    // A requester's queue stays in `#queues` while its task runs. It is then moved to the end, so this loop
    // visits it again.
    for (const [requester, queue] of this.#queues) {
      const waitMs = this.#budget.waitMs(0, clock.steadyNow())
      if (waitMs > 0) await Promise.allSettled([sleep(clock, waitMs, { signal: this.#stopped })])
      if (this.#stopped.aborted) return
      const [step] = queue
      if (step !== undefined) {
        const startedAt = clock.steadyNow()
        queue.delete(step)
        await step()
        this.#budget.charge(clock.steadyNow() - startedAt, clock.steadyNow())
      }
      this.#queues.delete(requester)
      if (queue.size > 0) this.#queues.set(requester, queue)
    }
    this.#isRunning = false
  }
}
