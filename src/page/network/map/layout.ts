/**
 * Where everybody lies on the map: you in the middle, each hop in its own sea, nobody above the middle, where the seas have their
 * names. One pass, and the same for the same input. Pure.
 */
import { floodPlan, type QueryDelivery } from '../../../base/flood-plan.ts'
import { type CollapsedBranch, collapseTrace, HOP_RINGS } from './collapse.ts'

export interface Point {
  x: number
  y: number
}

export interface Mark extends CollapsedBranch, Point {
  radius: number
  /** Who passed the question on to it; undefined: the trace does not say. */
  parent: Mark | undefined
}

export interface HopRing {
  rx: number
  ry: number
}

export interface MapLayout {
  middle: Point
  /** From the nearest. There are always three: a small network lies in the near ones. */
  seas: HopRing[]
  you: Mark
  marks: Mark[]
}

export interface MapSize {
  width: number
  height: number
  /** A phone: higher than wide, and with counts instead of names. */
  isNarrow: boolean
}

export const MAX_DOTS = 150
/** Of the island in the middle, px. */
const YOU_RADIUS = { wide: 27, narrow: 21 }
const RADIUS = { near: 7.5, far: 5, least: 2.2 }
/** Width of a sea by its height, at most and at least: between them it is as its box. */
const SHAPE = { wide: 1.4, narrow: 0.8 }
/** Around the seas, px. */
const MARGIN = { wide: 34, narrow: 8 }
/** The part of each turn that stays free at the top. */
const GAP = 0.13
/** By the deepest hop: where each sea ends, and where its computers lie, of the whole. */
const ENDS = [
  [0.66, 0.84, 1],
  [0.46, 0.82, 1],
  [0.45, 0.74, 1]
] as const
const DEPTHS = [[0.46], [0.32, 0.65], [0.315, 0.61, 0.87]] as const
/** The last sea holds all that is further: from here to there. */
const FURTHER = [0.8, 0.93] as const

/** @param copies - as the trace tells of them */
export function mapLayout(asker: string, copies: readonly QueryDelivery[], size: MapSize): MapLayout {
  const { width, height } = size
  const middle = { x: width / 2, y: height / 2 }
  const whole = wholeSea(size)
  const room = {
    most: Math.min(MAX_DOTS, Math.floor(Math.min(whole.rx, whole.ry) * 0.5)),
    mostFolded: Math.floor(Math.min(whole.rx * 0.276, whole.ry * 0.376))
  }
  const branches = collapseTrace(asker, copies, room)
  const deepest = Math.max(1, ...branches.map(({ hops }) => hops))
  const ends = ENDS[Math.min(HOP_RINGS, deepest) - 1] as readonly number[]
  const seas = ends.map(end => ({ rx: whole.rx * end, ry: whole.ry * end }))

  const you: Mark = {
    peer: asker,
    from: asker,
    hops: 0,
    hits: 0,
    again: false,
    count: 1,
    ...middle,
    radius: size.isNarrow ? YOU_RADIUS.narrow : YOU_RADIUS.wide,
    parent: undefined
  }
  const { places } = floodPlan(asker, branches)
  const byPeer = new Map<string, Mark>([[asker, you]])
  for (const branch of branches) {
    const angle = places.get(branch.peer)?.angle ?? 0
    const turn = (GAP / 2 + (angle / (2 * Math.PI)) * (1 - GAP) - 0.25) * 2 * Math.PI
    const depth = depthOf(branch.hops, deepest)
    const x = middle.x + whole.rx * depth * Math.cos(turn)
    const y = middle.y + whole.ry * depth * Math.sin(turn)
    const radius = branch.hops === 1 ? RADIUS.near : RADIUS.far
    byPeer.set(branch.peer, { ...branch, x, y, radius, parent: undefined })
  }
  const marks = [...byPeer.values()].filter(mark => mark !== you)
  for (const mark of marks) {
    const parent = byPeer.get(mark.from)
    if (parent !== undefined && parent.hops === mark.hops - 1) mark.parent = parent
    mark.radius = Math.max(RADIUS.least, Math.min(mark.radius, nearest(mark, marks) / 2 - 1))
  }
  return { middle, seas, you, marks }
}

function wholeSea({ width, height, isNarrow }: MapSize): HopRing {
  const margin = isNarrow ? MARGIN.narrow : MARGIN.wide
  const [half, high] = [Math.max(40, width / 2 - margin), Math.max(40, height / 2 - margin)]
  const shape = Math.max(SHAPE.narrow, Math.min(SHAPE.wide, half / high))
  const rx = Math.min(half, high * shape)
  return { rx, ry: rx / shape }
}

function depthOf(hops: number, deepest: number): number {
  if (deepest <= HOP_RINGS) return DEPTHS[deepest - 1]?.[hops - 1] ?? 1
  if (hops < HOP_RINGS) return DEPTHS[HOP_RINGS - 1]?.[hops - 1] ?? 1
  return FURTHER[0] + ((FURTHER[1] - FURTHER[0]) * (hops - HOP_RINGS)) / (deepest - HOP_RINGS)
}

function nearest(mark: Mark, marks: readonly Mark[]): number {
  return Math.min(
    Number.POSITIVE_INFINITY,
    ...marks.map(other => (other === mark ? Number.POSITIVE_INFINITY : distance(mark, other)))
  )
}

export function distance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y)
}
