/**
 * `/p2pnode/call/1.0.0`: a peer that cannot dial this node requests a dial-back. Requests are never
 * forwarded, so the dial always goes to the PeerId that the connection has authenticated.
 */

import { isIPv4 } from 'node:net'
import type { Connection, Libp2p } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { DialBackLimits } from '../../../reach/dial-back-limits.ts'
import {
  type DialBackMessage,
  type DialBackRefusal,
  decodeDialBackMessage,
  encodeDialBackMessage
} from '../../../wire/dial-back-message.ts'
import { MAX_DIAL_BACK_ADDRESSES, MAX_DIAL_BACK_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { ipOf, isWebSocket, scopeOf } from '../host/addresses.ts'
import { parsePeerAddress } from '../host/reported-addresses.ts'
import { HostService } from '../host-service.ts'
import type { Protocols, RequestProtocol } from '../protocols.ts'
import { directConnectionTo } from './circuits.ts'

export const DIAL_BACK_PROTOCOL = PROTOCOL_IDS.call

/** The total timeout for dialling the requester's addresses, in ms. */
const DIAL_TIMEOUT_MS = 5_000
/** The total timeout for the request, the dial-back and the response, in ms. */
const RESPONSE_TIMEOUT_MS = 8_000

const DIAL_BACK: RequestProtocol<DialBackMessage> = {
  id: DIAL_BACK_PROTOCOL,
  maxStreams: 2,
  maxFrameBytes: MAX_DIAL_BACK_FRAME_BYTES,
  timeoutMs: RESPONSE_TIMEOUT_MS,
  encode: encodeDialBackMessage,
  decode: decodeDialBackMessage
}

export interface DialBacksOptions {
  host: Pick<Libp2p, 'dial' | 'getConnections'>
  clock: Pick<Clock, 'now'>
  /** If false, this node dials only peers that its user specified, and so declines dial-backs. */
  dial: boolean
  protocols: Protocols
}

export class DialBacks extends HostService<DialBacksOptions> {
  readonly #limits = new DialBackLimits()

  async start(): Promise<void> {
    await this.respond(
      this.options.protocols,
      DIAL_BACK,
      async (message, { peer }): Promise<DialBackMessage> => {
        const verdict = message.type === 'call' ? await this.#dialBack(peer, message.addresses) : 'unwilling'
        return verdict === 'called' ? { type: 'called' } : { type: 'declined', reason: verdict }
      }
    )
  }

  /**
   * Requests a dial-back from the remote peer of `connection`.
   *
   * @param own - this node's addresses, all with the same IP
   * @throws if the peer does not respond, or does not support the protocol
   */
  async requestDialBack(
    connection: Connection,
    own: readonly Multiaddr[],
    signal: AbortSignal
  ): Promise<'called' | DialBackRefusal> {
    using limit = timeLimit(systemClock, RESPONSE_TIMEOUT_MS, signal)
    const addresses = own.slice(0, MAX_DIAL_BACK_ADDRESSES).map(String)
    const response = await this.options.protocols.request(
      connection,
      DIAL_BACK,
      { type: 'call', addresses },
      limit.signal
    )
    return response.type === 'declined' ? response.reason : 'called'
  }

  async #dialBack(peer: PeerKey, reported: readonly string[]): Promise<'called' | DialBackRefusal> {
    const { host, clock, dial } = this.options
    const addresses = reported.flatMap(text => parsePeerAddress(text, peer))
    const endpoints = addresses.map(address => ({ ip: publicIpOf(address) ?? '', port: portOf(address) }))
    if (!dial || endpoints.some(({ ip }) => ip === '')) return 'unwilling'
    const verdict = this.#limits.admitDial(endpoints, clock.now())
    if (verdict !== 'call') return verdict
    const hadDirect = directConnectionTo(host, peer) !== undefined
    try {
      using limit = timeLimit(systemClock, DIAL_TIMEOUT_MS)
      const targets = addresses.map(address => address.encapsulate(`/p2p/${peer}`))
      const connection = await host.dial(targets, { signal: limit.signal, force: true })
      // Closes the dial-back connection if the requester already had a direct one, because it was then only
      // testing its reachability.
      if (hadDirect) await connection.close({ signal: limit.signal })
      return 'called'
    } catch (error) {
      this.options.protocols.reportFailure(DIAL_BACK, peer, error)
      return 'unreachable'
    }
  }
}

/**
 * Returns this node's public TCP addresses in up to two groups: one for an IPv4 address and one for an IPv6
 * address.
 */
export function dialableAddressGroups(own: readonly Multiaddr[]): Multiaddr[][] {
  const ips = own.map(publicIpOf).filter(ip => ip !== undefined)
  return [ips.find(isIPv4), ips.find(ip => !isIPv4(ip))]
    .filter(ip => ip !== undefined)
    .map(ip => own.filter(address => publicIpOf(address) === ip))
}

function publicIpOf(address: Multiaddr): string | undefined {
  const isTcp = address.getComponents()[1]?.name === 'tcp' && !isWebSocket(address)
  return isTcp && scopeOf(address) === 'public' ? ipOf(address) : undefined
}

function portOf(address: Multiaddr): number {
  return Number(address.getComponents()[1]?.value)
}
