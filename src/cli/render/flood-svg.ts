/**
 * A flood as a picture: rings are hops, lines are copies of the query, a dashed one found somebody who had it already.
 */
import { type FloodPlan, floodPlan, type NodePosition } from '../../base/flood-plan.ts'
import type { Visit } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import { safe, shorten, width } from './safe-text.ts'
import { count } from './units.ts'

const DOT = 7
const MARGIN = 44
/** For the words under the picture, in its units at scale 1. */
const FOOT = { width: 580, height: 132, columns: 60 }
/** Of a name beside its dot. */
const NICKNAME_COLUMNS = 12
const LETTER = { width: 6.2, height: 13 }
/** How far outside its ring a copy between two nodes of one ring runs at most, as a part of the way to the next. */
const BULGE = 0.4
/** Of a picture that is shown as it is; a larger one is shown smaller. */
const FULL_WIDTH = 900

const STYLE = `
svg { background: #fff; font: 11px sans-serif; fill: #1d2733 } .ring { fill: none; stroke: #e3e6ea }
.copy, .again { fill: none; stroke: #3568b0; stroke-width: 1.5 } .again { stroke: #c4742b; stroke-width: 1; stroke-opacity: 0.6; stroke-dasharray: 4 4 }
.node { fill: #9fb7d8 } .hit { fill: #2f9e5b } .asker { fill: #1d2733 }
.name { paint-order: stroke; stroke: #fff; stroke-width: 3 } .foot { font-size: 13px } .words { font-size: 15px; font-weight: bold }
`

/**
 * @param asker - PeerId in the middle
 * @param nicknames - of the peers that are known, by PeerId
 */
export function floodSvg(
  asker: string,
  text: string,
  visits: readonly Visit[],
  nicknames: ReadonlyMap<string, string | null> = new Map()
): string {
  const plan = floodPlan(asker, visits)
  const half = plan.rings * plan.ring + MARGIN
  const across = Math.max(2 * half, FOOT.width)
  const scale = Math.max(1, across / FULL_WIDTH)
  const box = [-across / 2, -half, across, 2 * half + FOOT.height * scale].map(num).join(' ')
  const circles = Array.from(
    { length: plan.rings },
    (_, i) => `<circle class="ring" r="${num((i + 1) * plan.ring)}"/>`
  )
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${box}">
<style>${STYLE}</style>
<title>${escaped(`${safe(text)}: ${summary(plan, visits)}`)}</title>
${[...circles, ...linesOf(plan, visits), ...dotsOf(plan), ...namesOf(plan, nicknames)].join('\n')}
<g class="foot" transform="translate(${num((-FOOT.width / 2) * scale)} ${num(half)}) scale(${num(scale)})">
<text class="words" x="10" y="14">${escaped(shorten(safe(text), FOOT.columns))}</text>
<text x="10" y="36">${summary(plan, visits)}</text>
${LEGEND}
</g>
</svg>
`
}

function summary({ places }: FloodPlan, visits: readonly Visit[]): string {
  const again = visits.filter(one => one.again).length
  return `${count(places.size - 1, 'node')}, ${count(visits.length, 'copy', 'copies')} of the query, ${again} to nodes that had already received it`
}

const LEGEND = [
  ['asker', 'origin of the query'],
  ['hit', 'answered with hits'],
  ['node', 'answered without hits'],
  ['copy', 'copy of the query'],
  ['again', 'duplicate copy'],
  ['ring', 'one hop further']
]
  .map(([kind, words], i) => {
    const [x, y] = [10 + 210 * Math.floor(i / 3), 60 + 22 * (i % 3)]
    const mark =
      i < 3
        ? `<circle class="${kind}" cx="${x + 12}" cy="${y}" r="${DOT}"/>`
        : `<path class="${kind}" d="M${x} ${y}h24"/>`
    return `${mark}<text x="${x + 34}" y="${y + 4}">${words}</text>`
  })
  .join('\n')

function linesOf(plan: FloodPlan, visits: readonly Visit[]): string[] {
  const placeOf = (peer: string): NodePosition =>
    plan.places.get(peer) ?? (plan.places.get(plan.asker) as NodePosition)
  return visits.map(({ peer, from, again }) => {
    // Two nodes often send to each other at once: the dashes of both lines then lie on one another.
    const [start, end] = again && peer < from ? [peer, from] : [from, peer]
    const path = wayBetween(placeOf(start), placeOf(end), plan.ring)
    return `<path class="${again ? 'again' : 'copy'}" d="${path}"/>`
  })
}

/** Around the middle, never through it: a straight line between two sides would seem to pass through the asker. */
function wayBetween(a: NodePosition, b: NodePosition, ring: number): string {
  // The asker has no direction of its own.
  const start = a.hops === 0 ? b.angle : a.angle
  const end = b.hops === 0 ? start : b.angle
  const turn = Math.atan2(Math.sin(end - start), Math.cos(end - start))
  const bulge = a.hops === b.hops ? Math.min(BULGE, Math.abs(turn) / 2) * ring : 0
  const steps = Math.max(bulge > 0 ? 12 : 1, Math.ceil(Math.abs(turn) / 0.05))
  const points = Array.from({ length: steps + 1 }, (_, i) => {
    const part = i / steps
    const radius = (a.hops + (b.hops - a.hops) * part) * ring + bulge * Math.sin(Math.PI * part) ** 0.5
    const angle = start + turn * part
    return `${num(radius * Math.cos(angle))} ${num(radius * Math.sin(angle))}`
  })
  return `M${points.join('L')}`
}

function dotsOf({ places }: FloodPlan): string[] {
  return [...places].map(([peer, { x, y, hops, hits }]) => {
    const kind = hops === 0 ? 'asker' : hits > 0 ? 'hit' : 'node'
    const title = hops === 0 ? peer : `${peer}, ${count(hops, 'hop')} away, ${count(hits, 'hit')}`
    return `<circle class="${kind}" cx="${num(x)}" cy="${num(y)}" r="${DOT}"><title>${escaped(title)}</title></circle>`
  })
}

interface Box {
  x: number
  y: number
  width: number
  height: number
}

/** Names where they have room; the others are seen when the mouse is over the dot. */
function namesOf({ places }: FloodPlan, nicknames: ReadonlyMap<string, string | null>): string[] {
  const taken: Box[] = [...places.values()].map(({ x, y }) => boxAround(x, y, 2 * DOT, 2 * DOT))
  return [...places].flatMap(([peerId, { x, y }]) => {
    const nickname = shorten(safe(nicknames.get(peerId) ?? ''), NICKNAME_COLUMNS)
    for (const name of new Set([peerName({ peerId, nickname }), peerName({ peerId })])) {
      const across = width(name) * LETTER.width
      const beside = DOT + 4 + across / 2
      const spots = [
        [0, DOT + 9],
        [0, -DOT - 8],
        [beside, 0],
        [-beside, 0]
      ]
      for (const [dx, dy] of spots as [number, number][]) {
        const box = boxAround(x + dx, y + dy, across, LETTER.height)
        if (taken.some(other => overlap(box, other))) continue
        taken.push(box)
        return `<text class="name" text-anchor="middle" x="${num(x + dx)}" y="${num(y + dy + 4)}">${escaped(name)}</text>`
      }
    }
    return []
  })
}

function boxAround(x: number, y: number, width: number, height: number): Box {
  return { x: x - width / 2, y: y - height / 2, width, height }
}

function overlap(a: Box, b: Box): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height
}

function num(value: number): string {
  return String(Math.round(value * 10) / 10)
}

function escaped(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
}
