/**
 * Tracks protocol violations by peers. Three strikes ban a peer temporarily.
 */

import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'

export const MAX_STRIKES = 3
export const BAN_MS = 10 * 60_000
/**
 * The maximum number of tracked peers; the one with the oldest strike is evicted first. An evicted peer gains
 * little, because a new identity is free.
 */
const MAX_PEERS = 1_024

export class StrikeList {
  readonly #strikes = new Map<PeerKey, { count: number; at: number }>()

  /**
   * Adds a strike. Returns true if it is the third, which bans the peer. Strikes expire after the same time
   * as a ban.
   */
  add(peer: PeerKey, now: number): boolean {
    const count = (this.#unexpiredStrikes(peer, now)?.count ?? 0) + 1
    setMostRecent(this.#strikes, peer, { count, at: now }, MAX_PEERS)
    return count === MAX_STRIKES
  }

  isBanned(peer: PeerKey, now: number): boolean {
    return (this.#unexpiredStrikes(peer, now)?.count ?? 0) >= MAX_STRIKES
  }

  #unexpiredStrikes(peer: PeerKey, now: number): { count: number } | undefined {
    const strikes = this.#strikes.get(peer)
    return strikes !== undefined && now - strikes.at < BAN_MS ? strikes : undefined
  }
}
