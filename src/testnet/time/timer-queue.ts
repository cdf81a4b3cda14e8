/**
 * Pending timers, ordered by due time and then by insertion. Pure.
 */
import { binarySearchFirst } from '../../base/binary-search-first.ts'

export class TimerQueue<Timer> {
  readonly #dueTimes = new Map<Timer, number>()
  readonly #byTime = new Map<number, Set<Timer>>()
  /** The keys of `#byTime`, latest first. */
  readonly #times: number[] = []

  get size(): number {
    return this.#dueTimes.size
  }

  /** Adds a timer, or moves it to another time. */
  set(timer: Timer, dueAt: number): void {
    this.delete(timer)
    this.#dueTimes.set(timer, dueAt)

    if (!this.#byTime.has(dueAt)) {
      this.#byTime.set(dueAt, new Set())
      this.#times.splice(this.#positionOf(dueAt), 0, dueAt)
    }
    this.#byTime.get(dueAt)?.add(timer)
  }

  delete(timer: Timer): void {
    const dueAt = this.#dueTimes.get(timer)
    if (dueAt === undefined) return

    const timers = this.#byTime.get(dueAt)
    this.#dueTimes.delete(timer)
    timers?.delete(timer)
    if (timers?.size !== 0) return

    this.#byTime.delete(dueAt)
    this.#times.splice(this.#positionOf(dueAt), 1)
  }

  dueTimeOf(timer: Timer): number | undefined {
    return this.#dueTimes.get(timer)
  }

  /** Returns the timers that are due first, without removing them. */
  earliest(): { dueAt: number; timers: Timer[] } | undefined {
    const dueAt = this.#times.at(-1)
    return dueAt === undefined ? undefined : { dueAt, timers: [...(this.#byTime.get(dueAt) ?? [])] }
  }

  entries(): Array<[timer: Timer, dueAt: number]> {
    return [...this.#dueTimes]
  }

  #positionOf(dueAt: number): number {
    return binarySearchFirst(this.#times.length, i => (this.#times[i] as number) <= dueAt)
  }
}
