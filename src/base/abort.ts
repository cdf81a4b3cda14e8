/**
 * Helpers for awaiting an AbortSignal, alone or in a race with a promise.
 */

/** Resolves when `signal` aborts. */
export async function untilAborted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await new Promise(resolve => signal.addEventListener('abort', resolve, { once: true }))
  return undefined
}

/** Settles like `promise`, or rejects with the reason of `signal` if that aborts first. */
export async function abortable<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>()
  const onAbort = (): void => reject(signal?.reason)
  signal?.addEventListener('abort', onAbort)
  if (signal?.aborted) onAbort()
  try {
    // `aborted` is listed first, so that an already aborted signal wins.
    return await Promise.race([aborted, promise])
  } finally {
    signal?.removeEventListener('abort', onAbort)
  }
}
