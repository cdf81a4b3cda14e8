/**
 * `/p2pnode/direct/1.0.0`: two unreachable peers that are connected through a relay negotiate a direct
 * connection.
 *
 * This is the WebRTC path, for when TCP hole punching fails or the peer does not support it. The relayed
 * connection has authenticated the peer, and carries the fingerprint of the certificate that the new
 * connection must present.
 */

import { createRequire } from 'node:module'
import type { ComponentLogger, Connection, Libp2p, Upgrader } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import type { Clock } from '../../../../base/ports.ts'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import { DialBackLimits, type IpEndpoint } from '../../../../reach/dial-back-limits.ts'
import {
  type DirectConnectionRefusal,
  decodeDirectMessage,
  encodeDirectMessage,
  type IceParameters,
  type WebRtcSignalMessage
} from '../../../../wire/direct-message.ts'
import { MAX_SIGNALLING_FRAME_BYTES } from '../../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../../wire/protocol-ids.ts'
import { isCircuit } from '../../host/addresses.ts'
import { HostService } from '../../host-service.ts'
import type { Protocols, RequestProtocol } from '../../protocols.ts'
import type { FrameStream } from '../../streams.ts'
import { relayEndpointOf } from '../circuits.ts'
import { DataChannelConnection } from './data-channel-connection.ts'
import { LocalIceAgent } from './local-ice-agent.ts'
import { publicEndpointsOf } from './session-description.ts'

export const WEBRTC_SIGNALLING_PROTOCOL = PROTOCOL_IDS.direct

/**
 * The timeout for each step: signalling, opening the data channel, and negotiating the muxer. Together they
 * take over a dozen round trips, on a line that a relayed download may already fill.
 */
const STEP_TIMEOUT_MS = 6_000
const TOTAL_TIMEOUT_MS = 3 * STEP_TIMEOUT_MS

const DIRECT: RequestProtocol<WebRtcSignalMessage> = {
  id: WEBRTC_SIGNALLING_PROTOCOL,
  maxStreams: 2,
  maxFrameBytes: MAX_SIGNALLING_FRAME_BYTES,
  timeoutMs: STEP_TIMEOUT_MS,
  encode: encodeDirectMessage,
  decode: decodeDirectMessage
}

export interface WebRtcHolePuncherOptions {
  host: Pick<Libp2p, 'getConnections' | 'peerStore'>
  components: { upgrader: Upgrader; logger: ComponentLogger }
  clock: Pick<Clock, 'now'>
  /** If false, this node dials only addresses that its user specified. */
  dial: boolean
  protocols: Protocols
}

/**
 * Whether the optional package node-datachannel is installed with its binary, which is a separate package or
 * a local build. The binary is loaded only when a WebRTC connection is attempted.
 *
 * @param from - the module from which the package is resolved
 */
export function isWebRtcAvailable(from: string = import.meta.url): boolean {
  const resolve = (name: string, parent: string): string | undefined => {
    try {
      return createRequire(parent).resolve(name)
    } catch {
      // The module is not installed. The `status` command reports that.
      return undefined
    }
  }
  const main = resolve('node-datachannel', from)
  const binaries = [
    ...['', '-gnu', '-musl', '-msvc'].map(
      abi => `@node-datachannel/${process.platform}-${process.arch}${abi}`
    ),
    ...['', 'Release/', 'Debug/'].map(folder => `../../../build/${folder}node_datachannel.node`)
  ]
  return main !== undefined && binaries.some(name => resolve(name, main) !== undefined)
}

export class WebRtcHolePuncher extends HostService<WebRtcHolePuncherOptions> {
  readonly #limits = new DialBackLimits()
  readonly #agents = new Set<LocalIceAgent>()

  async start(): Promise<void> {
    await this.accept(this.options.protocols, DIRECT, (frames, { connection }) =>
      this.#serve(frames, connection)
    )
  }

  override async stop(): Promise<void> {
    await super.stop()
    for (const agent of this.#agents) agent.end()
  }

  /** @throws when no direct path could be found */
  async open(relayed: Connection, signal: AbortSignal): Promise<Connection> {
    using limit = timeLimit(systemClock, STEP_TIMEOUT_MS, signal)
    const agent = await this.#createAgent(relayed)
    try {
      const answer = await this.#sendOffer(relayed, await agent.offer(limit.signal), limit.signal)
      agent.acceptAnswer(answer, publicEndpointsOf(answer))

      using channelLimit = timeLimit(systemClock, STEP_TIMEOUT_MS, signal)
      const connection = await this.#connect(agent, relayed, 'outbound', channelLimit.signal)

      using upgradeLimit = timeLimit(systemClock, STEP_TIMEOUT_MS, signal)
      return await this.options.components.upgrader.upgradeOutbound(connection, {
        ...asAuthenticated(relayed),
        signal: upgradeLimit.signal
      })
    } catch (error) {
      agent.end()
      throw error
    }
  }

  async #sendOffer(relayed: Connection, end: IceParameters, signal: AbortSignal): Promise<IceParameters> {
    const answer = await this.options.protocols.request(relayed, DIRECT, { type: 'offer', end }, signal)
    if (answer.type === 'answer') return answer.end
    throw new Error(`no path: ${answer.type === 'declined' ? answer.reason : answer.type}`)
  }

  async #serve(frames: FrameStream, relayed: Connection): Promise<void> {
    using limit = timeLimit(systemClock, TOTAL_TIMEOUT_MS)
    let agent: LocalIceAgent | undefined
    try {
      const bytes = await frames.read({ timeoutMs: STEP_TIMEOUT_MS })
      // The peer gave up before sending its offer, which is not a protocol violation.
      if (bytes === undefined) return frames.abort('no offer')
      const message = decodeDirectMessage(bytes)
      const endpoints = message.type === 'offer' ? this.#allowedEndpoints(relayed, message.end) : 'unwilling'
      if (message.type !== 'offer' || typeof endpoints === 'string') {
        const reason = endpoints as DirectConnectionRefusal
        await frames.write(encodeDirectMessage({ type: 'declined', reason }), { timeoutMs: STEP_TIMEOUT_MS })
        return await frames.close()
      }
      agent = await this.#createAgent(relayed)
      const end = await agent.answer(message.end, endpoints, limit.signal)
      await frames.write(encodeDirectMessage({ type: 'answer', end }), { timeoutMs: STEP_TIMEOUT_MS })
      await frames.close()
      const connection = await this.#connect(agent, relayed, 'inbound', limit.signal)
      await this.options.components.upgrader.upgradeInbound(connection, {
        ...asAuthenticated(relayed),
        signal: limit.signal
      })
    } catch (error) {
      agent?.end()
      throw error
    }
  }

  /**
   * Returns the offered endpoints that this node may send packets to under the dial-back limits, or the
   * reason for refusing.
   */
  #allowedEndpoints(relayed: Connection, offer: IceParameters): IpEndpoint[] | DirectConnectionRefusal {
    if (!this.options.dial || !isCircuit(relayed.remoteAddr)) return 'unwilling'
    const verdicts = publicEndpointsOf(offer).map(endpoint => ({
      place: endpoint,
      verdict: this.#limits.admitDial([endpoint], this.options.clock.now())
    }))
    const allowed = verdicts
      .filter(({ verdict }) => verdict === 'call')
      .map(({ place: endpoint }) => endpoint)
    if (allowed.length > 0) return allowed
    return verdicts.some(({ verdict }) => verdict === 'over-rate') ? 'over-rate' : 'unwilling'
  }

  async #createAgent(relayed: Connection): Promise<LocalIceAgent> {
    // A relay serves STUN over UDP on the same port number as its TCP listener.
    const relay = await relayEndpointOf(this.options.host, relayed)
    const agent = new LocalIceAgent(
      await import('node-datachannel'),
      relay && { hostname: relay.ip, port: relay.port }
    )
    this.#agents.add(agent)
    agent.onEnd = () => void this.#agents.delete(agent)
    return agent
  }

  async #connect(
    agent: LocalIceAgent,
    { remotePeer }: Connection,
    direction: 'inbound' | 'outbound',
    signal: AbortSignal
  ): Promise<DataChannelConnection> {
    const channel = await agent.waitForChannel(signal)
    const { ip, port } = agent.remoteEndpoint() ?? { ip: '0.0.0.0', port: 0 }
    const connection = new DataChannelConnection({
      channel,
      direction,
      remoteAddr: multiaddr(`/ip${ip.includes(':') ? 6 : 4}/${ip}/udp/${port}/webrtc/p2p/${remotePeer}`),
      log: this.options.components.logger.forComponent('p2pnode:direct'),
      end: agent.end
    })
    agent.onEnd = () => {
      this.#agents.delete(agent)
      connection.onTransportClosed()
    }
    return connection
  }
}

/**
 * Returns upgrade options that skip encryption: the relayed connection has authenticated the peer and carried
 * the fingerprint of the new connection's certificate.
 */
function asAuthenticated({ remotePeer }: Connection): {
  skipEncryption: true
  skipProtection: true
  remotePeer: Connection['remotePeer']
} {
  return { skipEncryption: true, skipProtection: true, remotePeer }
}
