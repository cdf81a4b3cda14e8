/**
 * Reduces a query trace to as many nodes as the map can show. The remaining nodes collapse into one count per
 * forwarding branch and hop ring. Pure.
 */
import type { QueryDelivery } from '../../../base/flood-layout.ts'

export interface CollapsedBranch extends QueryDelivery {
  /** The number of nodes that this map marker represents; 1 for a single node. */
  count: number
}

/** The number of rings on the map, one per hop. The last ring also holds all more distant nodes. */
export const HOP_RING_COUNT = 3

/** Returns the id of a marker for collapsed nodes, which cannot collide with a peer id. */
const collapsedId = (peer: string, hops: number): string => `${peer} ${hops}`

/**
 * Returns the markers to draw. Each node appears once, sorted by hops and then by id, so that positions are
 * stable.
 *
 * @param most - the maximum number of markers if nothing is collapsed
 * @param mostFolded - the maximum number of individual nodes otherwise, because the counts need more space
 */
export function collapseTrace(
  origin: string,
  deliveries: readonly QueryDelivery[],
  { most, mostFolded }: { most: number; mostFolded: number }
): CollapsedBranch[] {
  const byPeer = new Map<string, QueryDelivery>()
  for (const delivery of deliveries)
    if (!delivery.again && delivery.peer !== origin && !byPeer.has(delivery.peer))
      byPeer.set(delivery.peer, delivery)
  const all = [...byPeer.values()].sort((a, b) => a.hops - b.hops || (a.peer < b.peer ? -1 : 1))
  if (all.length <= most) return all.map(delivery => ({ ...delivery, count: 1 }))

  const withinHops = (hops: number): QueryDelivery[] => all.filter(delivery => delivery.hops <= hops)
  const near = withinHops(2).length <= mostFolded ? withinHops(2) : withinHops(1)
  const shown = new Set(near.slice(0, mostFolded).map(({ peer }) => peer))
  const shownAncestor = (delivery: QueryDelivery): { hidden: string[]; above: string } => {
    const hidden: string[] = []
    let at: QueryDelivery | undefined = delivery
    // A forged trace may contain a cycle.
    while (at !== undefined && !shown.has(at.peer) && !hidden.includes(at.peer)) {
      hidden.push(at.peer)
      at = byPeer.get(at.from)
    }
    return { hidden, above: at !== undefined && shown.has(at.peer) ? at.peer : origin }
  }
  for (const delivery of all.filter(({ hits }) => hits > 0)) {
    const { hidden } = shownAncestor(delivery)
    if (shown.size + hidden.length <= mostFolded) for (const peer of hidden) shown.add(peer)
  }
  const marks = new Map<string, CollapsedBranch>()
  for (const delivery of all) {
    if (shown.has(delivery.peer)) {
      marks.set(delivery.peer, { ...delivery, count: 1 })
      continue
    }
    // Nodes are sorted by hops, so the collapsed marker of the previous ring, if any, already exists.
    const { above } = shownAncestor(delivery)
    const hops = Math.min(HOP_RING_COUNT, delivery.hops)
    const before = collapsedId(above, hops - 1)
    const peer = collapsedId(above, hops)
    const count = (marks.get(peer)?.count ?? 0) + 1
    marks.set(peer, { peer, from: marks.has(before) ? before : above, hops, hits: 0, again: false, count })
  }
  return [...marks.values()]
}
