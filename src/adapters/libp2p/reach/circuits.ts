/**
 * Helpers for relayed connections and their addresses:
 * `<address of the relay>/p2p/<relay>/p2p-circuit/p2p/<peer>`.
 */
import type { Connection, Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { PeerKey } from '../../../base/ports.ts'
import type { IpEndpoint } from '../../../reach/dial-back-limits.ts'
import { isCircuit, isPublicDirectAddress } from '../host/addresses.ts'
import { networkOfAddress } from '../host/networks.ts'
import { tcpEndpointOf } from './direct/tcp-socket.ts'

/** The protocol that a circuit relay serves. */
export const HOP_PROTOCOL = '/libp2p/circuit/relay/0.2.0/hop'

/**
 * Whether any peer on the Internet is directly connected. If none is, the fault is probably this node's own
 * connectivity.
 */
export function hasInternetPeer(host: Pick<Libp2p, 'getConnections'>): boolean {
  return host.getConnections().some(({ remoteAddr }) => isPublicDirectAddress(remoteAddr))
}

/** Returns an open connection to `peer` that is not relayed. */
export function directConnectionTo(
  host: Pick<Libp2p, 'getConnections'>,
  peer: PeerKey
): Connection | undefined {
  return host
    .getConnections(peerIdFromString(peer))
    .find(({ status, remoteAddr }) => status === 'open' && !isCircuit(remoteAddr))
}

export interface RelayEndpoint extends IpEndpoint {
  peer: PeerKey
}

/**
 * Returns the public IPv4 endpoint of a relayed connection's relay: the address that this node dialled, or
 * else one that the relay advertises.
 */
export async function relayEndpointOf(
  host: Pick<Libp2p, 'getConnections' | 'peerStore'>,
  { remoteAddr }: Connection
): Promise<RelayEndpoint | undefined> {
  const peer = remoteAddr.getComponents().find(({ name }) => name === 'p2p')?.value
  if (peer === undefined) return undefined
  const connection = directConnectionTo(host, peer)
  const dialled = connection?.direction === 'outbound' ? tcpEndpointOf(connection.remoteAddr) : undefined
  if (dialled !== undefined) return { ...dialled, peer }
  const { addresses } = await host.peerStore.get(peerIdFromString(peer))
  const [known] = addresses.flatMap(({ multiaddr }) => tcpEndpointOf(multiaddr) ?? [])
  return known && { ...known, peer }
}

/**
 * Returns a peer's network (its IPv4 address or its IPv6 /48), which the peer cannot cheaply change. Empty if
 * there is no direct connection.
 */
export function networkOf(host: Pick<Libp2p, 'getConnections'>, peer: PeerKey): string {
  const address = directConnectionTo(host, peer)?.remoteAddr
  return address === undefined ? '' : networkOfAddress(address)
}
