/** The interfaces through which the connection supervisor dials peers and opens search links. */
import type { PeerKey } from '../../base/ports.ts'
import type { PeerPath } from '../api/api.ts'

export interface ConnectedPeer {
  peer: PeerKey
  direction: 'inbound' | 'outbound'
  /** The time when the connection was opened, in ms since the epoch. */
  since: number
  /** Whether the peer has reported that it supports the p2pnode protocols. */
  speaks: boolean
  path: PeerPath
}

/** Lists, opens and closes connections, and stores peer addresses. */
export interface Contacts {
  list(): ConnectedPeer[]
  /** Dials an address, or a peer at its known addresses. */
  dial(
    target: { address?: string | undefined; peer?: PeerKey | undefined },
    signal: AbortSignal
  ): Promise<PeerKey>
  hangUp(peer: PeerKey): Promise<void>
  /** Returns the peers stored by earlier runs of this node. */
  storedPeers(): Promise<PeerKey[]>
  /** Stores peer addresses that the user supplied. */
  remember(peer: PeerKey, addresses: string[]): Promise<void>
  /**
   * Stores the acceptable addresses among those that another peer reported or that were discovered on the LAN.
   *
   * @returns false if none is acceptable
   */
  addDiscoveredAddresses(peer: PeerKey, addresses: string[], from: PeerKey | 'lan'): Promise<boolean>
  /** Deletes the addresses of an unreachable peer, unless this node has connected to it before. */
  forget(peer: PeerKey): Promise<void>
}

export type LinkOutcome = 'neighbour' | { refused: string; addresses: string[]; retryAfterS?: number }

/** The search links to neighbours that the supervisor manages. */
export interface SupervisedLinks {
  neighbours(): PeerKey[]
  open(peer: PeerKey, signal: AbortSignal): Promise<LinkOutcome>
}

/** `Contacts.dial` has no transport for the address, so a retry cannot succeed. */
export class UnsupportedTransportError extends Error {
  constructor(options?: ErrorOptions) {
    super('its transport is not supported; use a TCP or WebSocket address', options)
  }
}
