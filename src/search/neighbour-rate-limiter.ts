/**
 * Rate limits for the queries received from and sent to one neighbour. A query costs 1 + its budget.
 */
import { StrikeWindow } from '../base/strike-window.ts'
import { type BucketRate, TokenBucket } from '../base/token-bucket.ts'
import {
  FORWARD_TOKEN_FRACTION,
  OWN_QUERY_RESERVE,
  SENDER_RATE_FRACTION,
  STRIKE_RATE_MULTIPLIER,
  STRIKE_WINDOW_MS
} from './constants.ts'

/** The rate limits of one link, as the engine uses them. */
export type LinkRateLimiter = Pick<
  NeighbourRateLimiter,
  'receive' | 'receiveUnsolicited' | 'refundReceived' | 'availableSendTokens' | 'spend' | 'refundSent'
>

/** A rate limiter that allows every message. */
export const UNLIMITED_RATE_LIMITER: LinkRateLimiter = {
  receive: () => 'carry',
  receiveUnsolicited: () => false,
  refundReceived: () => undefined,
  availableSendTokens: () => Number.MAX_SAFE_INTEGER,
  spend: () => undefined,
  refundSent: () => undefined
}

export class NeighbourRateLimiter {
  readonly #rate: BucketRate
  readonly #received: TokenBucket
  readonly #sent: TokenBucket
  readonly #window: StrikeWindow

  constructor(rate: BucketRate, now: number) {
    this.#rate = rate
    this.#received = new TokenBucket(rate, now)
    const { perSecond, burst } = rate
    this.#sent = new TokenBucket(
      { perSecond: perSecond * SENDER_RATE_FRACTION, burst: burst * SENDER_RATE_FRACTION },
      now
    )
    this.#window = strikeWindow(perSecond, now)
  }

  /**
   * Charges a received query. Returns whether to process it, drop it, or give the sender a strike for far
   * exceeding the rate.
   */
  receive(cost: number, now: number): 'carry' | 'drop' | 'strike' {
    if (this.#window.record(cost, now)) return 'strike'
    return this.#received.take(cost, now) ? 'carry' : 'drop'
  }

  /**
   * Charges an unsolicited message; `cost` is its number of hits, or 1. Returns true if the total warrants a
   * strike.
   */
  receiveUnsolicited(cost: number, now: number): boolean {
    return this.#window.record(cost, now)
  }

  /**
   * Refunds the budget that a received query did not use. The sender learns the amount from this node's
   * report.
   */
  refundReceived(cost: number, now: number): void {
    this.#received.refund(cost, now)
    this.#window.refund(cost)
  }

  /**
   * Returns the maximum cost of a query sent now, or 0 if none can be sent. Forwarded queries leave a reserve
   * for this node's own.
   */
  availableSendTokens(own: boolean, now: number): number {
    const reserve = own ? 0 : OWN_QUERY_RESERVE * SENDER_RATE_FRACTION * this.#rate.burst
    const available = this.#sent.available(now) - reserve
    return available < 1 ? 0 : Math.max(1, Math.floor(available * FORWARD_TOKEN_FRACTION))
  }

  spend(cost: number, now: number): void {
    this.#sent.take(cost, now)
  }

  refundSent(cost: number, now: number): void {
    this.#sent.refund(cost, now)
  }
}

/**
 * Creates the counter that gives a peer a strike if it exceeds STRIKE_RATE_MULTIPLIER times its allowed rate,
 * `perSecond`.
 */
export function strikeWindow(perSecond: number, now: number): StrikeWindow {
  return new StrikeWindow(
    (STRIKE_RATE_MULTIPLIER * perSecond * STRIKE_WINDOW_MS) / 1_000,
    STRIKE_WINDOW_MS,
    now
  )
}
