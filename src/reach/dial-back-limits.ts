/**
 * Whom this node calls because he asks for it. Pure.
 *
 * Without these limits strangers could send us to any machine, or make many nodes knock at one.
 */

/** What it may dial for others in a minute. */
const MAX_CALLS = 6
const CALLS_MS = 60_000
/** Pause between two calls to one IP, ms. */
export const SAME_IP_MS = 30_000
/** Below are the ports of other services. */
const FIRST_FREE_PORT = 1_024
const HTTPS_PORT = 443

export interface IpEndpoint {
  ip: string
  port: number
}

export class DialBackLimits {
  #calls: { ip: string; at: number }[] = []

  /** Takes note of the call when it may be made. `unwilling`: not for these places, whenever it is asked. */
  take(places: readonly IpEndpoint[], now: number): 'call' | 'over-rate' | 'unwilling' {
    const ip = places[0]?.ip
    if (ip === undefined || !places.every(place => place.ip === ip && isFreePort(place.port)))
      return 'unwilling'
    this.#calls = this.#calls.filter(({ at }) => now - at < CALLS_MS)
    const isKnown = this.#calls.some(call => call.ip === ip && now - call.at < SAME_IP_MS)
    if (isKnown || this.#calls.length >= MAX_CALLS) return 'over-rate'
    this.#calls.push({ ip, at: now })
    return 'call'
  }
}

export function isFreePort(port: number): boolean {
  return port === HTTPS_PORT || port >= FIRST_FREE_PORT
}
