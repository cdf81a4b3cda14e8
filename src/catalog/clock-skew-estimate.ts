/**
 * What the heads that neighbours tell say about the clock of this machine. Each neighbour has one voice, whosever heads it tells:
 * providers can be invented.
 *
 * When it is more than 10 minutes wrong, this node refuses every new head, or everybody refuses those of this node: then files are
 * not found, and nothing else tells why.
 */
import type { PeerKey } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import { MAX_CLOCK_AHEAD_MS } from '../wire/limits.ts'

/** Neighbours whose word is enough, however many more there are. */
const SEVERAL = 3
/** Peers whose last word is kept: twice as many as there are neighbours, since others tell heads, too. */
const MAX_WITNESSES = 64

export class ClockSkewEstimate {
  /** How far the clock of a peer is ahead of ours, ms, in order of last news. */
  readonly #ahead = new Map<PeerKey, number>()

  /**
   * A peer told a head, right or wrong.
   *
   * @param isItsClock - it made the head itself just now. Any other one may be old, or from a clock that is behind: then it says nothing
   */
  onHead(from: PeerKey, seq: number, now: number, isItsClock: boolean): void {
    const aheadMs = seq - now
    if (isItsClock || aheadMs >= -MAX_CLOCK_AHEAD_MS) setMostRecent(this.#ahead, from, aheadMs, MAX_WITNESSES)
  }

  /** Our clock was set. */
  forget(): void {
    this.#ahead.clear()
  }

  /**
   * How far the clocks of most `neighbours` are ahead of ours, ms, below 0 when they are behind. 0 when that does no harm, or when too
   * few have said anything.
   */
  differenceMs(neighbours: readonly PeerKey[]): number {
    const all = neighbours.flatMap(peer => this.#ahead.get(peer) ?? []).sort((a, b) => a - b)
    if (all.length < Math.min(SEVERAL, neighbours.length)) return 0
    const ahead = all.filter(ms => ms > MAX_CLOCK_AHEAD_MS)
    const behind = all.filter(ms => ms < -MAX_CLOCK_AHEAD_MS)
    const most = [ahead, behind].find(({ length }) => 2 * length > all.length) ?? []
    return most[most.length >> 1] ?? 0
  }
}
