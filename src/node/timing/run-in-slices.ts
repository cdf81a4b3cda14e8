/**
 * Runs long computations in time slices, yielding to the event loop between them.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { realTimeMs } from './real-time.ts'

/** How long work may run before it yields to the event loop, in ms. */
const SLICE_MS = 8

/** Runs `steps` to completion and resolves with its return value. */
export async function runInSlices<T>(steps: Iterator<void, T>): Promise<T> {
  for (let slice = realTimeMs(); ;) {
    const { done, value } = steps.next()
    if (done === true) return value
    if (realTimeMs() - slice < SLICE_MS) continue
    await yieldToOthers()
    slice = realTimeMs()
  }
}

const BATCH_ITEMS = 256

/** Processes a list in batches across time slices. The first batch runs synchronously. */
export function inBatches<Item>(items: readonly Item[], work: (batch: Item[]) => void): Promise<void> {
  function* batches(): Generator<void, void> {
    for (let at = 0; at < items.length; at += BATCH_ITEMS) {
      if (at > 0) yield
      work(items.slice(at, at + BATCH_ITEMS))
    }
  }
  return runInSlices(batches())
}
