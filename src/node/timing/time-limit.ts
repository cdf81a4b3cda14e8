/**
 * Work that has to end by itself after a while.
 *
 * Not AbortSignal.any over AbortSignal.timeout: where its result goes into another AbortSignal.any, Node 24 keeps it until the
 * process ends (`gcPersistentSignals` in its lib/internal/abort_controller.js), and the timer runs on after the work.
 */
import type { Timers } from '../../base/ports.ts'
import { systemTimers } from './timers.ts'

export interface TimeLimit extends Disposable {
  readonly signal: AbortSignal
}

/** A signal that aborts when one of `signals` does, or after `ms`. Dispose of it when the work has ended. */
export function timeLimit(ms: number, ...signals: AbortSignal[]): TimeLimit {
  return timeLimitOn(systemTimers, ms, ...signals)
}

/** As `timeLimit`, measured by `timers`. */
export function timeLimitOn(timers: Timers, ms: number, ...signals: AbortSignal[]): TimeLimit {
  const limit = new AbortController()
  const onTimeout = (): void => limit.abort(new DOMException(`timed out after ${ms} ms`, 'TimeoutError'))
  const cancelTimer = timers.after(ms, onTimeout)
  const onAbort = (): void => {
    limit.abort(signals.find(({ aborted }) => aborted)?.reason)
    end()
  }
  const end = (): void => {
    cancelTimer()
    for (const signal of signals) signal.removeEventListener('abort', onAbort)
  }
  for (const signal of signals) signal.addEventListener('abort', onAbort)
  if (signals.some(({ aborted }) => aborted)) onAbort()
  return { signal: limit.signal, [Symbol.dispose]: end }
}
