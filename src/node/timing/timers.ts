/**
 * The system's timers, which stand in wherever a clock brings none of its own.
 */
import type { Clock, Timers } from '../../base/ports.ts'

export const systemTimers: Timers = {
  uptime: () => performance.now(),
  after(ms: number, task: () => void): () => void {
    const timer = setTimeout(task, ms).unref()
    return () => clearTimeout(timer)
  },
  every(ms: number, task: () => void): () => void {
    const timer = setInterval(task, ms).unref()
    return () => clearInterval(timer)
  }
}

export function timersOf(clock: Clock): Timers {
  return clock.timers ?? systemTimers
}

/**
 * The time for timeouts, retries and rates, ms. Setting the system clock does not change it, so never store it or compare it with a
 * date. It is far above 0, which can therefore mean "never". A custom clock without timers is used as it is.
 */
export function steadyNow(clock: Clock): number {
  return clock.timers === undefined ? clock.now() : Math.floor(performance.timeOrigin + clock.timers.uptime())
}
