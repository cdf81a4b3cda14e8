/**
 * Sums the cost of one peer's useless messages per time window, and reports a strike when it exceeds a limit.
 */
export class StrikeWindow {
  readonly #maxCost: number
  readonly #windowMs: number
  #since: number
  #cost = 0

  /** @param maxCost - the highest cost within `windowMs` that does not cause a strike */
  constructor(maxCost: number, windowMs: number, now: number) {
    this.#maxCost = maxCost
    this.#windowMs = windowMs
    this.#since = now
  }

  /** Adds a cost. Returns true if that causes a strike, which resets the total. */
  record(cost: number, now: number): boolean {
    // A clock that was set back must not leave a window open for long.
    if (now - this.#since >= this.#windowMs || now < this.#since) {
      this.#since = now
      this.#cost = 0
    }
    this.#cost += cost
    if (this.#cost <= this.#maxCost) return false
    this.#cost = 0
    return true
  }

  /** Refunds part of a recorded cost. */
  refund(cost: number): void {
    this.#cost = Math.max(0, this.#cost - cost)
  }
}
