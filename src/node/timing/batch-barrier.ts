/**
 * Blocks callers briefly, then releases them as one batch.
 */
import type { Clock } from '../../base/ports.ts'
import { KEEP_ALIVE } from './timers.ts'

export interface BatchBarrierLimits {
  size: number
  /** The maximum time from the first `join` to the release of the batch. */
  waitMs: number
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

  join(expectsMore: boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    if (this.#waiting.push(resolve) >= this.#limits.size || !expectsMore) this.release()
    else this.#cancelTimer ??= this.#clock.timers.after(this.#limits.waitMs, () => this.release(), KEEP_ALIVE)
    return promise
  }

  release(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
}
