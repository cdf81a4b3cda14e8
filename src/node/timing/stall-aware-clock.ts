/**
 * A clock for peer timeouts that excludes the time during which this process was stalled. Otherwise a long GC
 * pause or a busy machine would make every queried peer appear unresponsive.
 */
import type { Clock } from '../../base/ports.ts'

/** Timer lateness up to this value is normal and does not count as a stall, in ms. */
const USUAL_LATENESS_MS = 100

export class StallAwareClock {
  readonly #clock: Pick<Clock, 'now'>
  #stalledMs = 0
  #dueAt = Number.POSITIVE_INFINITY

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  now(): number {
    return this.#clock.now() - this.#stalledMs
  }

  /** Expects the next timer tick in `ms`. Call it when the timer starts and each time it fires. */
  expectTick(ms: number): void {
    const now = this.#clock.now()
    const lateMs = now - this.#dueAt
    if (lateMs > USUAL_LATENESS_MS) this.#stalledMs += lateMs
    this.#dueAt = now + ms
  }

  /** Stops expecting a timer tick. */
  stopExpectingTick(): void {
    this.#dueAt = Number.POSITIVE_INFINITY
  }
}
