/**
 * A rate limit that allows bursts. Tokens refill at `perSecond` up to `burst`, and each operation consumes
 * its cost.
 */
export interface BucketRate {
  perSecond: number
  burst: number
}

export class TokenBucket {
  readonly #rate: BucketRate
  #tokens: number
  #at: number

  /** Creates a full bucket. `now` is in ms on the caller's clock. */
  constructor(rate: BucketRate, now: number) {
    this.#rate = rate
    this.#tokens = rate.burst
    this.#at = now
  }

  /** Takes `cost` tokens if that many are available. Returns whether it did. */
  take(cost: number, now: number): boolean {
    this.#refill(now)
    if (cost > this.#tokens) return false
    this.#tokens -= cost
    return true
  }

  /**
   * Takes `cost` tokens, going into debt if necessary, and returns the ms until the debt is repaid. Callers
   * are thus served in order.
   */
  reserve(cost: number, now: number): number {
    this.charge(cost, now)
    return this.#tokens >= 0 ? 0 : Math.ceil((-this.#tokens / this.#rate.perSecond) * 1000)
  }

  /** Takes `cost` tokens, going into debt if necessary. No tokens are available until the debt is repaid. */
  charge(cost: number, now: number): void {
    this.#refill(now)
    this.#tokens -= cost
  }

  /** Returns the number of available tokens, which is negative while in debt. */
  available(now: number): number {
    this.#refill(now)
    return this.#tokens
  }

  /** Refunds tokens that were taken but not needed. */
  refund(tokens: number, now: number): void {
    this.#refill(now)
    this.#tokens = Math.min(this.#rate.burst, this.#tokens + tokens)
  }

  /** Returns the ms until `cost` tokens can be taken, or 0 if they are available now. */
  waitMs(cost: number, now: number): number {
    this.#refill(now)
    const missing = Math.min(cost, this.#rate.burst) - this.#tokens
    return missing <= 0 ? 0 : Math.ceil((missing / this.#rate.perSecond) * 1000)
  }

  #refill(now: number): void {
    // Setting the clock back must not freeze the bucket, so negative elapsed time counts as 0.
    const elapsedMs = Math.max(0, now - this.#at)
    this.#at = now
    this.#tokens = Math.min(this.#rate.burst, this.#tokens + (elapsedMs / 1000) * this.#rate.perSecond)
  }
}
