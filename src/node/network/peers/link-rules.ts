/**
 * Decides which peers become neighbours, and which of two simultaneous search links between the same nodes is
 * retained.
 */
import type { PeerKey } from '../../../base/ports.ts'

/** The maximum number of neighbours, inbound and outbound. */
export const MAX_NEIGHBOURS = 32
/** Two search links count as simultaneous if the second one is opened within this time, in ms. */
export const SIMULTANEOUS_OPEN_MS = 5_000

export interface LinkRequestState {
  isStruckOut: boolean
  isNeighbour: boolean
  neighbours: number
  maxNeighbours: number
}

/** Returns the reason for refusing a peer as a neighbour, or undefined if it can be accepted. */
export function linkRefusalReason(state: LinkRequestState): 'blocked' | 'full' | undefined {
  if (state.isStruckOut) return 'blocked'
  return !state.isNeighbour && state.neighbours >= state.maxNeighbours ? 'full' : undefined
}

/** The state of this node's outbound link to a peer when that peer sends Hello on another link. */
export interface OutboundLinkState {
  /** Whether this node has sent its Hello and is awaiting the response. */
  isHelloPending: boolean
  /** The time since the outbound link was accepted, in ms. */
  age: number | undefined
}

/**
 * Whether this node's link wins when both sides open one simultaneously. The link opened by the smaller
 * PeerId wins. A link counts as opened once its Hello is sent, so exactly one of the two is declined,
 * regardless of message order.
 */
export function outboundLinkWins(
  self: PeerKey,
  peer: PeerKey,
  { isHelloPending, age }: OutboundLinkState
): boolean {
  return self < peer && (isHelloPending || (age !== undefined && age < SIMULTANEOUS_OPEN_MS))
}
