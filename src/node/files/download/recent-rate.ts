/**
 * The average rate over the last minute. Downloads alternate on a slow connection, so the instantaneous rate
 * gives no useful estimate. Pure.
 */

const WINDOW_MS = 60_000
const STEP_MS = 1_000
const MIN_SPAN_MS = 3_000

export class RecentRate {
  #samples: Array<{ at: number; bytes: number }> = []

  /** @param bytes - the bytes received so far; undefined while nothing is being received */
  sample(bytes: number | undefined, now: number): void {
    if (bytes === undefined) this.#samples = []
    // The wait for the first bytes, e.g. behind another download, says nothing about the rate.
    else if (this.#samples.length === 1 && this.#samples[0]?.bytes === bytes)
      this.#samples = [{ at: now, bytes }]
    else if (now - (this.#samples.at(-1)?.at ?? -Infinity) >= STEP_MS)
      this.#samples = [...this.#samples.filter(({ at }) => now - at <= WINDOW_MS), { at: now, bytes }]
  }

  /** The rate in bytes/s; undefined until the samples span enough time. */
  get value(): number | undefined {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)]
    if (first === undefined || last === undefined || last.at - first.at < MIN_SPAN_MS) return undefined
    return Math.max(0, (1_000 * (last.bytes - first.bytes)) / (last.at - first.at))
  }
}
