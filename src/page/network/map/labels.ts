/**
 * Positions labels beside their dots. Of eight candidate positions, the one crossed by the fewest lines wins.
 * A label that fits nowhere is omitted. Pure.
 */
import type { Point } from './layout.ts'

export interface Box extends Point {
  width: number
  height: number
}

export interface LabelRequest {
  key: string
  at: Point
  /** The radius of the node marker that the label belongs to. */
  radius: number
  width: number
}

export interface Segment {
  from: Point
  to: Point
}

export const LABEL_HEIGHT = 18
/** The gap between a dot and its label, in px. */
const LABEL_GAP = 5
/**
 * Candidate positions in order of preference: right and left are the easiest to read, the corners the
 * hardest.
 */
const POSITIONS = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1]
] as const

/**
 * @param requests - the labels to position, most important first
 * @param taken - areas that a label must not cover
 * @param lines - lines that a label avoids if possible
 */
export function positionLabels(
  requests: readonly LabelRequest[],
  { taken, lines, within }: { taken: readonly Box[]; lines: readonly Segment[]; within: Box }
): Map<string, Box> {
  const occupied = [...taken]
  const labels = new Map<string, Box>()
  for (const request of requests) {
    let best: { box: Box; cost: number } | undefined
    for (const [i, [right, down]] of POSITIONS.entries()) {
      const box = boxAt(request, right, down)
      if (!isInside(box, within) || occupied.some(other => boxesOverlap(box, other))) continue
      const cost = lines.filter(line => segmentCrossesBox(line, box)).length + i / 10
      if (best === undefined || cost < best.cost) best = { box, cost }
    }
    if (best === undefined) continue
    occupied.push(best.box)
    labels.set(request.key, best.box)
  }
  return labels
}

function boxAt({ at, radius, width }: LabelRequest, right: number, down: number): Box {
  const isCorner = right !== 0 && down !== 0
  const gap = (radius + LABEL_GAP) * (isCorner ? 0.7 : 1)
  const x = right === 0 ? at.x - width / 2 : right > 0 ? at.x + gap : at.x - gap - width
  const y = down === 0 ? at.y - LABEL_HEIGHT / 2 : down > 0 ? at.y + gap : at.y - gap - LABEL_HEIGHT
  return { x, y, width, height: LABEL_HEIGHT }
}

/** Returns the items that do not overlap an item already accepted. Earlier items take precedence. */
export function withoutOverlaps<Item extends Point & { width: number }>(items: readonly Item[]): Item[] {
  const occupied: Box[] = []
  return items.filter(item => {
    const box = boxAround(item, item.width, LABEL_HEIGHT - 4)
    if (occupied.some(other => boxesOverlap(box, other))) return false
    occupied.push(box)
    return true
  })
}

export function boxAround({ x, y }: Point, width: number, height = width): Box {
  return { x: x - width / 2, y: y - height / 2, width, height }
}

export function boxesOverlap(a: Box, b: Box): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height
}

function isInside(box: Box, within: Box): boolean {
  return (
    box.x >= within.x &&
    box.y >= within.y &&
    box.x + box.width <= within.x + within.width &&
    box.y + box.height <= within.y + within.height
  )
}

/** Whether the segment crosses the box. Clips the segment against each side in turn. */
export function segmentCrossesBox({ from, to }: Segment, box: Box): boolean {
  const [dx, dy] = [to.x - from.x, to.y - from.y]
  let [start, end] = [0, 1]
  for (const [direction, distance] of [
    [-dx, from.x - box.x],
    [dx, box.x + box.width - from.x],
    [-dy, from.y - box.y],
    [dy, box.y + box.height - from.y]
  ] as const) {
    if (direction === 0 && distance < 0) return false
    if (direction < 0) start = Math.max(start, distance / direction)
    if (direction > 0) end = Math.min(end, distance / direction)
  }
  return start < end
}
