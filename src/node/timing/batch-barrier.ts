/**
 * Blocks callers briefly, then releases them as one batch.
 */
import type { Clock } from '../../base/ports.ts'
import { KEEP_ALIVE } from './timers.ts'

export interface BatchBarrierLimits {
  size: number
  /** The maximum time from the first `join` to the release of the batch. */
  waitMs: number
  /** Replaces `waitMs` while enough callers are expected to fill a quarter of a batch. */
  longWaitMs: number
}

export class BatchBarrier {
  readonly #clock: Clock
  readonly #limits: BatchBarrierLimits
  readonly #waiting: Array<() => void> = []
  #cancelTimer: (() => void) | undefined

  constructor(clock: Clock, limits: BatchBarrierLimits) {
    this.#clock = clock
    this.#limits = limits
  }

  /** @param expected - the number of callers that will probably join soon */
  join(expected: number): Promise<void> {
    const { size, waitMs, longWaitMs } = this.#limits
    const { promise, resolve } = Promise.withResolvers<void>()
    if (this.#waiting.push(resolve) >= size || expected === 0) this.release()
    else {
      const delayMs = expected >= size / 4 ? longWaitMs : waitMs
      this.#cancelTimer ??= this.#clock.timers.after(delayMs, () => this.release(), KEEP_ALIVE)
    }
    return promise
  }

  release(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
}
