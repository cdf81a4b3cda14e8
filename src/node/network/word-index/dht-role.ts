/**
 * Decides whether this node is a DHT server, which stores records for other peers.
 *
 * A server must be reachable by the peers that query it: either it has a confirmed public address, or no
 * known peer has one, as on a LAN. Pure.
 */
export type DhtRole = 'client' | 'server'

/** The interval between decisions on whether this node is a DHT client or server, in ms. */
export const ROLE_CHECK_INTERVAL_MS = 60_000
/**
 * How long this node must qualify for the other DHT role before it switches, in ms, because each switch moves
 * DHT records.
 */
const HYSTERESIS_MS = 10 * 60_000

export class DhtRoleRule {
  #role: DhtRole | undefined
  #wanted: DhtRole | undefined
  #wantedSince = 0
  #startedAt: number | undefined

  /**
   * Returns whether this node should now be a DHT client or server. The first call decides without waiting
   * for HYSTERESIS_MS.
   */
  decide(conditions: { hasPublicAddress: boolean; knowsPublicPeer: boolean }, now: number): DhtRole {
    const wanted = conditions.hasPublicAddress || !conditions.knowsPublicPeer ? 'server' : 'client'
    if (wanted !== this.#wanted) {
      this.#wanted = wanted
      this.#wantedSince = now
    }
    this.#startedAt ??= now
    // A node that has just started knows no peers yet and may discover that it is behind NAT, so it becomes a
    // client without delay.
    const waitMs = wanted === 'client' && now - this.#startedAt < HYSTERESIS_MS ? 0 : HYSTERESIS_MS
    if (this.#role === undefined || now - this.#wantedSince >= waitMs) this.#role = wanted
    return this.#role
  }
}
