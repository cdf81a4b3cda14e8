/**
 * Orders a peer's addresses, and shortens the wait for those that may lead nowhere. libp2p tries them
 * sequentially, so where packets are dropped, a dial would otherwise time out before it reached the address
 * that works.
 */
import type { Address, Transport, Upgrader } from '@libp2p/interface'
import { circuitRelayAddressesLast, loopbackAddressLast, publicAddressesFirst } from '@libp2p/utils'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { withOverrides } from '../../../base/with-overrides.ts'
import { isPublicOrAttached, isWebSocket } from './addresses.ts'
import { type DialPolicy, trailingPeerId } from './dial-policy.ts'

/**
 * The total connect time for the TCP addresses of a peer that also has a WebSocket address, in ms. It allows
 * for one lost SYN.
 */
const HEAD_START_MS = 2_000
/** The connect timeout per TCP address once `HEAD_START_MS` has elapsed, in ms. It is enough on a LAN. */
const MIN_CONNECT_MS = 200
/** The connect timeout for a private address in another subnet, if the peer has further addresses, in ms. */
const ROUTED_CONNECT_MS = 1_500
/** libp2p's timeout for one dial. */
const DIAL_TIMEOUT_MS = 10_000
const MAX_PEERS = 256

export class DialOrder {
  readonly #policy: Pick<DialPolicy, 'compareRoutes' | 'machine'>
  /** For each peer, the start time of the last dial of several addresses. */
  readonly #severalAt = new Map<PeerKey, number>()
  /** For each peer, the start time of the last such dial that included a WebSocket address. */
  readonly #webSocketAt = new Map<PeerKey, number>()

  constructor(policy: Pick<DialPolicy, 'compareRoutes' | 'machine'>) {
    this.#policy = policy
  }

  /**
   * Compares addresses in libp2p's default dial order, but with routed private addresses and then WebSockets
   * last. It also records the start of the dial, because libp2p sorts the addresses just before it tries the
   * first.
   */
  readonly compare = (a: Address, b: Address): -1 | 0 | 1 => {
    const [first, second] = [a.multiaddr, b.multiaddr]
    const peer = trailingPeerId(first)
    if (peer !== undefined) {
      setMostRecent(this.#severalAt, peer, performance.now(), MAX_PEERS)
      if ([first, second].some(isWebSocket))
        setMostRecent(this.#webSocketAt, peer, performance.now(), MAX_PEERS)
    }

    return Math.sign(
      Number(isWebSocket(first)) - Number(isWebSocket(second)) ||
        this.#policy.compareRoutes(first, second) ||
        loopbackAddressLast(first, second) ||
        publicAddressesFirst(first, second) ||
        circuitRelayAddressesLast(first, second) ||
        Number(b.isCertified) - Number(a.isCertified)
    ) as -1 | 0 | 1
  }

  /** Returns undefined if libp2p's own timeout applies. */
  #connectTimeoutMs(address: Multiaddr): number | undefined {
    const ageIn = (starts: Map<PeerKey, number>): number =>
      performance.now() - (starts.get(trailingPeerId(address) ?? '') ?? -Infinity)

    const ageMs = ageIn(this.#webSocketAt)
    if (ageMs < DIAL_TIMEOUT_MS) return Math.max(MIN_CONNECT_MS, HEAD_START_MS - ageMs)

    const hasAlternatives = ageIn(this.#severalAt) < DIAL_TIMEOUT_MS
    return hasAlternatives && !isPublicOrAttached(address, this.#policy.machine.interfaces())
      ? ROUTED_CONNECT_MS
      : undefined
  }

  /** Wraps the TCP transport with the shorter timeouts. They apply only to the TCP handshake. */
  withConnectTimeout<Components>(
    makeTcp: (components: Components) => Transport
  ): (components: Components) => Transport {
    return components => {
      const tcp = makeTcp(components)
      const dial: Transport['dial'] = async (address, options) => {
        const timeoutMs = this.#connectTimeoutMs(address)
        if (timeoutMs === undefined) return await tcp.dial(address, options)

        const timeout = new AbortController()
        using timer = setTimeout(() => timeout.abort(), timeoutMs)
        const upgradeOutbound: Upgrader['upgradeOutbound'] = (connection, given) => {
          clearTimeout(timer)
          return options.upgrader.upgradeOutbound(connection, given)
        }
        const upgrader = Object.create(options.upgrader, { upgradeOutbound: { value: upgradeOutbound } })
        return await tcp.dial(address, {
          ...options,
          upgrader,
          signal: AbortSignal.any([options.signal, timeout.signal])
        })
      }

      return withOverrides(tcp, { dial })
    }
  }
}
