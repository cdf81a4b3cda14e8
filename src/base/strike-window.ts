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

  /**
   * Adds the cost of a peer's useless message. Returns true, and resets the total, if this time window's
   * total exceeds `maxCost`.
   */
  record(cost: number, now: number): boolean {
    // Also starts a new time window if the clock was set back, because the current window would otherwise
    // last too long.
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
