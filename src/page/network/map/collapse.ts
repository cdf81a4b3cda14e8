/**
 * What a trace names, and no more of it than a picture can show: the rest becomes one number a branch and sea. Pure.
 */
import type { QueryDelivery } from '../../../base/flood-plan.ts'

export interface CollapsedBranch extends QueryDelivery {
  /** Computers that are drawn as this one mark. 1: itself. */
  count: number
}

/** Each has its own hop; the last holds all that is further. */
export const HOP_RINGS = 3

/** A name that no peer has. */
const folded = (peer: string, hops: number): string => `${peer} ${hops}`

/**
 * Each node once, near ones first and by their ids, so that everybody keeps their place.
 *
 * @param most - marks when nobody is left out
 * @param mostFolded - marks when numbers stand for the rest, which need more room
 */
export function collapseTrace(
  asker: string,
  copies: readonly QueryDelivery[],
  { most, mostFolded }: { most: number; mostFolded: number }
): CollapsedBranch[] {
  const byPeer = new Map<string, QueryDelivery>()
  for (const copy of copies)
    if (!copy.again && copy.peer !== asker && !byPeer.has(copy.peer)) byPeer.set(copy.peer, copy)
  const all = [...byPeer.values()].sort((a, b) => a.hops - b.hops || (a.peer < b.peer ? -1 : 1))
  if (all.length <= most) return all.map(copy => ({ ...copy, count: 1 }))

  const isNear = (hops: number): QueryDelivery[] => all.filter(copy => copy.hops <= hops)
  const near = isNear(2).length <= mostFolded ? isNear(2) : isNear(1)
  const shown = new Set(near.slice(0, mostFolded).map(({ peer }) => peer))
  const shownAbove = (copy: QueryDelivery): { hidden: string[]; above: string } => {
    const hidden: string[] = []
    let at: QueryDelivery | undefined = copy
    // A chain of lies may lead back to itself.
    while (at !== undefined && !shown.has(at.peer) && !hidden.includes(at.peer)) {
      hidden.push(at.peer)
      at = byPeer.get(at.from)
    }
    return { hidden, above: at !== undefined && shown.has(at.peer) ? at.peer : asker }
  }
  for (const copy of all.filter(({ hits }) => hits > 0)) {
    const { hidden } = shownAbove(copy)
    if (shown.size + hidden.length <= mostFolded) for (const peer of hidden) shown.add(peer)
  }
  const marks = new Map<string, CollapsedBranch>()
  for (const copy of all) {
    if (shown.has(copy.peer)) {
      marks.set(copy.peer, { ...copy, count: 1 })
      continue
    }
    // Nearer ones come first, so the number of the sea before this one is there already.
    const { above } = shownAbove(copy)
    const hops = Math.min(HOP_RINGS, copy.hops)
    const before = folded(above, hops - 1)
    const peer = folded(above, hops)
    const count = (marks.get(peer)?.count ?? 0) + 1
    marks.set(peer, { peer, from: marks.has(before) ? before : above, hops, hits: 0, again: false, count })
  }
  return [...marks.values()]
}
