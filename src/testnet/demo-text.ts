/**
 * Describes what the nodes of `p2pnode demo` did, in lines of at most 80 columns. Pure.
 */
import { floodTree } from '../base/flood-tree.ts'
import type { Visit } from '../wire/search-message.ts'
import type { Edge } from './topology.ts'

const NAMES = ['ana', 'ben', 'cleo', 'dan', 'eva', 'finn', 'gia', 'hugo']
const INDENT = '   '
const COLUMNS = 80

export function nameOf(index: number): string {
  return (
    NAMES[index % NAMES.length] + (index < NAMES.length ? '' : String(1 + Math.floor(index / NAMES.length)))
  )
}

export function linkLines(edges: readonly Edge[]): string[] {
  const byDialler = Map.groupBy(edges, ([, dialler]) => dialler)
  const clauses = Array.from(
    byDialler,
    ([dialler, links]) => `${nameOf(dialler)} dialled ${links.map(([to]) => nameOf(to)).join(' and ')}`
  )
  return paragraph(`${clauses.join(', ')}.`)
}

/** @param spreadMs - the time between the first and the last arrival */
export function gossipLines(
  author: number,
  reached: readonly number[],
  edges: readonly Edge[],
  spreadMs: number
): string[] {
  const hops = distancesFrom(author, edges)
  const byHops = [...Map.groupBy(reached, node => hops.get(node) ?? 0)].sort(([a], [b]) => a - b)
  const rings = byHops.map(
    ([count, nodes]) => `${nodes.map(nameOf).join(' and ')} (${counted(count, 'hop')})`
  )

  return [
    ...paragraph(`${nameOf(author)} shares a note, and announces its name and hash, not its content.`),
    ...paragraph(`That reaches ${rings.join(', ')} within ${spreadMs} ms.`)
  ]
}

/** @param flood.peers - the PeerId of each node, by index */
export function floodLines(flood: {
  origin: number
  ttl: number
  visits: readonly Visit[]
  peers: readonly string[]
}): string[] {
  const { origin, ttl, visits, peers } = flood
  const name = (peer: string): string => nameOf(peers.indexOf(peer))
  const tree = floodTree({ origin: peers[origin] ?? '', text: 'note', ttl, visits, nameOf: name })
  const missed = peers.filter((peer, i) => i !== origin && !visits.some(visit => visit.peer === peer))

  return [
    ...tree.map(line => INDENT + line),
    ...(missed.length === 0 ? [] : paragraph(`Too far for this query: ${missed.map(name).join(', ')}.`))
  ]
}

function distancesFrom(start: number, edges: readonly Edge[]): Map<number, number> {
  const distances = new Map([[start, 0]])
  for (const [node, distance] of distances)
    for (const [a, b] of edges) {
      const next = a === node ? b : a
      if ((a === node || b === node) && !distances.has(next)) distances.set(next, distance + 1)
    }
  return distances
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

function paragraph(text: string): string[] {
  const line = new RegExp(`\\S.{0,${COLUMNS - INDENT.length - 2}}(?= |$)`, 'g')
  return Array.from(text.matchAll(line), ([words]) => INDENT + words)
}
