/**
 * Limits the addresses that this node dials at a peer's request. Pure.
 *
 * Without these limits, untrusted peers could make this node dial any machine, or make many nodes flood one
 * target.
 */

/** The maximum number of dials per minute on behalf of other peers. */
const MAX_DIALS = 6
const DIAL_WINDOW_MS = 60_000
/** The minimum interval between two dials to the same IP address, in ms. */
export const SAME_IP_DIAL_INTERVAL_MS = 30_000
/**
 * The lowest port that this node dials at a peer's request, apart from the HTTPS port. Lower ports belong to
 * other services.
 */
const FIRST_UNPRIVILEGED_PORT = 1_024
const HTTPS_PORT = 443

export interface IpEndpoint {
  ip: string
  port: number
}

export class DialBackLimits {
  #dials: { ip: string; at: number }[] = []

  /**
   * Checks whether the endpoints may be dialled, and records the dial if so. `unwilling` means that they are
   * never allowed.
   */
  admitDial(endpoints: readonly IpEndpoint[], now: number): 'call' | 'over-rate' | 'unwilling' {
    const ip = endpoints[0]?.ip
    if (ip === undefined || !endpoints.every(endpoint => endpoint.ip === ip && isDialBackPort(endpoint.port)))
      return 'unwilling'
    this.#dials = this.#dials.filter(({ at }) => now - at < DIAL_WINDOW_MS)
    const isRecent = this.#dials.some(dial => dial.ip === ip && now - dial.at < SAME_IP_DIAL_INTERVAL_MS)
    if (isRecent || this.#dials.length >= MAX_DIALS) return 'over-rate'
    this.#dials.push({ ip, at: now })
    return 'call'
  }
}

export function isDialBackPort(port: number): boolean {
  return port === HTTPS_PORT || port >= FIRST_UNPRIVILEGED_PORT
}
