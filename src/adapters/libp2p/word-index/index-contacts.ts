/**
 * The addresses of index servers, as reported by the servers or by other peers, and which of them a requester
 * may be given.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { type AddressScope, VISIBLE_SCOPES } from '../../../node/network/peers/address-scope.ts'
import type { AddressedPeer } from '../../../wire/index-message.ts'
import { MAX_CONTACT_ADDRESSES } from '../../../wire/limits.ts'
import { ipOf, scopeOf, subnetPrefixOf } from '../host/addresses.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import {
  acceptReport,
  addressesInScopes,
  scopesVisibleTo,
  withoutPeerId
} from '../host/reported-addresses.ts'
import { toPeerId } from '../peer-ids.ts'

/** The maximum number of peers with stored addresses. The least recently reported peer is evicted. */
const MAX_PEERS = 8_192
/** The maximum number of addresses stored per peer. */
const MAX_ADDRESSES_PER_PEER = 4

interface ScopedAddress {
  address: Multiaddr
  reach: AddressScope
}

export class IndexContacts {
  readonly #host: Libp2p
  readonly #policy: DialPolicy
  readonly #peers = new Map<PeerKey, ScopedAddress[]>()

  constructor(host: Libp2p, policy: DialPolicy) {
    this.#host = host
    this.#policy = policy
  }

  /** Prepends addresses to a peer's stored addresses, skipping invalid ones. */
  add(peer: PeerKey, addresses: readonly string[]): void {
    this.#add(peer, addressesInScopes({ peer, addresses }, VISIBLE_SCOPES.memory))
  }

  /** Adds the addresses that `from` reported for a peer, as far as the address policy accepts them. */
  addReportedAddresses(contact: AddressedPeer, from: PeerKey): void {
    const addresses = acceptReport(this.#host, this.#policy, contact, from)
    if (addresses.length > 0) this.#add(contact.peer, addresses)
  }

  isDialable(peer: PeerKey): boolean {
    return this.#getStoredAddresses(peer).some(({ address }) => this.#policy.isDialable(address))
  }

  /** Addresses to dial, with PeerId. */
  dialableAddresses(peer: PeerKey): Multiaddr[] {
    return this.#getStoredAddresses(peer)
      .filter(({ address }) => this.#policy.isDialable(address))
      .map(({ address }) => address.encapsulate(`/p2p/${peer}`))
  }

  /** Returns the /24 or /48 prefix of the peer's address, or undefined if the address is not public. */
  subnetOf(peer: PeerKey): string | undefined {
    const connected = this.#findOpenConnection(peer)?.remoteAddr
    const address =
      connected === undefined
        ? this.#getStoredAddresses(peer).find(({ reach: scope }) => scope === 'public')?.address
        : connected
    if (address === undefined || scopeOf(address) !== 'public') return undefined
    const ip = ipOf(address)
    return ip === undefined ? undefined : subnetPrefixOf(ip)
  }

  addressesFor(peer: PeerKey, requester: PeerKey): string[] {
    const known = this.#getStoredAddresses(peer).filter(({ address }) =>
      this.#policy.mayForward(address, requester)
    )
    return this.#visibleTo(known, requester)
  }

  ownAddressesFor(requester: PeerKey): string[] {
    const own = this.#host.getMultiaddrs().map(address => withoutPeerId(address))
    return this.#visibleTo(
      own.map(address => ({ address, reach: scopeOf(address) })),
      requester
    )
  }

  /**
   * Returns up to MAX_CONTACT_ADDRESSES addresses that the requester may see, narrowest scope first: private
   * ones only for a requester on a local network, and loopback ones only for a requester on this machine.
   */
  #visibleTo(known: readonly ScopedAddress[], requester: PeerKey): string[] {
    const scopes = scopesVisibleTo(this.#host, requester)
    return known
      .filter(({ reach: scope }) => scopes.includes(scope))
      .sort((a, b) => scopes.indexOf(a.reach) - scopes.indexOf(b.reach))
      .slice(0, MAX_CONTACT_ADDRESSES)
      .map(({ address }) => address.toString())
  }

  #add(peer: PeerKey, addresses: readonly Multiaddr[]): void {
    const reported = new Set(addresses.map(String))
    const added = addresses
      .toSorted(this.#policy.compareRoutes)
      .map(address => ({ address, reach: scopeOf(address) }))
    const earlier = this.#getStoredAddresses(peer).filter(({ address }) => !reported.has(address.toString()))
    setMostRecent(this.#peers, peer, [...added, ...earlier].slice(0, MAX_ADDRESSES_PER_PEER), MAX_PEERS)
  }

  #getStoredAddresses(peer: PeerKey): ScopedAddress[] {
    return this.#peers.get(peer) ?? []
  }

  #findOpenConnection(peer: PeerKey): Connection | undefined {
    return this.#host.getConnections(toPeerId(peer)).find(({ status }) => status === 'open')
  }
}
