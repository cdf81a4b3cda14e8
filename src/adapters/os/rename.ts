/**
 * Renames files, retrying while another program has them open. Windows refuses to rename or replace an open
 * file, and virus scanners and indexers briefly open every new one.
 */
import { lstatSync, renameSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'

/** Delays between attempts; about five seconds in total. */
const RETRY_DELAYS_MS = [10, 20, 50, 100, 200, 400, 800, 1_000, 1_000, 1_500]
const IN_USE = new Set(['EPERM', 'EACCES', 'EBUSY'])

export function renameFile(from: string, to: string): Promise<void> {
  return retryWhileFileInUse(() => rename(from, to), to)
}

/** Like `renameFile`, but blocks the thread between attempts. */
export function renameFileSync(from: string, to: string): void {
  const delayAfter = retryDelays(to)
  for (;;) {
    try {
      renameSync(from, to)
      return
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayAfter(error))
    }
  }
}

/**
 * Repeats `attempt` while it fails because of an open file. The first attempt starts synchronously.
 *
 * @param replaced - a file that `attempt` replaces; it is kept if it changes during the wait
 */
export async function retryWhileFileInUse<T>(attempt: () => T | Promise<T>, replaced?: string): Promise<T> {
  const delayAfter = retryDelays(replaced)
  let before: string | undefined
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      const delayMs = delayAfter(error)
      before ??= stampOf(replaced)
      await wait(delayMs)
      if (stampOf(replaced) !== before) throw new Error('another program changed the file', { cause: error })
    }
  }
}

/**
 * Returns a function that gives the delay after a failure, or throws if no further attempt should be made.
 */
function retryDelays(replaced: string | undefined): (error: unknown) => number {
  let failures = 0
  return error => {
    if (process.platform !== 'win32' || !IN_USE.has((error as NodeJS.ErrnoException).code ?? '')) throw error
    if (replaced !== undefined && lstatSync(replaced, { throwIfNoEntry: false })?.isDirectory()) throw error
    const delayMs = RETRY_DELAYS_MS[failures++]
    if (delayMs !== undefined) return delayMs
    // Windows reports an open file and a write-protected file with the same code.
    const message = 'another program has the file open, or it is write-protected'
    throw Object.assign(new Error(message, { cause: error }), { reason: 'file-in-use' })
  }
}

function stampOf(path: string | undefined): string {
  const stats = path === undefined ? undefined : lstatSync(path, { bigint: true, throwIfNoEntry: false })
  return stats === undefined ? '' : `${stats.ino} ${stats.size} ${stats.mtimeNs}`
}
