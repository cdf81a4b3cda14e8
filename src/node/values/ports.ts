/**
 * What values and their sums need from the disk and the network.
 */
import type { AggregateStrike } from '../../aggregate/index.ts'
import type { PeerKey } from '../../base/ports.ts'
import type { NeighbourView } from '../../search/index.ts'
import type { AggregateMessage } from '../../wire/aggregate-message.ts'

/** Whom this node asks, and who asks it. */
export interface AggregateNeighbours {
  neighbours(): NeighbourView[]
  strike(peer: PeerKey, reason: AggregateStrike): void
  onJoin(handler: (peer: PeerKey) => void): void
  onLeave(handler: (peer: PeerKey) => void): void
}

/** Messages to and from them. */
export interface AggregateLinks {
  /** False: the link is gone or has no room. */
  send(peer: PeerKey, message: AggregateMessage): boolean
  onMessage(handler: (peer: PeerKey, message: AggregateMessage) => void): void
  /** What the peer was sent and has not answered, it will not answer. */
  onBroken(handler: (peer: PeerKey) => void): void
}

/** Signatures of statements. */
export interface StatementSeal {
  sign(bytes: Uint8Array): Uint8Array
  /** Never rejects. */
  verify(peer: PeerKey, bytes: Uint8Array, signature: Uint8Array): Promise<boolean>
}
