/**
 * Decides whether a connection belongs to a network that this node has joined. Pure; SPEC.md states the rules
 * under "Strangers".
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { StrangerReason } from '../../../wire/search-message.ts'
import type { LocalNetwork } from './lan-trust.ts'

/** The route by which a connection arrives. */
export interface Arrival {
  /** `public` includes relayed and WebSocket connections, which hide where their peer is. */
  place: 'this-machine' | 'private' | 'tunnel' | 'public'
  /** The local networks through which the connection arrives; several if that is ambiguous. */
  networks: readonly LocalNetwork[]
  ip: string | undefined
}

export interface ConnectionFacts extends Arrival {
  peer: PeerKey
  /** The peer's distance from the Internet, as it states in identify. Undefined if it is not on the Internet. */
  internetHops: number | undefined
}

export interface OwnFacts {
  isOnInternet: boolean
  isNamed(peer: PeerKey): boolean
  /** Whether a network is trusted, or was joined through a named peer. */
  hasJoined(network: LocalNetwork, ip: string | undefined): boolean
  remembers(peer: PeerKey, network: LocalNetwork): boolean
}

export type Verdict = 'belongs' | StrangerReason

export function verdictOn(connection: ConnectionFacts, own: OwnFacts): Verdict {
  const { peer, place, networks, ip, internetHops } = connection
  if (place === 'this-machine') return 'belongs'

  if (place === 'public' && !own.isNamed(peer)) return own.isOnInternet ? 'belongs' : 'public-peer'
  // Two nodes on the Internet have one audience, wherever they meet.
  if (internetHops !== undefined) return own.isOnInternet ? 'belongs' : 'peer-on-internet'
  if (place === 'tunnel' || own.isNamed(peer)) return 'belongs'

  const admits = (network: LocalNetwork): boolean =>
    (network.scope === 'public' && own.isOnInternet) ||
    own.hasJoined(network, ip) ||
    own.remembers(peer, network)
  return networks.length > 0 && networks.every(admits) ? 'belongs' : 'untrusted-lan'
}
