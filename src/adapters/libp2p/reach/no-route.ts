/**
 * Thrown when a known peer cannot be reached. `code` gives the reason:
 *
 * - `behind-router`: the peer cannot be dialled, and no relay leads to it
 * - `not-at-relay`: this node has a relay, but the peer has no reservation there
 * - `relay-used-up`: the relay's daily quota for file transfers is exhausted
 * - `random-ports`: the peer was found through the DHT, but it and this node are both behind symmetric NAT
 */
export class NoRouteError extends Error {
  override readonly name = 'NoRouteError'
  readonly code: 'behind-router' | 'not-at-relay' | 'relay-used-up' | 'random-ports'

  constructor(code: NoRouteError['code'], options?: ErrorOptions) {
    super(code, options)
    this.code = code
  }
}
