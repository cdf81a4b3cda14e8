/**
 * Where servers of the index can be reached: what they said, what others said of them, and who may be told what of it.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { AddressScope } from '../../../node/peers/address-scope.ts'
import type { AddressedPeer } from '../../../wire/index-message.ts'
import { MAX_CONTACT_ADDRESSES } from '../../../wire/limits.ts'
import { ipOf, isDialable, scopeOf, subnetPrefixOf } from '../host/addresses.ts'
import { acceptedAddresses, parsePeerAddress, scopesFor, withoutPeer } from '../host/reported-addresses.ts'

/** Peers with addresses; the one named longest ago makes room. More than the table of servers and the records have room for. */
const MAX_PEERS = 8_192
/** Addresses of one peer that are kept. */
const MAX_KEPT = 4

interface Known {
  address: Multiaddr
  reach: AddressScope
}

export class IndexContacts {
  readonly #host: Libp2p
  readonly #peers = new Map<PeerKey, Known[]>()

  constructor(host: Libp2p) {
    this.#host = host
  }

  /** What is no address is left out; what is named last comes first. */
  add(peer: PeerKey, addresses: readonly string[]): void {
    this.#add(
      peer,
      addresses.slice(0, MAX_KEPT).flatMap(text => parsePeerAddress(text, peer))
    )
  }

  /** What `from` says of a peer, as far as it is believed. */
  learn(contact: AddressedPeer, from: PeerKey): void {
    const addresses = acceptedAddresses(this.#host, contact, from)
    if (addresses.length > 0) this.#add(contact.peer, addresses)
  }

  isDialable(peer: PeerKey): boolean {
    return this.#known(peer).some(({ address }) => isDialable(address))
  }

  /** Addresses to dial, with PeerId. */
  dialable(peer: PeerKey): Multiaddr[] {
    return this.#known(peer)
      .filter(({ address }) => isDialable(address))
      .map(({ address }) => address.encapsulate(`/p2p/${peer}`))
  }

  /** A /24 or a /48 of a public address. */
  groupOf(peer: PeerKey): string | undefined {
    const connected = this.#connection(peer)?.remoteAddr
    const address =
      connected === undefined ? this.#known(peer).find(({ reach }) => reach === 'public')?.address : connected
    if (address === undefined || scopeOf(address) !== 'public') return undefined
    const ip = ipOf(address)
    return ip === undefined ? undefined : subnetPrefixOf(ip)
  }

  addressesFor(peer: PeerKey, asker: PeerKey): string[] {
    return this.#tell(this.#known(peer), asker)
  }

  ownAddressesFor(asker: PeerKey): string[] {
    const own = this.#host.getMultiaddrs().map(address => withoutPeer(address))
    return this.#tell(
      own.map(address => ({ address, reach: scopeOf(address) })),
      asker
    )
  }

  /** Private addresses are told only to who is on a LAN of ours, our own machine's only to who is on it; nearest first. */
  #tell(known: readonly Known[], asker: PeerKey): string[] {
    const nearness = scopesFor(this.#host, asker)
    return known
      .filter(({ reach }) => nearness.includes(reach))
      .sort((a, b) => nearness.indexOf(a.reach) - nearness.indexOf(b.reach))
      .slice(0, MAX_CONTACT_ADDRESSES)
      .map(({ address }) => address.toString())
  }

  #add(peer: PeerKey, addresses: readonly Multiaddr[]): void {
    const told = new Set(addresses.map(String))
    const news = addresses.map(address => ({ address, reach: scopeOf(address) }))
    const earlier = this.#known(peer).filter(({ address }) => !told.has(address.toString()))
    setMostRecent(this.#peers, peer, [...news, ...earlier].slice(0, MAX_KEPT), MAX_PEERS)
  }

  #known(peer: PeerKey): Known[] {
    return this.#peers.get(peer) ?? []
  }

  #connection(peer: PeerKey): Connection | undefined {
    return this.#host.getConnections(peerIdFromString(peer)).find(({ status }) => status === 'open')
  }
}
