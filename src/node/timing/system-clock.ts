/**
 * The system clock. Services never import it; they receive a `Clock` instead.
 */
import type { Clock, PartialClock, TimerOptions, Timers } from '../../base/ports.ts'

/**
 * The smallest amount by which a supplied clock must advance faster than real time to count as a jump, in ms.
 * Smaller amounts are rounding errors.
 */
const MIN_JUMP_MS = 20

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

/**
 * Fills in a partial clock. A clock without timers gets the system timers, and its `now` also serves as
 * `steadyNow`.
 */
export function completeClock(given: PartialClock): Clock {
  const { timers } = given
  const now = (): number => given.now()
  if (timers === undefined) return { now, steadyNow: now, timers: systemTimers }
  return { now, steadyNow: () => Math.floor(performance.timeOrigin + timers.uptime()), timers }
}

/**
 * Returns the clock for a node. A supplied clock sets the date and can speed up time, but only an `exclusive`
 * one can stop time.
 */
export function nodeClock(given: PartialClock | undefined): Clock {
  if (given === undefined) return systemClock
  if (given.exclusive === true) return completeClock(given)
  const { timers } = given
  const now = (): number => given.now()
  const uptime = realTimeWithJumps(timers === undefined ? now : () => timers.uptime())
  return completeClock({ now, timers: { ...(timers ? withFallback(timers) : systemTimers), uptime } })
}

/** Returns a function that reports the real uptime plus every amount by which `supplied` has jumped ahead. */
function realTimeWithJumps(supplied: () => number): () => number {
  let lowestLead = supplied() - performance.now()
  let jumpedMs = 0
  return () => {
    const real = performance.now()
    const lead = supplied() - real
    const gainMs = lead - lowestLead
    if (gainMs >= MIN_JUMP_MS) jumpedMs += gainMs
    if (gainMs >= MIN_JUMP_MS || gainMs < 0) lowestLead = lead
    return real + jumpedMs
  }
}

/** Runs each task on `timers`, falling back to the system timers if `timers` is late. */
function withFallback(timers: Timers): Omit<Timers, 'uptime'> {
  return {
    after(ms: number, task: () => void, options?: TimerOptions): () => void {
      const both = new DisposableStack()
      const fire = (): void => {
        if (both.disposed) return
        both.dispose()
        task()
      }
      both.defer(systemTimers.after(ms, fire, options))
      const cancel = timers.after(ms, fire, options)
      if (!both.disposed) both.defer(cancel)
      return () => both.dispose()
    },
    every(ms: number, task: () => void, options?: TimerOptions): () => void {
      let hasFired = false
      const onSupplied = (): void => {
        hasFired = true
        task()
      }
      const onReal = (): void => {
        if (!hasFired) task()
        hasFired = false
      }
      const both = new DisposableStack()
      both.defer(timers.every(ms, onSupplied, options))
      both.defer(systemTimers.every(ms, onReal, options))
      return () => both.dispose()
    }
  }
}
