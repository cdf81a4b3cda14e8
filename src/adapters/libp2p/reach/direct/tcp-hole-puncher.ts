/**
 * `/p2pnode/punch/1.0.0`: two peers that are connected through a relay exchange the public addresses of two
 * fresh TCP ports, and dial each other from those ports. The socket is then secured like any other, with the
 * initiator as the dialer.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { abortable } from '../../../../base/abort.ts'
import type { Clock, PeerKey } from '../../../../base/ports.ts'
import type { SymmetricNatPeer } from '../../../../node/network/reach/reachability-view.ts'
import { KeyedTaskQueue } from '../../../../node/timing/keyed-task-queue.ts'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import { DialBackLimits, type IpEndpoint, isDialBackPort } from '../../../../reach/dial-back-limits.ts'
import {
  type DirectConnectionRefusal,
  decodePunchMessage,
  encodePunchMessage,
  type HolePunchEndpoint,
  type HolePunchMessage
} from '../../../../wire/direct-message.ts'
import { MAX_SIGNALLING_FRAME_BYTES } from '../../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../../wire/protocol-ids.ts'
import { isCircuit } from '../../host/addresses.ts'
import type { DialPolicy } from '../../host/dial-policy.ts'
import { parsePeerAddress } from '../../host/reported-addresses.ts'
import { HostService } from '../../host-service.ts'
import type { InboundContext, Protocols, RequestProtocol } from '../../protocols.ts'
import { FrameStream } from '../../streams.ts'
import { directConnectionTo, relayEndpointOf } from '../circuits.ts'
import { type HolePunchComponents, type ObservedPort, observePort } from './observed-port.ts'
import { openSimultaneously, tcpAddress, tcpEndpointOf } from './tcp-socket.ts'

/**
 * Timeout for each of two hole punching steps: learning a local port's public address, and the security
 * handshake. Each takes about five round trips.
 */
const STEP_TIMEOUT_MS = 8_000
/**
 * Limit on concurrent connections to a relay for learning a port's public address. A relay accepts four
 * connections per peer, and two may already be in use.
 */
const MAX_OBSERVATIONS = 2

export const TCP_HOLE_PUNCH_PROTOCOL: RequestProtocol<HolePunchMessage> = {
  id: PROTOCOL_IDS.punch,
  maxStreams: 2,
  maxFrameBytes: MAX_SIGNALLING_FRAME_BYTES,
  timeoutMs: STEP_TIMEOUT_MS,
  encode: encodePunchMessage,
  decode: decodePunchMessage
}

export interface TcpHolePuncherOptions {
  host: Pick<Libp2p, 'getConnections' | 'peerStore'>
  components: HolePunchComponents
  policy: Pick<DialPolicy, 'isBlocked'>
  clock: Pick<Clock, 'now'>
  /** If false, this node dials only addresses that its user specified. */
  dial: boolean
  protocols: Protocols
}

export class TcpHolePuncher extends HostService<TcpHolePuncherOptions> {
  /**
   * Limits the TCP hole punches that peers can make this node attempt. WebRTC has separate limits, so that it
   * can still be tried after TCP fails.
   */
  readonly #limits = new DialBackLimits()
  readonly #observations = new KeyedTaskQueue<'all'>(MAX_OBSERVATIONS)
  /**
   * For each relayed connection, the side whose router assigned random public ports (symmetric NAT) at the
   * last hole punch.
   */
  readonly #obstacles = new WeakMap<Connection, SymmetricNatPeer['router']>()

  async start(): Promise<void> {
    await this.accept(this.options.protocols, TCP_HOLE_PUNCH_PROTOCOL, (frames, inbound) =>
      this.#serve(frames, inbound)
    )
  }

  /**
   * Returns a peer that is still relayed because a router assigns random public ports (symmetric NAT).
   * Prefers a case caused by our own router, which the user can change.
   */
  symmetricNatPeer(): SymmetricNatPeer | undefined {
    const { host } = this.options
    const found = host.getConnections().flatMap(relayed => {
      const router = this.#obstacles.get(relayed)
      if (router === undefined) return []
      const peer = relayed.remotePeer.toString()
      return directConnectionTo(host, peer) === undefined ? { router, peer } : []
    })
    return found.find(({ router }) => router === 'own') ?? found[0]
  }

  /** @throws when no direct path was found; after one round trip if the peer does not support the protocol */
  async open(relayed: Connection, signal: AbortSignal): Promise<Connection> {
    if (!this.options.dial) throw new Error('no TCP path: this node dials only named addresses')
    using limit = timeLimit(systemClock, 4 * STEP_TIMEOUT_MS, signal, this.stopped)
    const { own, answer } = await this.#sendOffer(relayed, limit.signal)
    if (own.hasRandomPorts) throw new Error('no TCP path: our router picks random ports')
    if (answer.type !== 'answer')
      throw new Error(`no TCP path: ${answer.type === 'declined' ? answer.reason : answer.type}`)
    if (answer.end.hasRandomPorts) {
      this.#obstacles.set(relayed, 'peer')
      throw new Error('no TCP path: the router of the peer picks random ports')
    }
    const endpoint = this.#dialableEndpointOf(answer.end, relayed.remotePeer.toString())
    if (endpoint === undefined) throw new Error('no TCP path: the peer named an address that is not allowed')
    return (await this.#connect(relayed, own, endpoint, 'outbound', limit.signal)) as Connection
  }

  async #sendOffer(
    relayed: Connection,
    signal: AbortSignal
  ): Promise<{ own: ObservedPort; answer: HolePunchMessage }> {
    // Opens the stream first, so that no connection to the relay is wasted on a peer that does not support
    // the protocol.
    const stream = await relayed.newStream(TCP_HOLE_PUNCH_PROTOCOL.id, {
      signal,
      runOnLimitedConnection: true
    })
    const own = await this.#observe(relayed, signal).catch(error => {
      new FrameStream(stream, TCP_HOLE_PUNCH_PROTOCOL).abort('no offer')
      throw error
    })
    using limit = timeLimit(systemClock, STEP_TIMEOUT_MS, signal)
    const opened = { remotePeer: relayed.remotePeer, newStream: async () => stream }
    const offer: HolePunchMessage = { type: 'offer', end: toPunchEndpoint(own) }
    return {
      own,
      answer: await this.options.protocols.request(opened, TCP_HOLE_PUNCH_PROTOCOL, offer, limit.signal)
    }
  }

  async #serve(frames: FrameStream, { connection: relayed, signal }: InboundContext): Promise<void> {
    const limit = { signal, timeoutMs: STEP_TIMEOUT_MS }
    const reply = async (message: HolePunchMessage): Promise<void> => {
      await frames.write(encodePunchMessage(message), limit)
      await frames.close(limit)
    }
    const bytes = await frames.read(limit)
    if (bytes === undefined) return frames.abort('no offer')
    const endpoint = this.#allowedEndpoint(relayed, decodePunchMessage(bytes))
    if (typeof endpoint === 'string') return await reply({ type: 'declined', reason: endpoint })
    const own = await this.#observe(relayed, signal)
    await reply({ type: 'answer', end: toPunchEndpoint(own) })
    if (!own.hasRandomPorts) await this.#connect(relayed, own, endpoint, 'inbound', signal)
  }

  /**
   * Returns the initiator's endpoint if the dial-back limits allow dialling it, or the reason for refusing.
   */
  #allowedEndpoint(relayed: Connection, message: HolePunchMessage): IpEndpoint | DirectConnectionRefusal {
    if (!this.options.dial || !isCircuit(relayed.remoteAddr) || message.type !== 'offer') return 'unwilling'
    if (message.end.hasRandomPorts) {
      if (!this.#obstacles.has(relayed)) this.#obstacles.set(relayed, 'peer')
      return 'unable'
    }
    const endpoint = this.#dialableEndpointOf(message.end, relayed.remotePeer.toString())
    if (endpoint === undefined) return 'unwilling'
    const verdict = this.#limits.admitDial([endpoint], this.options.clock.now())
    return verdict === 'call' ? endpoint : verdict
  }

  #dialableEndpointOf(end: HolePunchEndpoint, peer: PeerKey): IpEndpoint | undefined {
    const [address] = parsePeerAddress(end.address, peer)
    const endpoint = address && !this.options.policy.isBlocked(address) ? tcpEndpointOf(address) : undefined
    return endpoint !== undefined && isDialBackPort(endpoint.port) ? endpoint : undefined
  }

  async #observe(relayed: Connection, signal: AbortSignal): Promise<ObservedPort> {
    const { host, components } = this.options
    const relay = await relayEndpointOf(host, relayed)
    if (relay === undefined) throw new Error('no TCP path: the relay has no public IPv4 address')
    using limit = timeLimit(systemClock, STEP_TIMEOUT_MS, signal)
    const observing = this.#observations.run('all', () => observePort(components, relay, limit.signal))
    const own = await abortable(observing, limit.signal)
    if (own.hasRandomPorts) this.#obstacles.set(relayed, 'own')
    else this.#obstacles.delete(relayed)
    return own
  }

  /** @returns the connection, if it is outbound */
  async #connect(
    { remotePeer }: Connection,
    { localPort }: ObservedPort,
    endpoint: IpEndpoint,
    direction: 'inbound' | 'outbound',
    signal: AbortSignal
  ): Promise<Connection | undefined> {
    const { upgrader, logger } = this.options.components
    const raw = await openSimultaneously(localPort, endpoint, logger, signal)
    // The upgrader requires the PeerId in the address, in both directions, and the muxer takes its role from
    // the direction.
    Object.assign(raw, {
      direction,
      remoteAddr: tcpAddress(endpoint).encapsulate(`/punched/p2p/${remotePeer}`)
    })
    using limit = timeLimit(systemClock, STEP_TIMEOUT_MS, signal)
    try {
      if (direction === 'outbound') return await upgrader.upgradeOutbound(raw, { signal: limit.signal })
      await upgrader.upgradeInbound(raw, { signal: limit.signal })
      return undefined
    } catch (error) {
      raw.abort(error as Error)
      throw error
    }
  }
}

function toPunchEndpoint({ endpoint, hasRandomPorts }: ObservedPort): HolePunchEndpoint {
  return { address: tcpAddress(endpoint).toString(), hasRandomPorts }
}
