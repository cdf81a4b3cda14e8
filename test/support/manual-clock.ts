/**
 * Clocks that tests advance manually.
 */
import { setImmediate as turn } from 'node:timers/promises'
import type { Clock, PartialClock, Timers } from '../../src/base/ports.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'

interface Timer {
  dueAt: number
  task: () => void
  repeatMs: number | undefined
}

export class ManualClock implements Clock {
  readonly exclusive = true
  /** The pending timers, in creation order. */
  readonly #pending = new Set<Timer>()
  #startedAt: number
  #uptime = 0

  readonly timers: Timers = {
    uptime: () => this.#uptime,
    after: (ms, task) => this.#set({ dueAt: this.#uptime + ms, task, repeatMs: undefined }),
    every: (ms, task) => this.#set({ dueAt: this.#uptime + ms, task, repeatMs: ms })
  }

  constructor(now: number = Date.now()) {
    this.#startedAt = now
  }

  now(): number {
    return this.#startedAt + this.#uptime
  }

  steadyNow(): number {
    return Math.floor(performance.timeOrigin + this.#uptime)
  }

  /**
   * Advances time by `ms` and fires due timers in order. Promises settle before and after each timer, but I/O
   * may not complete.
   */
  async advance(ms: number): Promise<void> {
    const end = this.#uptime + ms
    for (;;) {
      await turn()
      const [timer] = [...this.#pending].sort((a, b) => a.dueAt - b.dueAt)
      if (timer === undefined || timer.dueAt > end) break
      this.#uptime = Math.max(this.#uptime, timer.dueAt)
      if (timer.repeatMs === undefined) this.#pending.delete(timer)
      else timer.dueAt += timer.repeatMs
      timer.task()
    }
    this.#uptime = Math.max(this.#uptime, end)
  }

  /** A quicker `advance` for long spans: timers fire late, at the end of the step in which they fall due. */
  async advanceInSteps(ms: number, stepMs: number): Promise<void> {
    for (let left = ms; left > 0; left -= stepMs) {
      this.#uptime += Math.min(left, stepMs)
      await this.advance(0)
    }
  }

  /** Changes only `now`, as when the system time is set or the machine has slept. Timers are unaffected. */
  jump(ms: number): void {
    this.#startedAt += ms
  }

  #set(timer: Timer): () => void {
    this.#pending.add(timer)
    return () => void this.#pending.delete(timer)
  }
}

/**
 * A clock for complete nodes. It runs in real time, but `skip` advances the date and fires, once, each
 * interval no longer than the skipped time. `skip` fires no timeouts.
 */
export class SkippingClock implements PartialClock {
  readonly exclusive = true
  readonly #intervals = new Set<{ ms: number; task: () => void }>()
  readonly #timeouts = new Set<{ ms: number; fire: () => void }>()
  #skippedMs = 0
  readonly timers: Timers = {
    ...systemClock.timers,
    after: (ms, task, options) => {
      const cancel = () => {
        cancelReal()
        this.#timeouts.delete(timeout)
      }
      const fire = () => {
        cancel()
        task()
      }
      const timeout = { ms, fire }
      const cancelReal = systemClock.timers.after(ms, fire, options)
      this.#timeouts.add(timeout)
      return cancel
    },
    every: (ms, task, options) => {
      const cancelReal = systemClock.timers.every(ms, task, options)
      const interval = { ms, task }
      this.#intervals.add(interval)
      return () => {
        cancelReal()
        this.#intervals.delete(interval)
      }
    }
  }

  now(): number {
    return Date.now() + this.#skippedMs
  }

  /**
   * Fires the pending timeouts whose duration is exactly `ms`. Other timeouts keep running, because they
   * guard real work.
   */
  async expire(ms: number): Promise<void> {
    await turn()
    for (const timeout of [...this.#timeouts])
      if (timeout.ms === ms && this.#timeouts.has(timeout)) timeout.fire()
    await turn()
  }

  /** @param asleepMs - additional time spent asleep, which advances the date but fires no intervals */
  async skip(ms: number, asleepMs = 0): Promise<void> {
    await turn()
    this.#skippedMs += asleepMs + ms
    for (const interval of [...this.#intervals])
      if (interval.ms <= ms && this.#intervals.has(interval)) interval.task()
    await turn()
  }
}

/**
 * Creates a clock for simulations that supply the time and drive the intervals. Timeouts run in real time.
 */
export function tickingClock(now: () => number, every: Timers['every']): Clock & PartialClock {
  return { exclusive: true, now, steadyNow: now, timers: { ...systemClock.timers, every } }
}
