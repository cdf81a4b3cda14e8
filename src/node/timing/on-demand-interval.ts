/**
 * An interval that runs only while its service has work, so that an idle service sets no timer.
 */
import type { Clock } from '../../base/ports.ts'

export interface OnDemandIntervalOptions {
  intervalMs: number
  task(): void
  /** Checked after each run of `task`. Every event that can make it true must call `wake`. */
  hasWork(): boolean
}

export class OnDemandInterval {
  readonly #clock: Clock
  readonly #options: OnDemandIntervalOptions
  #isStarted = false
  #cancelTimer: (() => void) | undefined

  constructor(clock: Clock, options: OnDemandIntervalOptions) {
    this.#clock = clock
    this.#options = options
  }

  /** Starts awake, because work may already exist. */
  start(): void {
    this.#isStarted = true
    this.wake()
  }

  stop(): void {
    this.#isStarted = false
    this.#suspend()
  }

  /**
   * Runs the task within one interval, and then until no work is left. Does nothing before `start` or after
   * `stop`.
   */
  wake(): void {
    if (!this.#isStarted) return

    this.#cancelTimer ??= this.#clock.timers.every(this.#options.intervalMs, () => {
      this.#options.task()
      if (!this.#options.hasWork()) this.#suspend()
    })
  }

  #suspend(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }
}
