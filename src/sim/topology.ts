/**
 * Generates the neighbour graph of a large virtual network.
 */
import type { Random } from '../base/ports.ts'
import type { TopologyName } from './options.ts'
import { PackedLists } from './packed-lists.ts'

export class Graph {
  readonly nodes: number
  readonly #neighbours: PackedLists

  /** @param edges - a flat list of the two endpoints of each edge, without duplicate edges */
  constructor(nodes: number, edges: readonly number[]) {
    this.nodes = nodes
    const others = Uint32Array.from(edges, (_, i) => edges[i ^ 1] as number)
    this.#neighbours = new PackedLists(Uint32Array.from(edges), others, nodes)
  }

  neighboursOf(node: number): Uint32Array {
    return this.#neighbours.get(node)
  }
}

/** The degree bounds of a real node, which dials up to 12 neighbours and accepts up to 32. */
export const MIN_DEGREE = 12
const MAX_DEGREE = 32
/**
 * The power-law degree distribution. The exponent was measured in Gnutella in 2001; the maximum is twice what
 * a real node accepts.
 */
const POWER_LAW = { exponent: 2.3, min: 4, max: 64 }

export function buildTopology(name: TopologyName, nodes: number, random: Random): Graph {
  const range = (length: number): number[] => Array.from({ length }, (_, i) => i)
  // With so few nodes, every node would be linked to every other.
  if (nodes <= MIN_DEGREE + 1 && (name === 'random' || name === 'power-law')) return complete(nodes)
  switch (name) {
    case 'line':
      return new Graph(
        nodes,
        range(Math.max(0, nodes - 1)).flatMap(i => [i, i + 1])
      )
    case 'ring':
      return new Graph(
        nodes,
        range(nodes < 3 ? nodes - 1 : nodes).flatMap(i => [i, (i + 1) % nodes])
      )
    case 'random':
      return withDegrees(
        range(nodes).map(() => MIN_DEGREE + Math.floor(random.next() * (MAX_DEGREE - MIN_DEGREE + 1))),
        random
      )
    case 'power-law':
      return withDegrees(
        range(nodes).map(() => powerLawDegree(random)),
        random
      )
  }
}

function powerLawDegree(random: Random): number {
  const { exponent, min, max } = POWER_LAW
  return Math.min(max, Math.floor(min * (1 - random.next()) ** (-1 / (exponent - 1))))
}

function complete(nodes: number): Graph {
  const edges: number[] = []
  for (let b = 1; b < nodes; b++) for (let a = 0; a < b; a++) edges.push(a, b)
  return new Graph(nodes, edges)
}

/**
 * Builds a graph by randomly pairing the edge endpoints of all nodes. Self-loops and duplicates are skipped,
 * so a few nodes get a lower degree.
 */
function withDegrees(degrees: readonly number[], random: Random): Graph {
  const ends = new Uint32Array(degrees.reduce((sum, degree) => sum + degree, 0))
  let at = 0
  for (const [node, degree] of degrees.entries()) {
    ends.fill(node, at, at + degree)
    at += degree
  }
  shuffle(ends, random)
  const edges: number[] = []
  const known = new Set<number>()
  for (let i = 0; i + 1 < ends.length; i += 2) {
    const a = Math.min(ends[i] as number, ends[i + 1] as number)
    const b = Math.max(ends[i] as number, ends[i + 1] as number)
    const pair = a * degrees.length + b
    if (a === b || known.has(pair)) continue
    known.add(pair)
    edges.push(a, b)
  }
  return new Graph(degrees.length, edges)
}

function shuffle(items: Uint32Array, random: Random): void {
  for (let i = items.length - 1; i > 0; i--) {
    const j = Math.floor(random.next() * (i + 1))
    const item = items[i] as number
    items[i] = items[j] as number
    items[j] = item
  }
}
