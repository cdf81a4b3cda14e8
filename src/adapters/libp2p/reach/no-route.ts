/**
 * Why a peer cannot be used though others hear of it.
 *
 * - `behind-router`: nobody can call it, and no relay leads to it
 * - `not-at-relay`: this node has a relay, but the peer has no reservation there
 * - `relay-used-up`: the relay between us passes on no more files today
 * - `random-ports`: it was found through the DHT, but both routers use random ports
 */
export class NoRouteError extends Error {
  override readonly name = 'NoRouteError'
  readonly code: 'behind-router' | 'not-at-relay' | 'relay-used-up' | 'random-ports'

  constructor(code: NoRouteError['code'], options?: ErrorOptions) {
    super(code, options)
    this.code = code
  }
}
