/**
 * Renders a query flood as an SVG image: rings are hops, lines are forwarded queries, and dashed lines are
 * duplicates.
 */
import { type FloodLayout, layOutFlood, type NodePosition } from '../../base/flood-layout.ts'
import { escapeMarkup } from '../../base/markup.ts'
import type { Visit } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import { displayWidth, escapeForTerminal, shorten } from './safe-text.ts'
import { formatCount } from './units.ts'

const DOT = 7
const MARGIN = 44
/** The size of the caption below the image, in SVG units at scale 1. */
const CAPTION = { width: 580, height: 132, columns: 60 }
/** The maximum width of a nickname label, in columns. */
const NICKNAME_COLUMNS = 12
const LETTER = { width: 6.2, height: 13 }
/**
 * The maximum outward bulge of a line between two nodes on the same ring, as a fraction of the ring spacing.
 */
const BULGE = 0.4
/** The widest image that is displayed at full size; wider images are scaled down. */
const FULL_WIDTH = 900

const STYLE = `
svg { background: #fff; font: 11px sans-serif; fill: #1d2733 } .ring { fill: none; stroke: #e3e6ea }
.copy, .again { fill: none; stroke: #3568b0; stroke-width: 1.5 } .again { stroke: #c4742b; stroke-width: 1; stroke-opacity: 0.6; stroke-dasharray: 4 4 }
.node { fill: #9fb7d8 } .hit { fill: #2f9e5b } .asker { fill: #1d2733 }
.name { paint-order: stroke; stroke: #fff; stroke-width: 3 } .foot { font-size: 13px } .words { font-size: 15px; font-weight: bold }
`

/**
 * @param origin - the PeerId of the querying node, drawn at the centre
 * @param nicknames - the nicknames of known peers, by PeerId
 */
export function floodSvg(
  origin: string,
  text: string,
  visits: readonly Visit[],
  nicknames: ReadonlyMap<string, string | null> = new Map()
): string {
  const plan = layOutFlood(origin, visits)
  const half = plan.rings * plan.ring + MARGIN
  const widthPx = Math.max(2 * half, CAPTION.width)
  const scale = Math.max(1, widthPx / FULL_WIDTH)
  const box = [-widthPx / 2, -half, widthPx, 2 * half + CAPTION.height * scale].map(num).join(' ')
  const circles = Array.from(
    { length: plan.rings },
    (_, i) => `<circle class="ring" r="${num((i + 1) * plan.ring)}"/>`
  )
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${box}">
<style>${STYLE}</style>
<title>${escapeMarkup(`${escapeForTerminal(text)}: ${summary(plan, visits)}`)}</title>
${[...circles, ...linesOf(plan, visits), ...dotsOf(plan), ...labelsOf(plan, nicknames)].join('\n')}
<g class="foot" transform="translate(${num((-CAPTION.width / 2) * scale)} ${num(half)}) scale(${num(scale)})">
<text class="words" x="10" y="14">${escapeMarkup(shorten(escapeForTerminal(text), CAPTION.columns))}</text>
<text x="10" y="36">${summary(plan, visits)}</text>
${LEGEND}
</g>
</svg>
`
}

function summary({ positions }: FloodLayout, visits: readonly Visit[]): string {
  const duplicates = visits.filter(visit => visit.again).length
  return `${formatCount(positions.size - 1, 'node')}, ${formatCount(visits.length, 'copy', 'copies')} of the query, ${duplicates} to nodes that had already received it`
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

function linesOf(plan: FloodLayout, visits: readonly Visit[]): string[] {
  const positionOf = (peer: string): NodePosition =>
    plan.positions.get(peer) ?? (plan.positions.get(plan.asker) as NodePosition)
  return visits.map(({ peer, from, again }) => {
    // Two nodes often send to each other concurrently. Drawing both lines in one direction makes their dashes
    // coincide.
    const [start, end] = again && peer < from ? [peer, from] : [from, peer]
    const path = pathBetween(positionOf(start), positionOf(end), plan.ring)
    return `<path class="${again ? 'again' : 'copy'}" d="${path}"/>`
  })
}

/**
 * Returns an SVG path that curves around the centre, because a straight line could appear to pass through the
 * origin node.
 */
function pathBetween(a: NodePosition, b: NodePosition, ring: number): string {
  // The origin node is at the centre, so it has no angle of its own.
  const start = a.hops === 0 ? b.angle : a.angle
  const end = b.hops === 0 ? start : b.angle
  const sweepAngle = Math.atan2(Math.sin(end - start), Math.cos(end - start))
  const bulge = a.hops === b.hops ? Math.min(BULGE, Math.abs(sweepAngle) / 2) * ring : 0
  const steps = Math.max(bulge > 0 ? 12 : 1, Math.ceil(Math.abs(sweepAngle) / 0.05))
  const points = Array.from({ length: steps + 1 }, (_, i) => {
    const part = i / steps
    const radius = (a.hops + (b.hops - a.hops) * part) * ring + bulge * Math.sin(Math.PI * part) ** 0.5
    const angle = start + sweepAngle * part
    return `${num(radius * Math.cos(angle))} ${num(radius * Math.sin(angle))}`
  })
  return `M${points.join('L')}`
}

function dotsOf({ positions }: FloodLayout): string[] {
  return [...positions].map(([peer, { x, y, hops, hits }]) => {
    const kind = hops === 0 ? 'asker' : hits > 0 ? 'hit' : 'node'
    const title = hops === 0 ? peer : `${peer}, ${formatCount(hops, 'hop')} away, ${formatCount(hits, 'hit')}`
    return `<circle class="${kind}" cx="${num(x)}" cy="${num(y)}" r="${DOT}"><title>${escapeMarkup(title)}</title></circle>`
  })
}

interface Box {
  x: number
  y: number
  width: number
  height: number
}

/** Renders the node labels that fit without overlapping. Every dot also shows its PeerId on hover. */
function labelsOf({ positions }: FloodLayout, nicknames: ReadonlyMap<string, string | null>): string[] {
  const taken: Box[] = [...positions.values()].map(({ x, y }) => boxAround(x, y, 2 * DOT, 2 * DOT))
  return [...positions].flatMap(([peerId, { x, y }]) => {
    const nickname = shorten(escapeForTerminal(nicknames.get(peerId) ?? ''), NICKNAME_COLUMNS)
    for (const name of new Set([peerName({ peerId, nickname }), peerName({ peerId })])) {
      const widthPx = displayWidth(name) * LETTER.width
      const beside = DOT + 4 + widthPx / 2
      const spots = [
        [0, DOT + 9],
        [0, -DOT - 8],
        [beside, 0],
        [-beside, 0]
      ]
      for (const [dx, dy] of spots as [number, number][]) {
        const box = boxAround(x + dx, y + dy, widthPx, LETTER.height)
        if (taken.some(other => overlap(box, other))) continue
        taken.push(box)
        return `<text class="name" text-anchor="middle" x="${num(x + dx)}" y="${num(y + dy + 4)}">${escapeMarkup(name)}</text>`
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
