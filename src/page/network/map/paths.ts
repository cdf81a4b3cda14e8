/**
 * Builds SVG path data, so that one element can draw many shapes of one kind. Pure.
 */
import type { Segment } from './labels.ts'
import type { HopRing, Point } from './layout.ts'
import type { ReplayFrame } from './replay.ts'

const n = (value: number): string => value.toFixed(1)

export function linesPath(lines: readonly Segment[]): string {
  return lines.map(({ from, to }) => `M${n(from.x)} ${n(from.y)}L${n(to.x)} ${n(to.y)}`).join('')
}

export function diamondPath({ x, y }: Point, radius: number): string {
  return `M${n(x - radius)} ${n(y)}L${n(x)} ${n(y - radius)}L${n(x + radius)} ${n(y)}L${n(x)} ${n(y + radius)}Z`
}

export function crossPath({ x, y }: Point, radius = 4): string {
  const [left, right, top, bottom] = [x - radius, x + radius, y - radius, y + radius].map(n)
  return `M${left} ${top}L${right} ${bottom}M${left} ${bottom}L${right} ${top}`
}

/** Returns a notched arrowhead with its tip at `at`. */
export function arrowPath({ at, turn }: ReplayFrame['queries'][number], size = 12): string {
  const angle = (turn * Math.PI) / 180
  const corner = (along: number, across: number): string => {
    const x = at.x + along * Math.cos(angle) - across * Math.sin(angle)
    const y = at.y + along * Math.sin(angle) + across * Math.cos(angle)
    return `${n(x)} ${n(y)}`
  }
  return `M${corner(0, 0)}L${corner(-size, size / 2)}L${corner(-size * 0.7, 0)}L${corner(-size, -size / 2)}Z`
}

/** Returns an ellipse distorted by two low-frequency sine waves, so that it resembles a coastline. */
export function ringPath(middle: Point, { rx, ry }: HopRing, seed: number): string {
  const points = Array.from({ length: 90 }, (_, i) => {
    const angle = (i / 90) * 2 * Math.PI
    const bent = 1 + 0.025 * Math.sin(2 * angle + seed) + 0.026 * Math.sin(3 * angle + 2 * seed + 1)
    return `${n(middle.x + rx * bent * Math.cos(angle))} ${n(middle.y + ry * bent * Math.sin(angle))}`
  })
  return `M${points.join('L')}Z`
}
