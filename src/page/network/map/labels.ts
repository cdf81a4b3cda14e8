/**
 * Names beside their dots: eight places are tried, and the emptiest wins. What finds no place is left out. Pure.
 */
import type { Point } from './layout.ts'

export interface Box extends Point {
  width: number
  height: number
}

export interface LabelRequest {
  key: string
  at: Point
  /** Of the dot. */
  radius: number
  width: number
}

export interface Segment {
  from: Point
  to: Point
}

export const LABEL_HEIGHT = 18
/** Between a dot and its name, px. */
const BESIDE = 5
/** Right and left read best, the corners least. */
const PLACES = [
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
 * @param wishes - the most important first
 * @param taken - what no name may cover
 * @param lines - what a name had better not cover
 */
export function placeLabels(
  wishes: readonly LabelRequest[],
  { taken, lines, within }: { taken: readonly Box[]; lines: readonly Segment[]; within: Box }
): Map<string, Box> {
  const full = [...taken]
  const labels = new Map<string, Box>()
  for (const wish of wishes) {
    let best: { box: Box; cost: number } | undefined
    for (const [i, [right, down]] of PLACES.entries()) {
      const box = boxAt(wish, right, down)
      if (!isInside(box, within) || full.some(other => overlap(box, other))) continue
      const cost = lines.filter(line => crosses(line, box)).length + i / 10
      if (best === undefined || cost < best.cost) best = { box, cost }
    }
    if (best === undefined) continue
    full.push(best.box)
    labels.set(wish.key, best.box)
  }
  return labels
}

function boxAt({ at, radius, width }: LabelRequest, right: number, down: number): Box {
  const isCorner = right !== 0 && down !== 0
  const gap = (radius + BESIDE) * (isCorner ? 0.7 : 1)
  const x = right === 0 ? at.x - width / 2 : right > 0 ? at.x + gap : at.x - gap - width
  const y = down === 0 ? at.y - LABEL_HEIGHT / 2 : down > 0 ? at.y + gap : at.y - gap - LABEL_HEIGHT
  return { x, y, width, height: LABEL_HEIGHT }
}

/** Those that have room in their own place, the first ones first. */
export function withoutOverlaps<Item extends Point & { width: number }>(items: readonly Item[]): Item[] {
  const full: Box[] = []
  return items.filter(item => {
    const box = boxAround(item, item.width, LABEL_HEIGHT - 4)
    if (full.some(other => overlap(box, other))) return false
    full.push(box)
    return true
  })
}

export function boxAround({ x, y }: Point, width: number, height = width): Box {
  return { x: x - width / 2, y: y - height / 2, width, height }
}

export function overlap(a: Box, b: Box): boolean {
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

/** Cuts the line down to the part inside the box, one side after the other. */
export function crosses({ from, to }: Segment, box: Box): boolean {
  const [dx, dy] = [to.x - from.x, to.y - from.y]
  let [start, end] = [0, 1]
  for (const [way, room] of [
    [-dx, from.x - box.x],
    [dx, box.x + box.width - from.x],
    [-dy, from.y - box.y],
    [dy, box.y + box.height - from.y]
  ] as const) {
    if (way === 0 && room < 0) return false
    if (way < 0) start = Math.max(start, room / way)
    if (way > 0) end = Math.min(end, room / way)
  }
  return start < end
}
