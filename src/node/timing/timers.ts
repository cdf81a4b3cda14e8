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
