/**
 * A task that runs once for many reasons to run it: the first reason starts the clock, the others join in.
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

  /** Runs the task within `delayMs`, sooner if that was planned already. A run that has begun does not count. */
  within(delayMs: number): void {
    const dueAt = this.#timers.uptime() + delayMs
    if (dueAt >= this.#dueAt) return
    this.#cancelTimer?.()
    this.#dueAt = dueAt
    this.#cancelTimer = this.#timers.after(delayMs, () => this.#run())
  }

  /** Forgets what was planned, and waits for a run that has begun. */
  async cancel(): Promise<void> {
    this.#cancelTimer?.()
    this.#dueAt = Infinity
    await this.#running
  }

  #run(): void {
    this.#dueAt = Infinity
    // Runs follow one another, so that the task need not be ready to meet itself.
    this.#running = (this.#running ?? Promise.resolve()).then(this.#task).catch(this.#onError)
  }
}
