/**
 * Limits the total download rate by limiting how much all downloads together may request.
 */
import type { Clock } from '../../../../base/ports.ts'
import { TokenBucket } from '../../../../base/token-bucket.ts'
import { BLOCK_BYTES } from '../../../../wire/limits.ts'

/** The burst size after an idle period, in seconds at the configured rate. */
const BURST_S = 0.5

export type RequestBudget = Pick<DownloadRateLimiter, 'allowedBlocks' | 'onRequested'>

export class DownloadRateLimiter {
  readonly #clock: Clock
  #bucket: TokenBucket | undefined
  #burst = 0

  constructor(bytesPerSecond: number | null, clock: Clock) {
    this.#clock = clock
    this.setRate(bytesPerSecond)
  }

  /** @param perSecond - the rate in bytes/s; null for no limit */
  setRate(perSecond: number | null): void {
    const burst = Math.max(BLOCK_BYTES, (perSecond ?? 0) * BURST_S)
    this.#burst = burst
    this.#bucket = perSecond === null ? undefined : new TokenBucket({ perSecond, burst }, this.#clock.now())
  }

  /**
   * Returns the number of blocks that may be requested now. Rounds up, or a low rate limit might never allow
   * a block.
   */
  allowedBlocks(reservedBytes = 0): number {
    if (this.#bucket === undefined) return Number.POSITIVE_INFINITY
    return Math.max(0, Math.ceil((this.#bucket.available(this.#clock.now()) - reservedBytes) / BLOCK_BYTES))
  }

  /**
   * Returns a budget for background work, which gets only the bandwidth that other downloads leave unused.
   */
  backgroundBudget(): RequestBudget {
    return {
      allowedBlocks: () => this.allowedBlocks(this.#burst / 2),
      onRequested: bytes => this.onRequested(bytes)
    }
  }

  /** Charges requested bytes to the budget. @param bytes - negative to correct an estimate */
  onRequested(bytes: number): void {
    if (bytes < 0) this.#bucket?.refund(-bytes, this.#clock.now())
    else this.#bucket?.charge(bytes, this.#clock.now())
  }
}
