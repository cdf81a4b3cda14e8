/**
 * Long work that is made in steps: others get a turn now and then.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { workTime } from './work-time.ts'

/** Work without a turn for others, ms. */
const SLICE_MS = 8

/** What `steps` returns, once they are all taken. */
export async function runInSlices<T>(steps: Iterator<void, T>): Promise<T> {
  for (let slice = workTime(); ; ) {
    const { done, value } = steps.next()
    if (done === true) return value
    if (workTime() - slice < SLICE_MS) continue
    await yieldToOthers()
    slice = workTime()
  }
}
