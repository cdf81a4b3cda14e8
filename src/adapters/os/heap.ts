/**
 * On a machine with plenty of memory, V8 lets garbage grow to several times the live heap before it collects.
 */
import { setFlagsFromString } from 'node:v8'

/** The lowest applies. */
const limits: number[] = []

/**
 * Limits the growth between two collections, until the result is disposed. This affects the whole process, so the library does it only for a very large share,
 * and never overrides the host's own flag.
 */
export function limitHeapGrowth(percent = 30): Disposable {
  limits.push(percent)
  apply()
  return {
    [Symbol.dispose]() {
      limits.splice(limits.indexOf(percent), 1)
      apply()
    }
  }
}

function apply(): void {
  if (process.execArgv.some(flag => /^--heap.growing.percent/.test(flag))) return
  setFlagsFromString(`--heap-growing-percent=${limits.length > 0 ? Math.min(...limits) : 0}`)
}
