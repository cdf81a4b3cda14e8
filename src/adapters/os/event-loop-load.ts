/**
 * Whether this process gets less CPU time than it needs. Time in which it waits for a core counts as busy.
 */
import { performance } from 'node:perf_hooks'

const BUSY_UTILIZATION = 0.9
/** Shortest period that is measured, ms. */
const PERIOD_MS = 500

/** @returns a function that tells whether the event loop was saturated since it was last measured */
export function watchLoad(): () => boolean {
  let since = performance.eventLoopUtilization()
  let isBusy = false
  return () => {
    const { idle, active, utilization } = performance.eventLoopUtilization(since)
    if (idle + active >= PERIOD_MS) {
      since = performance.eventLoopUtilization()
      isBusy = utilization >= BUSY_UTILIZATION
    }
    return isBusy
  }
}
