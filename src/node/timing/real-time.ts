/**
 * Returns real time in ms, only for measuring how long work holds the CPU. All other code uses the `Clock`.
 */
export function realTimeMs(): number {
  return performance.now()
}
