/**
 * Where the nodes of a flood lie in its picture: the asker in the middle, each other on the ring of its hops.
 */

/** A copy of the query that came to `peer`. */
export interface QueryDelivery {
  peer: string
  from: string
  /** Links from the asker, from 1. */
  hops: number
  hits: number
  /** It had the query already. */
  again: boolean
}

/** Between two rings, at least. */
const RING = 90
/** Between two dots of one ring, at least. */
const BETWEEN = 26

export interface NodePosition {
  x: number
  y: number
  angle: number
  hops: number
  hits: number
  /** Whose sector it lies in; the asker has none. */
  from: string | undefined
}

export interface FloodPlan {
  asker: string
  /** By PeerId, the asker first. */
  places: ReadonlyMap<string, NodePosition>
  rings: number
  /** From one ring to the next. */
  ring: number
}

type Children = ReadonlyMap<string, readonly QueryDelivery[]>

/** Every node has a sector of its parent's, as wide as it and what is behind it need. */
export function floodPlan(asker: string, visits: readonly QueryDelivery[]): FloodPlan {
  const children = childrenOf(asker, visits)
  const room = roomOf(asker, 0, children, new Set())
  const ring = Math.max(RING, (BETWEEN * room) / (2 * Math.PI))
  const places = new Map<string, NodePosition>()
  const put = (
    { peer, hops, hits }: Pick<QueryDelivery, 'peer' | 'hops' | 'hits'>,
    from: string | undefined,
    start: number,
    end: number
  ): void => {
    if (places.has(peer)) return
    const angle = (start + end) / 2
    const radius = hops * ring
    places.set(peer, { x: radius * Math.cos(angle), y: radius * Math.sin(angle), angle, hops, hits, from })
    const below = children.get(peer) ?? []
    const rooms = below.map(child => roomOf(child.peer, child.hops, children, new Set([peer])))
    const sum = rooms.reduce((a, b) => a + b, 0)
    let left = start
    for (const [i, child] of below.entries()) {
      const right = left + ((end - start) * (rooms[i] as number)) / sum
      put(child, peer, left, right)
      left = right
    }
  }
  put({ peer: asker, hops: 0, hits: 0 }, undefined, 0, 2 * Math.PI)
  const rings = Math.max(1, ...[...places.values()].map(({ hops }) => hops))
  return { asker, places, rings, ring }
}

function childrenOf(asker: string, visits: readonly QueryDelivery[]): Children {
  const first = visits.filter(({ again }) => !again)
  const known = new Set([asker, ...first.map(({ peer }) => peer)])
  const children = new Map<string, QueryDelivery[]>()
  for (const visit of first) {
    // A report that got lost leaves nodes without a parent in the picture: they hang on the asker.
    const from = known.has(visit.from) ? visit.from : asker
    children.set(from, [...(children.get(from) ?? []), visit])
  }
  return children
}

/**
 * The arc that a node and all behind it need, as a share of the first ring: the same dot takes half of it on the second.
 * `above`: who tells of a circle is not followed.
 */
function roomOf(peer: string, hops: number, children: Children, above: Set<string>): number {
  const own = hops === 0 ? 1 : 1 / hops
  if (above.has(peer)) return own
  above.add(peer)
  const below = children.get(peer) ?? []
  return Math.max(
    own,
    below.reduce((sum, child) => sum + roomOf(child.peer, child.hops, children, above), 0)
  )
}
