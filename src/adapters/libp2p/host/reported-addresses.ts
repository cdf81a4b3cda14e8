/**
 * Addresses that one peer tells us of another: which of them are kept and dialled.
 *
 * Whatever a peer says of a third goes through `acceptedAddresses` before it is kept or dialled. What the user types does not: it
 * is his own.
 */

import type { AbortOptions, Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { type AddressScope, VISIBLE_SCOPES } from '../../../node/peers/address-scope.ts'
import { MAX_ADDRESS_BYTES } from '../../../wire/limits.ts'
import {
  dialledIp,
  hasZone,
  isCircuit,
  isNeverLocal,
  isPunchedPath,
  isSecureWebSocket,
  parseAddress,
  scopeOf
} from './addresses.ts'
import { peerAtEnd } from './dial-policy.ts'

/** Addresses of one peer that are looked at: as many as an answer on the LAN may have. */
const MAX_TOLD = 16
/** Addresses of one peer from which on nothing is added that others say; it names its own when we meet. */
const MAX_KEPT = 32

/** A peer, and where it can be reached by what somebody says. */
export interface ReportedPeer {
  peer: PeerKey
  addresses: readonly string[]
}

type Connected = Pick<Libp2p, 'getConnections'>

/**
 * Of what `from` says, as much as we would tell it: nothing of our LAN unless it is there, too, or a stranger could send
 * us to any machine here.
 */
export function acceptedAddresses(host: Connected, told: ReportedPeer, from: PeerKey): Multiaddr[] {
  // Zones are names of that peer's interfaces.
  return addressesInScopes(told, scopesFor(host, from)).filter(address => !hasZone(address))
}

/**
 * Keeps in the peer store what is believed of it.
 *
 * @param from - `lan`: the addresses were heard by multicast, and checked there
 * @returns false when nothing was believed
 */
export async function storeReportedAddresses(
  host: Pick<Libp2p, 'getConnections' | 'peerStore'>,
  told: ReportedPeer,
  from: PeerKey | 'lan',
  options: AbortOptions = {}
): Promise<boolean> {
  const multiaddrs =
    from === 'lan' ? addressesInScopes(told, VISIBLE_SCOPES.memory) : acceptedAddresses(host, told, from)
  if (multiaddrs.length === 0) return false
  const peer = peerIdFromString(told.peer)
  const isKnown = await host.peerStore.has(peer, options)
  const kept = isKnown
    ? (await host.peerStore.get(peer, options)).addresses.map(({ multiaddr: it }) => it)
    : []
  const isNews = multiaddrs.some(address => !kept.some(known => known.equals(address)))
  if (isNews && kept.length < MAX_KEPT) await host.peerStore.merge(peer, { multiaddrs }, options)
  return true
}

/** Private addresses are for who is on a LAN of ours, those of this machine for who is on it. */
export function scopesFor(host: Connected, peer: PeerKey): readonly AddressScope[] {
  const connection = host.getConnections(peerIdFromString(peer)).find(({ status }) => status === 'open')
  const isAnywhere =
    connection === undefined || isCircuit(connection.remoteAddr) || isNeverLocal(connection.remoteAddr)
  return VISIBLE_SCOPES[isAnywhere ? 'public' : scopeOf(connection.remoteAddr)]
}

/** Well-formed addresses in these reaches that name no other peer; without PeerId. */
export function addressesInScopes(
  { peer, addresses }: ReportedPeer,
  reaches: readonly AddressScope[]
): Multiaddr[] {
  return addresses
    .slice(0, MAX_TOLD)
    .flatMap(text => parsePeerAddress(text, peer))
    .filter(address => reaches.includes(farthestReach(address)))
}

/** A name leads wherever its owner likes, so it counts as one of this machine. Only the WebSocket transport checks where it leads. */
function farthestReach(address: Multiaddr): AddressScope {
  const reach = scopeOf(address)
  if (isSecureWebSocket(address) && address.getComponents()[1]?.value === '443') return reach
  return reach !== 'memory' && dialledIp(address) === undefined ? 'loopback' : reach
}

/** An address of `peer` without the PeerId, or nothing. */
export function parsePeerAddress(text: string, peer: PeerKey): Multiaddr[] {
  if (text.length > MAX_ADDRESS_BYTES) return []
  try {
    const address = parseAddress(text)
    const named = peerAtEnd(address)
    return (named ?? peer) === peer && !isPunchedPath(address) ? [withoutPeer(address)] : []
  } catch {
    // Somebody else's address: whatever is wrong with it, there is nobody to tell.
    return []
  }
}

export function withoutPeer(address: Multiaddr): Multiaddr {
  return peerAtEnd(address) === undefined
    ? address
    : multiaddr(address.toString().replace(/\/p2p\/[^/]+$/, ''))
}
