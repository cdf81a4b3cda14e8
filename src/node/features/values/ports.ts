/**
 * The network and signing ports that aggregate queries need.
 */
import type { AggregateStrikeReason } from '../../../aggregate/index.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { NeighbourView } from '../../../search/index.ts'
import type { AggregateMessage } from '../../../wire/aggregate-message.ts'

/** The neighbours with which this node exchanges aggregate queries. */
export interface AggregateNeighbours {
  neighbours(): NeighbourView[]
  strike(peer: PeerKey, reason: AggregateStrikeReason): void
  onJoin(handler: (peer: PeerKey) => void): void
  onLeave(handler: (peer: PeerKey) => void): void
}

/** Sends and receives aggregate messages over links to neighbours. */
export interface AggregateLinks {
  /** Returns false if the peer is not a neighbour, or the link is closed or its queue is full. */
  send(peer: PeerKey, message: AggregateMessage): boolean
  onMessage(handler: (peer: PeerKey, message: AggregateMessage) => void): void
  /**
   * Registers a handler for broken links to neighbours. The peer will not respond to any outstanding message.
   */
  onLinkBroken(handler: (peer: PeerKey) => void): void
}

/** Signs and verifies the statements in which nodes contribute their values to an aggregate query. */
export interface StatementSigner {
  sign(bytes: Uint8Array): Uint8Array
  /** Whether `signature` is the peer's signature of `bytes`. Never rejects. */
  verify(peer: PeerKey, bytes: Uint8Array, signature: Uint8Array): Promise<boolean>
}
