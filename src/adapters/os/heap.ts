/**
 * On a machine with plenty of memory, V8 lets garbage grow to several times the live heap before it collects.
 */
import { setFlagsFromString } from 'node:v8'

let limit = Infinity

/**
 * Limits the growth between two collections. This affects the whole process, so the library does it only for a very large share,
 * and never overrides the host's own flag.
 */
export function limitHeapGrowth(percent = 30): void {
  if (percent >= limit || process.execArgv.some(flag => /^--heap.growing.percent/.test(flag))) return
  limit = percent
  setFlagsFromString(`--heap-growing-percent=${percent}`)
}
