/**
 * Estimates this machine's clock skew from the timestamps of received catalog heads. Each neighbour gets one
 * vote, regardless of whose heads it sends, because providers can be faked.
 *
 * If the clock is more than 10 minutes off, this node rejects every new head, or all peers reject this node's
 * heads. Files are then not found, with no other sign of the cause.
 */
import type { PeerKey } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import { MAX_CLOCK_AHEAD_MS } from '../wire/limits.ts'

/**
 * The number of neighbours whose clocks must be sampled to estimate clock skew. A node with fewer neighbours
 * needs all of them.
 */
const MIN_SAMPLES = 3
/**
 * Maximum peers whose latest sample is retained: twice the number of neighbours, because other peers send
 * catalog heads too.
 */
const MAX_SAMPLES = 64

export class ClockSkewEstimate {
  /** How far each peer's clock is ahead of ours, in ms, least recently updated first. */
  readonly #ahead = new Map<PeerKey, number>()

  /**
   * Records the timestamp of a catalog head that a peer sent, whether or not the head is accepted.
   *
   * @param isPeerClock - the peer has just created the head itself. Any other head may simply be old, so it
   *   is not evidence that a clock is behind
   */
  onHead(from: PeerKey, seq: number, now: number, isPeerClock: boolean): void {
    const aheadMs = seq - now
    if (isPeerClock || aheadMs >= -MAX_CLOCK_AHEAD_MS) setMostRecent(this.#ahead, from, aheadMs, MAX_SAMPLES)
  }

  /** Discards all samples. Called when the local clock has been changed. */
  reset(): void {
    this.#ahead.clear()
  }

  /**
   * Returns how far the clocks of a majority of `neighbours` are ahead of ours, in ms; negative if they are
   * behind. Returns 0 if the skew is harmless, or if there are too few samples.
   */
  differenceMs(neighbours: readonly PeerKey[]): number {
    const all = neighbours.flatMap(peer => this.#ahead.get(peer) ?? []).sort((a, b) => a - b)
    if (all.length < Math.min(MIN_SAMPLES, neighbours.length)) return 0
    const ahead = all.filter(ms => ms > MAX_CLOCK_AHEAD_MS)
    const behind = all.filter(ms => ms < -MAX_CLOCK_AHEAD_MS)
    const majority = [ahead, behind].find(({ length }) => 2 * length > all.length) ?? []
    return majority[majority.length >> 1] ?? 0
  }
}
