/**
 * Radial layout of a query flood: the originator in the centre, and every other node on the ring for its hop
 * count.
 */

/** One delivery of the query to `peer`. */
export interface QueryDelivery {
  peer: string
  from: string
  /** The number of hops from the originator, starting at 1. */
  hops: number
  hits: number
  /** Whether the peer had already received the query. */
  again: boolean
}

/** Minimum distance between two rings in the diagram of a query flood, which has one ring per hop count. */
const MIN_RING_GAP = 90
/** Minimum distance between two nodes on the same ring. */
const MIN_NODE_GAP = 26

export interface NodePosition {
  x: number
  y: number
  angle: number
  hops: number
  hits: number
  /** The parent node, whose sector contains this node. Undefined for the originator. */
  from: string | undefined
}

export interface FloodLayout {
  asker: string
  /** The node positions by PeerId, the originator first. */
  positions: ReadonlyMap<string, NodePosition>
  rings: number
  /** The distance between consecutive rings. */
  ring: number
}

type Children = ReadonlyMap<string, readonly QueryDelivery[]>

/**
 * Computes the layout. Each node gets a part of its parent's sector, in proportion to the arc that its
 * subtree needs.
 */
export function layOutFlood(asker: string, visits: readonly QueryDelivery[]): FloodLayout {
  const children = childrenOf(asker, visits)
  const totalArc = arcOf(asker, 0, children, new Set())
  const ring = Math.max(MIN_RING_GAP, (MIN_NODE_GAP * totalArc) / (2 * Math.PI))
  const positions = new Map<string, NodePosition>()
  const put = (
    { peer, hops, hits }: Pick<QueryDelivery, 'peer' | 'hops' | 'hits'>,
    from: string | undefined,
    start: number,
    end: number
  ): void => {
    if (positions.has(peer)) return
    const angle = (start + end) / 2
    const radius = hops * ring
    positions.set(peer, { x: radius * Math.cos(angle), y: radius * Math.sin(angle), angle, hops, hits, from })
    const below = children.get(peer) ?? []
    const arcs = below.map(child => arcOf(child.peer, child.hops, children, new Set([peer])))
    const sum = arcs.reduce((a, b) => a + b, 0)
    let left = start
    for (const [i, child] of below.entries()) {
      const right = left + ((end - start) * (arcs[i] as number)) / sum
      put(child, peer, left, right)
      left = right
    }
  }
  put({ peer: asker, hops: 0, hits: 0 }, undefined, 0, 2 * Math.PI)
  const rings = Math.max(1, ...[...positions.values()].map(({ hops }) => hops))
  return { asker, positions, rings, ring }
}

function childrenOf(asker: string, visits: readonly QueryDelivery[]): Children {
  const first = visits.filter(({ again }) => !again)
  const known = new Set([asker, ...first.map(({ peer }) => peer)])
  const children = new Map<string, QueryDelivery[]>()
  for (const visit of first) {
    // If a lost query delivery report leaves a node without a known parent, the node is attached to the
    // originator.
    const from = known.has(visit.from) ? visit.from : asker
    children.set(from, [...(children.get(from) ?? []), visit])
  }
  return children
}

/**
 * Returns the arc that a node's subtree needs. The unit is the angle that one node takes on the first ring; a
 * node on the second ring takes half of that.
 *
 * @param visited - guards against cycles in the peers' reports
 */
function arcOf(peer: string, hops: number, children: Children, visited: Set<string>): number {
  const own = hops === 0 ? 1 : 1 / hops
  if (visited.has(peer)) return own
  visited.add(peer)
  const below = children.get(peer) ?? []
  return Math.max(
    own,
    below.reduce((sum, child) => sum + arcOf(child.peer, child.hops, children, visited), 0)
  )
}
