/**
 * How much all downloads together may ask for: what is not asked for does not come.
 */
import type { Clock } from '../../../base/ports.ts'
import { TokenBucket } from '../../../base/token-bucket.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'

/** What may be asked for at once after a rest, in seconds of the rate. */
const BURST_S = 0.5

export type RequestBudget = Pick<DownloadLimit, 'mayAsk' | 'onAsked'>

export class DownloadLimit {
  readonly #clock: Clock
  #bucket: TokenBucket | undefined
  #burst = 0

  constructor(bytesPerSecond: number | null, clock: Clock) {
    this.#clock = clock
    this.setRate(bytesPerSecond)
  }

  /** @param perSecond - bytes; null for no limit */
  setRate(perSecond: number | null): void {
    const burst = Math.max(BLOCK_BYTES, (perSecond ?? 0) * BURST_S)
    this.#burst = burst
    this.#bucket = perSecond === null ? undefined : new TokenBucket({ perSecond, burst }, this.#clock.now())
  }

  /** Blocks that may be asked for now. The last one may be on credit, or a slow line would never get one. */
  mayAsk(reservedBytes = 0): number {
    if (this.#bucket === undefined) return Number.POSITIVE_INFINITY
    return Math.max(0, Math.ceil((this.#bucket.available(this.#clock.now()) - reservedBytes) / BLOCK_BYTES))
  }

  /** The same limit for background work, which gets only the bandwidth that other downloads leave unused. */
  background(): RequestBudget {
    return {
      mayAsk: () => this.mayAsk(this.#burst / 2),
      onAsked: bytes => this.onAsked(bytes)
    }
  }

  /** @param bytes - negative to correct an estimate */
  onAsked(bytes: number): void {
    if (bytes < 0) this.#bucket?.giveBack(-bytes, this.#clock.now())
    else this.#bucket?.charge(bytes, this.#clock.now())
  }
}
