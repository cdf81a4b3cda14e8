/**
 * A flood is over in milliseconds. This is what its map shows at a moment of the replay, which counts in hops. Pure.
 */
import type { QueryDelivery } from '../../../base/flood-plan.ts'
import type { Segment } from './labels.ts'
import { distance, type MapLayout, type Mark, type Point } from './layout.ts'

export interface Frame {
  /** The question went here. */
  went: Segment[]
  /** It has not come here yet. */
  ahead: Segment[]
  questions: { at: Point; turn: number }[]
  /** Ways of answers that run back now. */
  back: Segment[]
  answers: Point[]
}

/** Copies to nodes that had the question already: many are drawn only where they are short, of the height of the map. */
const FEW_TWICE = 6
const MAX_TWICE = 30
const SHORT = 0.2

/** When the last answer is back. */
export function lastMoment(copies: readonly Pick<QueryDelivery, 'hops' | 'hits'>[]): number {
  return Math.max(1, ...copies.map(({ hops, hits }) => (hits > 0 ? 2 * hops : hops)))
}

export const wasReached = ({ hops }: Pick<Mark, 'hops'>, moment: number): boolean => hops <= moment

export function frameAt({ marks }: MapLayout, moment: number): Frame {
  const frame: Frame = { went: [], ahead: [], questions: [], back: [], answers: [] }
  for (const mark of marks) {
    const { parent } = mark
    if (parent === undefined) continue
    if (wasReached(mark, moment)) {
      frame.went.push({ from: parent, to: mark })
      answer(frame, mark, moment - mark.hops)
      continue
    }
    const part = Math.max(0, moment - mark.hops + 1)
    const at = interpolate(parent, mark, part)
    frame.ahead.push({ from: at, to: mark })
    if (part === 0) continue
    frame.went.push({ from: parent, to: at })
    frame.questions.push({ at, turn: turnOf(parent, mark) })
  }
  return frame
}

/** @param way - hops that the answer has made */
function answer(frame: Frame, mark: Mark, way: number): void {
  if (mark.hits === 0) return
  const lines: Segment[] = []
  for (let at = mark; at.parent !== undefined; at = at.parent) lines.push({ from: at, to: at.parent })
  const now = lines[Math.floor(way)]
  if (now === undefined) return
  frame.back.push(...lines)
  frame.answers.push(interpolate(now.from, now.to, way % 1))
}

/** Copies that were dropped because the node had the question already, each pair once. */
export function duplicateDeliveries(
  { you, marks, seas }: MapLayout,
  copies: readonly QueryDelivery[]
): (Segment & { hops: number })[] {
  const byPeer = new Map([you, ...marks].map(mark => [mark.peer, mark]))
  const pairs = new Map<string, Segment & { hops: number }>()
  for (const { peer, from, hops, again } of copies) {
    const [a, b] = [byPeer.get(from), byPeer.get(peer)]
    if (!again || a === undefined || b === undefined || a === b || a === you || b === you) continue
    pairs.set([peer, from].sort().join(), { from: a, to: b, hops })
  }
  const short = 2 * SHORT * (seas.at(-1)?.ry ?? 0)
  return [...pairs.values()]
    .sort((a, b) => distance(a.from, a.to) - distance(b.from, b.to))
    .filter(({ from, to }, i) => i < FEW_TWICE || (i < MAX_TWICE && distance(from, to) <= short))
}

export function interpolate(a: Point, b: Point, part: number): Point {
  return { x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part }
}

/** Degrees, clockwise from the right. */
function turnOf(a: Point, b: Point): number {
  return (Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI
}
