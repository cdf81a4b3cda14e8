/**
 * Timer helpers built on a `Clock`.
 */
import type { Clock, TimerOptions } from '../../base/ports.ts'

/** Options for an awaited timer, which must keep the process alive. */
export const KEEP_ALIVE: TimerOptions = { keepAlive: true }

/** Lets `using` cancel a timer. */
export function disposableTimer(cancel: () => void): Disposable {
  return { [Symbol.dispose]: cancel }
}

/**
 * Resolves after `ms`. Keeps the process alive by default.
 * @throws an `AbortError` caused by the reason of `signal`, as Node's timers do
 */
export async function sleep(
  clock: Clock,
  ms: number,
  { signal, keepAlive = true }: TimerOptions & { signal?: AbortSignal | undefined } = {}
): Promise<void> {
  if (signal?.aborted) throw abortError(signal.reason)
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const onAbort = (): void => reject(abortError(signal?.reason))
  const cancelTimer = clock.timers.after(ms, resolve, { keepAlive })
  signal?.addEventListener('abort', onAbort)
  try {
    await promise
  } finally {
    cancelTimer()
    signal?.removeEventListener('abort', onAbort)
  }
}

function abortError(cause: unknown): Error {
  return Object.assign(new Error('The operation was aborted', { cause }), {
    name: 'AbortError',
    code: 'ABORT_ERR'
  })
}
