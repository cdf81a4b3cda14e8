/**
 * Decides which of the addresses that one peer reports for another are stored and dialled.
 *
 * Every third-party address must pass `acceptedAddresses` before it is stored or dialled. Addresses that the
 * user enters are trusted, and skip this check.
 */

import type { AbortOptions, Libp2p } from '@libp2p/interface'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { type AddressScope, VISIBLE_SCOPES } from '../../../node/network/peers/address-scope.ts'
import { MAX_ADDRESS_BYTES } from '../../../wire/limits.ts'
import { toPeerId } from '../peer-ids.ts'
import {
  dialledIp,
  hasIpv6Zone,
  hidesPeerLocation,
  isCircuit,
  isHolePunched,
  isSecureWebSocket,
  parseAddress,
  scopeOf
} from './addresses.ts'
import { type DialPolicy, trailingPeerId } from './dial-policy.ts'

/** The maximum number of reported addresses considered per peer. Equal to the limit of an mDNS response. */
const MAX_REPORTED = 16
/**
 * Once a peer has this many stored addresses, no reported ones are added. The peer supplies its own when it
 * connects.
 */
const MAX_STORED = 32

/** A peer and its addresses, as reported by another node. */
export interface ReportedPeer {
  peer: PeerKey
  addresses: readonly string[]
}

type Connected = Pick<Libp2p, 'getConnections'>

/**
 * Returns the reported addresses whose scope this node would also disclose to `from`. LAN addresses are
 * accepted only from a peer on the LAN, because a remote peer could otherwise direct this node to any local
 * machine.
 */
export function acceptedAddresses(host: Connected, reported: ReportedPeer, from: PeerKey): Multiaddr[] {
  // An IPv6 zone names an interface of the reporting peer.
  return addressesInScopes(reported, scopesVisibleTo(host, from)).filter(address => !hasIpv6Zone(address))
}

/**
 * Like `acceptedAddresses`, for a report that has just arrived from `from`. It may make routed addresses
 * dialable.
 */
export function acceptReport(
  host: Connected,
  policy: DialPolicy,
  reported: ReportedPeer,
  from: PeerKey
): Multiaddr[] {
  const addresses = acceptedAddresses(host, reported, from)
  policy.onReported(reported.peer, addresses, host.getConnections(toPeerId(from)))
  return addresses
}

/**
 * Adds the accepted addresses of a reported peer to the peer store.
 *
 * @param from - the reporting peer, or `lan` for addresses that mDNS discovery has already validated
 * @returns false if no address was accepted
 */
export async function storeReportedAddresses(
  host: Pick<Libp2p, 'getConnections' | 'peerStore'>,
  reported: ReportedPeer,
  from: PeerKey | 'lan',
  options: AbortOptions = {}
): Promise<boolean> {
  const multiaddrs =
    from === 'lan'
      ? addressesInScopes(reported, VISIBLE_SCOPES.memory)
      : acceptedAddresses(host, reported, from)
  if (multiaddrs.length === 0) return false

  const peer = toPeerId(reported.peer)
  const { multiaddrs: stored } = await host.peerStore.getInfo(peer, options).catch((error: Error) => {
    if (error.name !== 'NotFoundError') throw error
    return { multiaddrs: [] }
  })

  const hasNewAddress = multiaddrs.some(address => !stored.some(known => known.equals(address)))
  if (hasNewAddress && stored.length < MAX_STORED) await host.peerStore.merge(peer, { multiaddrs }, options)
  return true
}

/**
 * Returns the address scopes visible to `peer`. Private addresses are visible only to peers that connect from
 * a private or loopback address, and loopback addresses only to peers on this machine.
 */
export function scopesVisibleTo(host: Connected, peer: PeerKey): readonly AddressScope[] {
  const connection = host.getConnections(toPeerId(peer)).find(({ status }) => status === 'open')
  const isLocationUnknown =
    connection === undefined || isCircuit(connection.remoteAddr) || hidesPeerLocation(connection.remoteAddr)
  return VISIBLE_SCOPES[isLocationUnknown ? 'public' : scopeOf(connection.remoteAddr)]
}

/**
 * Returns the well-formed addresses that are in `scopes` and contain no other peer's id, with the PeerId
 * removed.
 */
export function addressesInScopes(
  { peer, addresses }: ReportedPeer,
  scopes: readonly AddressScope[]
): Multiaddr[] {
  return addresses
    .slice(0, MAX_REPORTED)
    .flatMap(text => parsePeerAddress(text, peer))
    .filter(address => scopes.includes(worstCaseScope(address)))
}

/**
 * Returns the most sensitive scope that an address may lead to. A DNS name can resolve to anything, so it
 * counts as loopback. Only the WebSocket transport checks the resolved address.
 */
function worstCaseScope(address: Multiaddr): AddressScope {
  const scope = scopeOf(address)
  if (isSecureWebSocket(address) && address.getComponents()[1]?.value === '443') return scope
  return scope !== 'memory' && dialledIp(address) === undefined ? 'loopback' : scope
}

/**
 * Parses an address of `peer` and removes the PeerId. Returns an empty array if the address is not
 * acceptable.
 */
export function parsePeerAddress(text: string, peer: PeerKey): Multiaddr[] {
  if (text.length > MAX_ADDRESS_BYTES) return []
  try {
    const address = parseAddress(text)
    const addressPeer = trailingPeerId(address)
    return (addressPeer ?? peer) === peer && !isHolePunched(address) ? [withoutPeerId(address)] : []
  } catch {
    // A malformed address from a peer is ignored, because the user cannot fix it.
    return []
  }
}

export function withoutPeerId(address: Multiaddr): Multiaddr {
  return trailingPeerId(address) === undefined
    ? address
    : multiaddr(address.toString().replace(/\/p2p\/[^/]+$/, ''))
}
