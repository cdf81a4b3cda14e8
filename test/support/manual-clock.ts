/**
 * A clock that moves only when a test says so.
 */
import { setImmediate as turn } from 'node:timers/promises'
import type { Clock, Timers } from '../../src/base/ports.ts'
import { systemTimers } from '../../src/node/timing/timers.ts'

interface Timer {
  dueAt: number
  task: () => void
  repeatMs: number | undefined
}

export class ManualClock implements Clock {
  /** In the order in which they were set. */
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

  /** Lets `ms` pass, and fires the timers that fall due, in order. Promises settle before and after each; I/O may not. */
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

  /** Moves only `now`, as when the time is set or the machine has slept. No timer notices. */
  jump(ms: number): void {
    this.#startedAt += ms
  }

  #set(timer: Timer): () => void {
    this.#pending.add(timer)
    return () => void this.#pending.delete(timer)
  }
}

/** For whole nodes: runs in real time, but `skip` jumps ahead, and only `skip` fires the clock's intervals. */
export class SkippingClock implements Clock {
  readonly #skipped = new ManualClock(0)
  readonly timers: Timers = { ...systemTimers, every: this.#skipped.timers.every }

  now(): number {
    return Date.now() + this.#skipped.now()
  }

  /** @param asleepMs - more time, which passes first and fires nothing */
  async skip(ms: number, asleepMs = 0): Promise<void> {
    this.#skipped.jump(asleepMs)
    await this.#skipped.advance(ms)
  }
}
