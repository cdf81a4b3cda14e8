/**
 * Prefers TCP to WebSockets. libp2p tries a peer's addresses sequentially, so behind a firewall that drops packets, a dial would
 * time out before it reached the WebSocket address.
 */
import type { Address, ConnectionGater, Transport, Upgrader } from '@libp2p/interface'
import { circuitRelayAddressesLast, loopbackAddressLast, publicAddressesFirst } from '@libp2p/utils'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { isWebSocket } from './addresses.ts'
import { trailingPeerId } from './dial-policy.ts'

/** The total connect time for the TCP addresses of a peer that also has a WebSocket address, in ms. It allows for one lost SYN. */
const HEAD_START_MS = 2_000
/** The connect timeout per TCP address once `HEAD_START_MS` has elapsed, in ms. It is enough on a LAN. */
const MIN_CONNECT_MS = 200
/** libp2p's timeout for one dial. */
const DIAL_TIMEOUT_MS = 10_000
const MAX_PEERS = 256

/** Compares addresses in libp2p's default dial order, but with WebSockets last. */
export function compareDialPriority(a: Address, b: Address): -1 | 0 | 1 {
  const [first, second] = [a.multiaddr, b.multiaddr]
  return (Number(isWebSocket(first)) - Number(isWebSocket(second)) ||
    loopbackAddressLast(first, second) ||
    publicAddressesFirst(first, second) ||
    circuitRelayAddressesLast(first, second) ||
    Number(b.isCertified) - Number(a.isCertified)) as -1 | 0 | 1
}

export class TcpFallbackTimeout {
  /** For each peer, the start time of the last dial that included a WebSocket address. */
  readonly #startedAt = new Map<PeerKey, number>()

  /** A gater that denies nothing. It is used because it sees all addresses of a dial before the first is tried. */
  readonly gater: ConnectionGater = {
    denyDialMultiaddr: address => {
      const peer = isWebSocket(address) ? trailingPeerId(address) : undefined
      if (peer !== undefined) setMostRecent(this.#startedAt, peer, performance.now(), MAX_PEERS)
      return false
    }
  }

  /**
   * Wraps the TCP transport with a shorter connect timeout for peers that also have a WebSocket address. The timeout applies only
   * to the TCP handshake.
   */
  withConnectTimeout<Components>(
    makeTcp: (components: Components) => Transport
  ): (components: Components) => Transport {
    return components => {
      const tcp = makeTcp(components)
      const dial = tcp.dial.bind(tcp)
      tcp.dial = async (address, options) => {
        const ageMs = performance.now() - (this.#startedAt.get(trailingPeerId(address) ?? '') ?? -Infinity)
        if (ageMs >= DIAL_TIMEOUT_MS) return await dial(address, options)
        const timeout = new AbortController()
        using timer = setTimeout(() => timeout.abort(), Math.max(MIN_CONNECT_MS, HEAD_START_MS - ageMs))
        const upgradeOutbound: Upgrader['upgradeOutbound'] = (connection, given) => {
          clearTimeout(timer)
          return options.upgrader.upgradeOutbound(connection, given)
        }
        const upgrader = Object.create(options.upgrader, { upgradeOutbound: { value: upgradeOutbound } })
        return await dial(address, {
          ...options,
          upgrader,
          signal: AbortSignal.any([options.signal, timeout.signal])
        })
      }
      return tcp
    }
  }
}
