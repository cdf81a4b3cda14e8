import type { Clock } from '../../base/ports.ts'

export interface TimeLimit extends Disposable {
  readonly signal: AbortSignal
}

/**
 * Creates a signal that aborts when one of `signals` does, or after `ms`. Dispose of the result when the work
 * has ended.
 */
export function timeLimit(clock: Clock, ms: number, ...signals: AbortSignal[]): TimeLimit {
  const limit = new AbortController()
  const onTimeout = (): void => limit.abort(new DOMException(`timed out after ${ms} ms`, 'TimeoutError'))
  const cancelTimer = clock.timers.after(ms, onTimeout)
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
