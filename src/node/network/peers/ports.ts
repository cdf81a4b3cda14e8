/** The interfaces through which the connection supervisor dials peers and opens search links. */

import type { PeerKey } from '../../../base/ports.ts'
import type { StrangerReason } from '../../../wire/search-message.ts'
import type { PeerPath } from '../../api/api.ts'

export interface ConnectedPeer {
  peer: PeerKey
  direction: 'inbound' | 'outbound'
  /** The time when the connection was opened, in ms since the epoch. */
  since: number
  /** Whether the peer has reported that it supports the p2pnode protocols. */
  speaks: boolean
  path: PeerPath
}

export interface DialTarget {
  address?: string | undefined
  /** Without `address`, the peer is dialled at its stored addresses. */
  peer?: PeerKey | undefined
  /** Collects the endpoints that `address` led to, for `dialRemaining`. */
  tried?: Set<string>
  /**
   * Called for each peer that is reached. A host name can lead to several, also after the dial has resolved.
   */
  onReached?: (peer: PeerKey, at: AddressLocation) => void
}

/** Where an address leads. */
export interface AddressLocation {
  ip: string | undefined
  isPublic: boolean
}

/** A `replacement` is a neighbour that this node chose while another one was lost. */
export type NeighbourRole = 'none' | 'neighbour' | 'replacement'

export interface StoredPeer {
  peer: PeerKey
  role: NeighbourRole
}

/** Lists, opens and closes connections, and stores peer addresses. */
export interface Contacts {
  list(): ConnectedPeer[]
  /** Does not resolve a host name. */
  locate(address: string): AddressLocation
  /** Returns the first peer that is reached. */
  dial(target: DialTarget, signal: AbortSignal): Promise<PeerKey>
  /** Dials the peer's stored addresses that were not `tried`. Returns false if there is none. */
  dialRemaining(peer: PeerKey, tried: ReadonlySet<string>, signal: AbortSignal): Promise<boolean>
  hangUp(peer: PeerKey): Promise<void>
  /** Returns the peers stored by earlier runs of this node. */
  storedPeers(): Promise<StoredPeer[]>
  /** Stores whether the next run should treat the peer as a lost neighbour. */
  storeNeighbour(peer: PeerKey, role: NeighbourRole): Promise<void>
  /** Stores peer addresses that the user supplied. */
  remember(peer: PeerKey, addresses: string[]): Promise<void>
  /**
   * Stores the acceptable addresses among those that another peer reported or that were discovered on the
   * LAN.
   *
   * @returns false if none is acceptable
   */
  addDiscoveredAddresses(peer: PeerKey, addresses: string[], from: PeerKey | 'lan'): Promise<boolean>
  /** Deletes the addresses of an unreachable peer, unless this node has connected to it before. */
  forget(peer: PeerKey): Promise<void>
}

export type LinkOutcome =
  'neighbour' | { refused: string; addresses: string[]; retryAfterS?: number; stranger?: StrangerReason }

/** The search links to neighbours that the supervisor manages. */
export interface SupervisedLinks {
  neighbours(): PeerKey[]
  /** Returns the number of neighbours that this node accepts. */
  capacity(): number
  open(peer: PeerKey, signal: AbortSignal): Promise<LinkOutcome>
  /** Closes the link, and keeps its connection. */
  close(peer: PeerKey): void
}

/** `Contacts.dial` has no transport for the address, so a retry cannot succeed. */
export class UnsupportedTransportError extends Error {
  constructor(options?: ErrorOptions) {
    super('its transport is not supported; use a TCP or WebSocket address', options)
  }
}
