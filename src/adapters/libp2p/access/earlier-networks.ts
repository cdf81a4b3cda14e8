/**
 * Derives the first `SavedBoundary` of a data folder from its peer store, which is empty in a new folder.
 */
import { isIPv4 } from 'node:net'
import type { Peer } from '@libp2p/interface'
import { MAX_REMEMBERED_NEIGHBOURS, type SavedBoundary } from '../../../node/network/peers/joined-networks.ts'
import { parseSubnet } from '../../../node/network/peers/subnet.ts'
import { ipOf, isLinkLocal, scopeOfIp } from '../host/addresses.ts'
import type { Host } from '../host/host.ts'
import { recentPeers, roleOf } from '../host/recent-peers.ts'

/** Must be called before the host starts, which replaces this node's own record. */
export async function boundaryOfEarlierRuns(host: Host): Promise<SavedBoundary> {
  const stored = await recentPeers(host, Number.POSITIVE_INFINITY)
  const neighbours = stored
    .filter(peer => roleOf(peer) !== 'none')
    .flatMap(peer =>
      ipsOf(peer, 'private').map(ip => ({
        peer: peer.id.toString(),
        subnet: parseSubnet(ip) as string,
        isInherited: true
      }))
    )

  const self = stored.find(({ id }) => id.equals(host.peerId))
  const current = host.services.p2pnodeMachine.interfaces().map(({ address }) => address)
  const publicIps = ipsOf(self, 'public').filter(isIPv4)
  const isServer = publicIps.some(ip => current.includes(ip))
  // A public address that is not this machine's came from a mapping, which may still exist.
  const ports = self?.addresses.flatMap(({ multiaddr }) => /\/tcp\/(\d+)/.exec(String(multiaddr))?.[1] ?? [])

  return {
    named: [],
    neighbours: neighbours.slice(0, MAX_REMEMBERED_NEIGHBOURS).reverse(),
    hasMetRouter: !isServer && ipsOf(self, 'private').some(isIPv4),
    mappedPorts: isServer || publicIps.length === 0 ? [] : [...new Set(ports)].map(Number)
  }
}

function ipsOf(peer: Peer | undefined, scope: 'private' | 'public'): string[] {
  const ips = new Set(peer?.addresses.flatMap(({ multiaddr }) => ipOf(multiaddr) ?? []))
  return [...ips].filter(ip => scopeOfIp(ip) === scope && !isLinkLocal(ip))
}
