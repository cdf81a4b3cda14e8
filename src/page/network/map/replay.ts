/**
 * Computes the frames of a flood's replay. A real flood takes milliseconds, so replay time is measured in
 * hops. Pure.
 */
import type { QueryDelivery } from '../../../base/flood-layout.ts'
import type { Segment } from './labels.ts'
import { distance, type MapLayout, type NodeMarker, type Point } from './layout.ts'

export interface ReplayFrame {
  /** The segments that the query has travelled. */
  travelled: Segment[]
  /** The segments that the query has yet to travel. */
  ahead: Segment[]
  queries: { at: Point; turn: number }[]
  /** The routes of the responses that are in flight. */
  back: Segment[]
  responses: Point[]
}

/**
 * Limits on drawing duplicate queries: beyond the first few, a line is drawn only if it is short relative to
 * the map's height.
 */
const FEW_DUPLICATES = 6
const MAX_DUPLICATES = 30
const SHORT_FRACTION = 0.2

/** Returns the replay position at which the flood is over and the last response has arrived. */
export function replayLength(deliveries: readonly Pick<QueryDelivery, 'hops' | 'hits'>[]): number {
  return Math.max(1, ...deliveries.map(({ hops, hits }) => (hits > 0 ? 2 * hops : hops)))
}

export const wasReached = ({ hops }: Pick<NodeMarker, 'hops'>, moment: number): boolean => hops <= moment

export function frameAt({ marks }: MapLayout, moment: number): ReplayFrame {
  const frame: ReplayFrame = { travelled: [], ahead: [], queries: [], back: [], responses: [] }
  for (const mark of marks) {
    const { parent } = mark
    if (parent === undefined) continue
    if (wasReached(mark, moment)) {
      frame.travelled.push({ from: parent, to: mark })
      addResponse(frame, mark, moment - mark.hops)
      continue
    }
    const fraction = Math.max(0, moment - mark.hops + 1)
    const at = interpolate(parent, mark, fraction)
    frame.ahead.push({ from: at, to: mark })
    if (fraction === 0) continue
    frame.travelled.push({ from: parent, to: at })
    frame.queries.push({ at, turn: angleOf(parent, mark) })
  }
  return frame
}

/** @param hopsTravelled - the number of hops that the response has travelled */
function addResponse(frame: ReplayFrame, mark: NodeMarker, hopsTravelled: number): void {
  if (mark.hits === 0) return
  const lines: Segment[] = []
  for (let at = mark; at.parent !== undefined; at = at.parent) lines.push({ from: at, to: at.parent })
  const now = lines[Math.floor(hopsTravelled)]
  if (now === undefined) return
  frame.back.push(...lines)
  frame.responses.push(interpolate(now.from, now.to, hopsTravelled % 1))
}

/** Returns the queries that were dropped as duplicates, once per pair of nodes. */
export function duplicateDeliveries(
  { you, marks, rings }: MapLayout,
  deliveries: readonly QueryDelivery[]
): (Segment & { hops: number })[] {
  const byPeer = new Map([you, ...marks].map(mark => [mark.peer, mark]))
  const pairs = new Map<string, Segment & { hops: number }>()
  for (const { peer, from, hops, again } of deliveries) {
    const [a, b] = [byPeer.get(from), byPeer.get(peer)]
    if (!again || a === undefined || b === undefined || a === b || a === you || b === you) continue
    pairs.set([peer, from].sort().join(), { from: a, to: b, hops })
  }
  const short = 2 * SHORT_FRACTION * (rings.at(-1)?.ry ?? 0)
  return [...pairs.values()]
    .sort((a, b) => distance(a.from, a.to) - distance(b.from, b.to))
    .filter(({ from, to }, i) => i < FEW_DUPLICATES || (i < MAX_DUPLICATES && distance(from, to) <= short))
}

export function interpolate(a: Point, b: Point, fraction: number): Point {
  return { x: a.x + (b.x - a.x) * fraction, y: a.y + (b.y - a.y) * fraction }
}

/** Returns the direction from `a` to `b`, in degrees clockwise from the x axis. */
function angleOf(a: Point, b: Point): number {
  return (Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI
}
