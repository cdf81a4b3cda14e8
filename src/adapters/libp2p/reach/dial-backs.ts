/**
 * `/p2pnode/call/1.0.0`: who cannot call us asks to be called. Nobody passes such a request on for others, so it is the one
 * whose PeerId the connection has proven that is called.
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
  decodeCallMessage,
  encodeCallMessage
} from '../../../wire/dial-back-message.ts'
import { MAX_DIAL_BACK_ADDRESSES, MAX_DIAL_BACK_FRAME_BYTES } from '../../../wire/limits.ts'
import { ipOf, isWebSocket, scopeOf } from '../host/addresses.ts'
import { parsePeerAddress } from '../host/reported-addresses.ts'
import { HostService } from '../host-service.ts'
import type { Protocols, RequestProtocol } from '../protocols.ts'
import { directConnectionTo } from './circuits.ts'

export const DIAL_BACK_PROTOCOL = '/p2pnode/call/1.0.0'

/** For all addresses of the one who is called. */
const DIAL_MS = 5_000
/** For the question, the call and the answer. */
const ANSWER_MS = 8_000

const CALL: RequestProtocol<DialBackMessage> = {
  id: DIAL_BACK_PROTOCOL,
  maxStreams: 2,
  maxFrameBytes: MAX_DIAL_BACK_FRAME_BYTES,
  timeoutMs: ANSWER_MS,
  encode: encodeCallMessage,
  decode: decodeCallMessage
}

export interface DialBacksOptions {
  host: Pick<Libp2p, 'dial' | 'getConnections'>
  clock: Pick<Clock, 'now'>
  /** False: this node calls nobody who was not named by its user. */
  dial: boolean
  protocols: Protocols
}

export class DialBacks extends HostService<DialBacksOptions> {
  readonly #limits = new DialBackLimits()

  async start(): Promise<void> {
    await this.respond(this.options.protocols, CALL, async (message, { peer }): Promise<DialBackMessage> => {
      const verdict = message.type === 'call' ? await this.#call(peer, message.addresses) : 'unwilling'
      return verdict === 'called' ? { type: 'called' } : { type: 'declined', reason: verdict }
    })
  }

  /**
   * Asks the peer at the other end to call us.
   *
   * @param own - our addresses, with one IP
   * @throws when it does not answer, or does not know the protocol
   */
  async ask(
    connection: Connection,
    own: readonly Multiaddr[],
    signal: AbortSignal
  ): Promise<'called' | DialBackRefusal> {
    using limit = timeLimit(systemClock, ANSWER_MS, signal)
    const addresses = own.slice(0, MAX_DIAL_BACK_ADDRESSES).map(String)
    const answer = await this.options.protocols.request(
      connection,
      CALL,
      { type: 'call', addresses },
      limit.signal
    )
    return answer.type === 'declined' ? answer.reason : 'called'
  }

  async #call(peer: PeerKey, told: readonly string[]): Promise<'called' | DialBackRefusal> {
    const { host, clock, dial } = this.options
    const addresses = told.flatMap(text => parsePeerAddress(text, peer))
    const places = addresses.map(address => ({ ip: publicIpOf(address) ?? '', port: portOf(address) }))
    if (!dial || places.some(({ ip }) => ip === '')) return 'unwilling'
    const verdict = this.#limits.take(places, clock.now())
    if (verdict !== 'call') return verdict
    const hadDirect = directConnectionTo(host, peer) !== undefined
    try {
      using limit = timeLimit(systemClock, DIAL_MS)
      const targets = addresses.map(address => address.encapsulate(`/p2p/${peer}`))
      const connection = await host.dial(targets, { signal: limit.signal, force: true })
      // It only wanted to know whether it can be called.
      if (hadDirect) await connection.close({ signal: limit.signal })
      return 'called'
    } catch (error) {
      this.options.protocols.report(CALL, peer, error)
      return 'unreachable'
    }
  }
}

/** Our public TCP addresses, in one group for an IPv4 address and one for an IPv6 address. */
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
