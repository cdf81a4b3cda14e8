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

const BATCH_ITEMS = 256

/** Works through a list in slices. The first batch runs at once. */
export function inBatches<Item>(items: readonly Item[], work: (batch: Item[]) => void): Promise<void> {
  function* batches(): Generator<void, void> {
    for (let at = 0; at < items.length; at += BATCH_ITEMS) {
      if (at > 0) yield
      work(items.slice(at, at + BATCH_ITEMS))
    }
  }
  return runInSlices(batches())
}
