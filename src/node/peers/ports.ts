/**
 * What it takes to stay connected.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { PeerPath } from '../api/api.ts'

export interface ConnectedPeer {
  peer: PeerKey
  direction: 'inbound' | 'outbound'
  /** ms since the epoch. */
  since: number
  /** It told us that it speaks our protocols. */
  speaks: boolean
  path: PeerPath
}

/** Open connections, and what it takes to have more. */
export interface Contacts {
  list(): ConnectedPeer[]
  /** Dials an address, or a peer by the addresses that are known. */
  dial(
    target: { address?: string | undefined; peer?: PeerKey | undefined },
    signal: AbortSignal
  ): Promise<PeerKey>
  hangUp(peer: PeerKey): Promise<void>
  /** Peers of earlier runs. */
  remembered(): Promise<PeerKey[]>
  /** Keeps addresses of a peer that the user gave. */
  remember(peer: PeerKey, addresses: string[]): Promise<void>
  /**
   * Keeps of the addresses that somebody else told, or that were heard on the LAN, those that may be believed.
   *
   * @returns false when there are none
   */
  learn(peer: PeerKey, addresses: string[], from: PeerKey | 'lan'): Promise<boolean>
  /** Nobody answers at the addresses of this peer: they go, unless we have met there. */
  forget(peer: PeerKey): Promise<void>
}

export type LinkOutcome = 'neighbour' | { refused: string; addresses: string[]; retryAfterS?: number }

/** Links to neighbours. */
export interface SupervisedLinks {
  neighbours(): PeerKey[]
  open(peer: PeerKey, signal: AbortSignal): Promise<LinkOutcome>
}
