/**
 * The system's time. Services never import it: they are given a `Clock`.
 */
import type { Clock, PartialClock, TimerOptions, Timers } from '../../base/ports.ts'

const systemTimers: Timers = {
  uptime: () => performance.now(),
  after(ms: number, task: () => void, options?: TimerOptions): () => void {
    const timer = setTimeout(task, ms)
    if (options?.keepAlive !== true) timer.unref()
    return () => clearTimeout(timer)
  },
  every(ms: number, task: () => void, options?: TimerOptions): () => void {
    const timer = setInterval(task, ms)
    if (options?.keepAlive !== true) timer.unref()
    return () => clearInterval(timer)
  }
}

export const systemClock: Clock = completeClock({ now: () => Date.now(), timers: systemTimers })

/** A clock without timers gets the system's, and its date also serves as its steady time. */
export function completeClock(given: PartialClock): Clock {
  const { timers } = given
  const now = (): number => given.now()
  if (timers === undefined) return { now, steadyNow: now, timers: systemTimers }
  return { now, steadyNow: () => Math.floor(performance.timeOrigin + timers.uptime()), timers }
}
