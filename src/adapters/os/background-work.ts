/**
 * Counts the requests that threads and child processes are working on. A test network's virtual time stands still while there are
 * any, because they would otherwise appear to take hours.
 */

/** Node's own `setTimeout`, even in virtual time. Threads end after a real idle period, because restarting them costs real time. */
export const setRealTimeout: typeof setTimeout = setTimeout

let pendingCount = 0

/** @param work - must finish without a timer of this thread */
export async function trackBackgroundWork<T>(work: Promise<T>): Promise<T> {
  pendingCount++
  try {
    return await work
  } finally {
    pendingCount--
  }
}

export function hasBackgroundWork(): boolean {
  return pendingCount > 0
}
