/**
 * A sweep is the flood of a large network. It has no budget and no reports. Each node asks a few neighbours, its feeders, to send it
 * every sweep, so it receives that many copies whatever its number of neighbours. Rules: ../../wire/SPEC.md, "Sweeps".
 */
import type { Query } from '../../wire/search-message.ts'
import { FEEDERS, FORWARDED_SWEEP_COST, OWN_SWEEP_COST } from '../constants.ts'
import type { NeighbourInfo } from './actions.ts'

/** `lot` is drawn at random for each link. Choosing by age or speed would split the network into islands. */
type Candidate = Pick<NeighbourInfo, 'wantsSweeps'> & { lot: number }

/** Whether to ask this neighbour for every sweep. @param links - all neighbours */
export function isFeeder({ lot }: Candidate, links: readonly Candidate[]): boolean {
  return links.filter(other => other.wantsSweeps !== undefined && other.lot < lot).length < FEEDERS
}

/** Nodes of 0.5.0 and earlier answer a sweep, but do not forward it. More than a third of the neighbours must. */
export function canSweep(neighbours: readonly Pick<NeighbourInfo, 'wantsSweeps'>[]): boolean {
  return 3 * neighbours.filter(({ wantsSweeps }) => wantsSweeps !== undefined).length > neighbours.length
}

export function isSweep({ receipts }: Pick<Query, 'receipts'>): boolean {
  return receipts?.sweep !== undefined
}

/** What a copy of any query takes from the rate of its link. */
export function costOf(copy: Pick<Query, 'budget' | 'hops' | 'receipts'>): number {
  if (!isSweep(copy)) return 1 + copy.budget
  return copy.budget + (copy.hops === 0 ? OWN_SWEEP_COST : FORWARDED_SWEEP_COST)
}
