/**
 * Network topologies: undirected edges between nodes 0 to n - 1. The node with the larger index dials.
 */
import type { Random } from '../base/ports.ts'
import { sample } from '../base/random.ts'

export type Edge = readonly [number, number]
/** Returns the edges of a network of `nodes` nodes. */
export type Topology = (nodes: number, random: Random) => Edge[]

/** Links each node to the next. */
export const line: Topology = nodes =>
  Array.from({ length: Math.max(0, nodes - 1) }, (_, i) => [i, i + 1] as const)

/** A line topology with an extra link between the first and last nodes. */
export const ring: Topology = (nodes, random) =>
  nodes < 3 ? line(nodes, random) : [...line(nodes, random), [0, nodes - 1]]

/** Links every node to node 0. */
export const star: Topology = nodes =>
  Array.from({ length: Math.max(0, nodes - 1) }, (_, i) => [0, i + 1] as const)

/** Links every pair of nodes. */
export const complete: Topology = nodes => {
  const edges: Edge[] = []
  for (let b = 1; b < nodes; b++) for (let a = 0; a < b; a++) edges.push([a, b])
  return edges
}

/**
 * Links each node to `degree` random earlier nodes, or to all if there are fewer. The graph is connected,
 * with a mean degree of about 2 x `degree`.
 */
export function random(degree: number): Topology {
  return (nodes, rng) => {
    const edges: Edge[] = []
    for (let b = 1; b < nodes; b++) {
      const earlier = Array.from({ length: b }, (_, a) => a)
      for (const a of sample(earlier, degree, rng)) edges.push([a, b])
    }
    return edges
  }
}

/**
 * Returns each edge once, with its lower index first.
 *
 * @throws RangeError for an edge that does not link two nodes of the network
 */
export function orderedEdges(edges: Iterable<Edge>, nodes: number): Edge[] {
  const isNode = (index: number): boolean => Number.isInteger(index) && index >= 0 && index < nodes
  const ordered = new Map<string, Edge>()

  for (const [a, b] of edges) {
    if (!isNode(a) || !isNode(b) || a === b)
      throw new RangeError(`the edge [${a}, ${b}] must link two different nodes from 0 to ${nodes - 1}`)
    const edge: Edge = a < b ? [a, b] : [b, a]
    ordered.set(String(edge), edge)
  }
  return [...ordered.values()]
}
