/**
 * Measures the recent transfer rate: an exponential moving average that is bias-corrected, so it is accurate
 * from the first second.
 */

/** The time constant of the average: a byte's weight decays to 1/e after this time, in ms. */
const TIME_CONSTANT_MS = 2_000

export class RateMeter {
  #sum = 0
  /**
   * The total weight of the time observed so far. Grows from 0 to 1, and keeps early estimates from being too
   * low.
   */
  #weight = 0
  #at: number

  constructor(now: number) {
    this.#at = now
  }

  /**
   * Excludes the time up to `now` from the average: with no requests outstanding, idle time says nothing
   * about the rate.
   */
  skipIdleTime(now: number): void {
    this.#at = Math.max(this.#at, now)
  }

  add(bytes: number, now: number): void {
    this.#decay(now)
    this.#sum += bytes
  }

  /** Returns the rate in bytes/s, or 0 if there is not enough data yet. */
  rate(now: number): number {
    this.#decay(now)
    if (this.#weight < 0.005) return 0
    return ((this.#sum / TIME_CONSTANT_MS) * 1000) / this.#weight
  }

  #decay(now: number): void {
    const elapsed = Math.max(0, now - this.#at)
    if (elapsed === 0) return
    this.#at = now
    const decayFactor = Math.exp(-elapsed / TIME_CONSTANT_MS)
    this.#sum *= decayFactor
    this.#weight = this.#weight * decayFactor + (1 - decayFactor)
  }
}
