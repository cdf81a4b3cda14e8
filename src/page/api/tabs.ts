/**
 * Locks shared between the tabs of a browser. Web Locks need a secure context, which plain HTTP from another
 * machine is not.
 *
 * A tab broadcasts its claim, and any tab with an older claim objects. A crashed or hung tab cannot object,
 * so it never blocks other tabs.
 */

/** How often a waiting tab checks that the tab holding the lock still responds, in ms. */
const PROBE_MS = 2_000

/**
 * Claims a lock until `signal` aborts.
 *
 * @param waitMs - how long other tabs have to object
 * @returns a signal that aborts when the lock is released, or lost to a late objection; undefined if another
 * tab holds it
 */
export async function tryLock(
  name: string,
  waitMs: number,
  signal: AbortSignal
): Promise<AbortSignal | undefined> {
  signal.throwIfAborted()
  const channel = new BroadcastChannel(name)
  const claimedAt = Date.now() + Math.random()
  const lost = new AbortController()
  const held = AbortSignal.any([signal, lost.signal])
  channel.onmessage = ({ data }) => {
    if (data === 'released') return
    if (data < claimedAt) lost.abort()
    else channel.postMessage(claimedAt)
  }
  held.addEventListener('abort', () => {
    if (!lost.signal.aborted) channel.postMessage('released')
    channel.close()
  })
  channel.postMessage(claimedAt)
  await delay(waitMs, held)
  signal.throwIfAborted()
  return held.aborted ? undefined : held
}

/** Resolves when the lock may be free, or when `signal` aborts. */
export async function waitForLockRetry(name: string, signal: AbortSignal): Promise<void> {
  const channel = new BroadcastChannel(name)
  const released = new AbortController()
  channel.onmessage = ({ data }) => data === 'released' && released.abort()
  await delay(PROBE_MS, AbortSignal.any([signal, released.signal]))
  channel.close()
}

/** Waits for `ms`, or until `signal` aborts. */
function delay(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    const end = (): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, signal.aborted ? 0 : ms)
    signal.addEventListener('abort', end)
  })
}
