/**
 * Who becomes a neighbour, and which of two links between the same two nodes stays.
 */
import type { PeerKey } from '../../base/ports.ts'

/** Neighbours at most, whoever opened the link. */
export const MAX_NEIGHBOURS = 32
/** Two links crossed when the second one shows up within this time, ms. */
export const CROSSING_MS = 5_000

export interface LinkRequestState {
  isStruckOut: boolean
  isNeighbour: boolean
  neighbours: number
  maxNeighbours: number
}

/** Why a peer cannot be a neighbour now; undefined: it can. */
export function refusalOf(facts: LinkRequestState): 'blocked' | 'full' | undefined {
  if (facts.isStruckOut) return 'blocked'
  return !facts.isNeighbour && facts.neighbours >= facts.maxNeighbours ? 'full' : undefined
}

/** Our link to a peer, when that peer says Hello on another one. */
export interface OwnLink {
  /** Our Hello is out, and not answered yet. */
  isAsked: boolean
  /** How long ago the link that we opened was accepted, ms. */
  age: number | undefined
}

/**
 * Both sides opened a link at once: the one of the smaller PeerId stays. Ours counts as opened when its Hello is out; so
 * of two links exactly one is declined, whatever comes first.
 */
export function keepsOwnLink(self: PeerKey, peer: PeerKey, { isAsked, age }: OwnLink): boolean {
  return self < peer && (isAsked || (age !== undefined && age < CROSSING_MS))
}
