/**
 * Waits for a condition in a network of real nodes.
 */

import { inspect } from 'node:util'
import { abortable } from '../base/abort.ts'
import { warnOfUnknownOptions } from '../daemon/core/unknown-options.ts'
import { systemClock } from '../node/timing/system-clock.ts'
import { sleep } from '../node/timing/timers.ts'
import { faultSuffix } from './open-networks.ts'
import { VirtualTime } from './time/virtual-time.ts'

export interface WaitOptions {
  /** Timeout, ms; 30,000 by default. */
  within?: number | undefined
  /** Ends the wait, which then rejects with the signal's reason. */
  signal?: AbortSignal | undefined
}

export interface EventuallyOptions extends WaitOptions {
  /**
   * A description of the expected condition, for the error message. Default: the source text of the check.
   */
  what?: string | undefined
}

const DEFAULT_WITHIN_MS = 30_000
/** The minimum timeout for one check, in ms. */
const MIN_CHECK_MS = 1_000
/** The polling interval grows with the time waited, since each check may be a request to a busy machine. */
const POLL_MS = { least: 20, most: 200, partOfWaited: 0.05 }

/**
 * Calls `check` until it neither throws nor returns false. A check that is running at the timeout may finish,
 * unless it takes longer than `within` itself.
 *
 * @returns the result of `check`
 * @throws Error that states what was expected and what the last check saw; `cause` is the error of that check
 */
export async function eventually<T>(
  check: () => T | Promise<T>,
  options: EventuallyOptions = {}
): Promise<T> {
  warnOfUnknownOptions('eventually()', options, ['within', 'signal', 'what'])
  const { within = DEFAULT_WITHIN_MS, signal } = options
  if (Number.isNaN(Number(within)))
    throw new RangeError(`the option "within" must be a number of milliseconds; got ${inspect(within)}`)

  const virtualTime = VirtualTime.current
  const start = performance.now()
  for (let isFirst = true; ; isFirst = false) {
    signal?.throwIfAborted()
    virtualTime?.ended.throwIfAborted()
    let failure: unknown
    try {
      const result = await runWithTimeout(check, Math.max(within, MIN_CHECK_MS), signal)
      if (result !== false) return result
      failure = new Error('the check returned false')
    } catch (err) {
      signal?.throwIfAborted()
      failure = err
    }
    const waited = performance.now() - start
    if (waited >= within) {
      const what = options.what ?? String(check).replace(/\s+/g, ' ')
      const seen = Error.isError(failure) ? failure.message : inspect(failure)
      throw new Error(`expected ${what} within ${within} ms; last result: ${seen}${faultSuffix()}`, {
        cause: failure
      })
    }
    if (isFirst) virtualTime?.awaitFileEvents()
    const intervalMs = Math.min(Math.max(POLL_MS.least, waited * POLL_MS.partOfWaited), POLL_MS.most)
    await abortable(sleep(systemClock, intervalMs), signal)
  }
}

/**
 * Runs one check with a timeout. The timer keeps the process alive, so that a check that never settles is
 * reported.
 */
async function runWithTimeout<T>(check: () => T | Promise<T>, ms: number, signal?: AbortSignal): Promise<T> {
  const timeout = Promise.withResolvers<never>()
  using _timer = setTimeout(() => timeout.reject(new Error(`the check did not finish in ${ms} ms`)), ms)
  return await abortable(Promise.race([check(), timeout.promise]), signal)
}
