/** Real time in ms, only for measuring how long work holds the CPU. Everything else asks the `Clock`. */
export function workTime(): number {
  return performance.now()
}
