/**
 * A delayed task that coalesces triggers: the first trigger starts a timer, and later ones share the same
 * run.
 */
import type { Clock, Timers } from '../../base/ports.ts'

export class DelayedTask {
  readonly #task: () => Promise<void> | void
  readonly #onError: (error: unknown) => void
  readonly #timers: Timers
  #cancelTimer: (() => void) | undefined
  #dueAt = Infinity
  #running: Promise<void> | undefined

  constructor(clock: Clock, task: () => Promise<void> | void, onError: (error: unknown) => void) {
    this.#timers = clock.timers
    this.#task = task
    this.#onError = onError
  }

  /**
   * Schedules the task to run within `delayMs`, unless an earlier run is already scheduled. A run in progress
   * does not count.
   */
  scheduleWithin(delayMs: number): void {
    const dueAt = this.#timers.uptime() + delayMs
    if (dueAt >= this.#dueAt) return
    this.#cancelTimer?.()
    this.#dueAt = dueAt
    this.#cancelTimer = this.#timers.after(delayMs, () => this.#run())
  }

  /** Cancels the scheduled run, and waits for any run in progress. */
  async cancel(): Promise<void> {
    this.#cancelTimer?.()
    this.#dueAt = Infinity
    await this.#running
  }

  #run(): void {
    this.#dueAt = Infinity
    // Runs are serialised, so the task need not be re-entrant.
    this.#running = (this.#running ?? Promise.resolve()).then(this.#task).catch(this.#onError)
  }
}
