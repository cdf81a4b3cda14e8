/**
 * Lays out the map: this node in the centre, each hop in its own ring, and a gap at the top for the ring
 * labels. Single-pass and deterministic. Pure.
 */
import { layOutFlood, type QueryDelivery } from '../../../base/flood-layout.ts'
import { type CollapsedBranch, collapseTrace, HOP_RING_COUNT } from './collapse.ts'

export interface Point {
  x: number
  y: number
}

export interface NodeMarker extends CollapsedBranch, Point {
  radius: number
  /** The node that forwarded the query to this one. Undefined if the trace does not show it. */
  parent: NodeMarker | undefined
}

export interface HopRing {
  rx: number
  ry: number
}

export interface MapLayout {
  middle: Point
  /** The hop rings, innermost first. There are always three; a small network uses only the inner ones. */
  rings: HopRing[]
  you: NodeMarker
  marks: NodeMarker[]
}

export interface MapSize {
  width: number
  height: number
  /** Whether to use the phone layout, which is taller than wide and shows counts instead of names. */
  isNarrow: boolean
}

export const MAX_DOTS = 150
/** The radius of this node's avatar in the centre, in px. */
const YOU_RADIUS = { wide: 27, narrow: 21 }
const RADIUS = { near: 7.5, far: 5, least: 2.2 }
/**
 * The maximum and minimum aspect ratio (width / height) of a ring. Within this range, a ring has the aspect
 * ratio of the map's container.
 */
const ASPECT_RATIO = { wide: 1.4, narrow: 0.8 }
/** The margin around the rings, in px. */
const MARGIN = { wide: 34, narrow: 8 }
/** The fraction of each ring's circumference that stays empty at the top. */
const GAP = 0.13
/**
 * The outer edge of each ring (`RING_EDGES`) and the radius of its nodes (`DEPTHS`), as fractions of the
 * map's radius. Each row is for one maximum hop count.
 */
const RING_EDGES = [
  [0.66, 0.84, 1],
  [0.46, 0.82, 1],
  [0.45, 0.74, 1]
] as const
const DEPTHS = [[0.46], [0.32, 0.65], [0.315, 0.61, 0.87]] as const
/** The range of radii over which the last ring spreads its nodes if the trace has more hops than rings. */
const LAST_RING_RANGE = [0.8, 0.93] as const

/** @param deliveries - the query deliveries in the trace */
export function mapLayout(origin: string, deliveries: readonly QueryDelivery[], size: MapSize): MapLayout {
  const { width, height } = size
  const middle = { x: width / 2, y: height / 2 }
  const outer = outerRing(size)
  const capacity = {
    most: Math.min(MAX_DOTS, Math.floor(Math.min(outer.rx, outer.ry) * 0.5)),
    mostFolded: Math.floor(Math.min(outer.rx * 0.276, outer.ry * 0.376))
  }
  const branches = collapseTrace(origin, deliveries, capacity)
  const deepest = Math.max(1, ...branches.map(({ hops }) => hops))
  const ends = RING_EDGES[Math.min(HOP_RING_COUNT, deepest) - 1] as readonly number[]
  const rings = ends.map(end => ({ rx: outer.rx * end, ry: outer.ry * end }))

  const you: NodeMarker = {
    peer: origin,
    from: origin,
    hops: 0,
    hits: 0,
    again: false,
    count: 1,
    ...middle,
    radius: size.isNarrow ? YOU_RADIUS.narrow : YOU_RADIUS.wide,
    parent: undefined
  }
  const { positions } = layOutFlood(origin, branches)
  const byPeer = new Map<string, NodeMarker>([[origin, you]])
  for (const branch of branches) {
    const angle = positions.get(branch.peer)?.angle ?? 0
    const direction = (GAP / 2 + (angle / (2 * Math.PI)) * (1 - GAP) - 0.25) * 2 * Math.PI
    const depth = depthOf(branch.hops, deepest)
    const x = middle.x + outer.rx * depth * Math.cos(direction)
    const y = middle.y + outer.ry * depth * Math.sin(direction)
    const radius = branch.hops === 1 ? RADIUS.near : RADIUS.far
    byPeer.set(branch.peer, { ...branch, x, y, radius, parent: undefined })
  }
  const marks = [...byPeer.values()].filter(mark => mark !== you)
  for (const mark of marks) {
    const parent = byPeer.get(mark.from)
    if (parent !== undefined && parent.hops === mark.hops - 1) mark.parent = parent
    mark.radius = Math.max(RADIUS.least, Math.min(mark.radius, nearestDistance(mark, marks) / 2 - 1))
  }
  return { middle, rings, you, marks }
}

function outerRing({ width, height, isNarrow }: MapSize): HopRing {
  const margin = isNarrow ? MARGIN.narrow : MARGIN.wide
  const [half, high] = [Math.max(40, width / 2 - margin), Math.max(40, height / 2 - margin)]
  const shape = Math.max(ASPECT_RATIO.narrow, Math.min(ASPECT_RATIO.wide, half / high))
  const rx = Math.min(half, high * shape)
  return { rx, ry: rx / shape }
}

function depthOf(hops: number, deepest: number): number {
  if (deepest <= HOP_RING_COUNT) return DEPTHS[deepest - 1]?.[hops - 1] ?? 1
  if (hops < HOP_RING_COUNT) return DEPTHS[HOP_RING_COUNT - 1]?.[hops - 1] ?? 1
  return (
    LAST_RING_RANGE[0] +
    ((LAST_RING_RANGE[1] - LAST_RING_RANGE[0]) * (hops - HOP_RING_COUNT)) / (deepest - HOP_RING_COUNT)
  )
}

function nearestDistance(mark: NodeMarker, marks: readonly NodeMarker[]): number {
  return Math.min(...marks.filter(other => other !== mark).map(other => distance(mark, other)))
}

export function distance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y)
}
