/**
 * Draws the hops of a traced flood as a tree of text. Pure.
 */
import type { QueryDelivery } from './flood-layout.ts'

/** A tree with more deliveries is summarised, so that it fits on a screen. */
const MAX_LINES = 24
/** Each node of a summarised tree may need a second line for the branches that it leaves out. */
const MAX_SUMMARISED_NODES = MAX_LINES / 2

export interface TracedFlood {
  origin: string
  text: string
  ttl: number
  visits: readonly QueryDelivery[]
  nameOf(peer: string): string
}

/** One delivery of the query, with those that its receiver then sent. */
interface Branch {
  visit: QueryDelivery
  parent: Branch | undefined
  children: Branch[]
}

export function floodTree(flood: TracedFlood): string[] {
  const { origin, text, ttl, nameOf } = flood
  const { roots, all } = branchesOf(flood)
  const shown = new Set(all.length <= MAX_LINES ? all : mostTelling(all))

  const linesOf = (branches: readonly Branch[], indent: string): string[] => {
    const omitted = branches.filter(each => !shown.has(each))
    const items = branches.filter(each => shown.has(each))

    const lines = items.flatMap((branch, i) => {
      const isLast = i === items.length - 1 && omitted.length === 0
      return [
        `${indent}${isLast ? '└─' : '├─'} ${nameOf(branch.visit.peer)}: ${outcomeOf(branch, ttl)}`,
        ...linesOf(branch.children, indent + (isLast ? '   ' : '│  '))
      ]
    })
    return omitted.length === 0 ? lines : [...lines, `${indent}└─ … ${summaryOf(omitted)}`]
  }

  return [
    `${nameOf(origin)} searches for "${text}" with TTL ${ttl}; each hop subtracts 1`,
    ...linesOf(roots, '')
  ]
}

/** A node forwards a query again if a duplicate has a higher TTL, so a sender is identified with its hop count. */
function branchesOf({ visits, nameOf }: TracedFlood): { roots: Branch[]; all: Branch[] } {
  const roots: Branch[] = []
  const senders = new Map<string, Branch>()
  const sorted = visits.toSorted(
    (a, b) =>
      a.hops - b.hops || nameOf(a.peer).localeCompare(nameOf(b.peer)) || Number(a.again) - Number(b.again)
  )

  const all = sorted.map(visit => {
    // A delivery whose sender's report is missing starts a branch of its own.
    const parent = senders.get(`${visit.from} ${visit.hops - 1}`)
    const branch: Branch = { visit, parent, children: [] }
    senders.getOrInsert(`${visit.peer} ${visit.hops}`, branch)
    ;(parent?.children ?? roots).push(branch)
    return branch
  })
  return { roots, all }
}

/** Chooses the paths to the nearest nodes with hits, and then the nearest other nodes. */
function mostTelling(all: readonly Branch[]): Set<Branch> {
  const nodes = all.filter(({ visit }) => !visit.again)
  const shown = new Set<Branch>()

  for (const node of [...nodes.filter(({ visit }) => visit.hits > 0), ...nodes]) {
    const path: Branch[] = []
    for (let at: Branch | undefined = node; at !== undefined && !shown.has(at); at = at.parent) path.push(at)
    if (shown.size + path.length <= MAX_SUMMARISED_NODES) for (const each of path) shown.add(each)
  }
  return shown
}

function outcomeOf({ visit: { hops, hits, again }, children }: Branch, ttl: number): string {
  if (again)
    return children.length === 0
      ? 'duplicate, dropped'
      : `duplicate, but forwards it with the higher TTL ${ttl - hops}`

  const found = hits === 0 ? 'no hits' : counted(hits, 'hit')
  if (hops >= ttl) return `${found}; TTL used up, does not forward`
  return children.length > 0 ? `${found}; forwards with TTL ${ttl - hops}` : `${found}; no further hop`
}

function summaryOf(branches: readonly Branch[]): string {
  const all = [...branches]
  for (const { children } of all) all.push(...children)

  const nodes = all.filter(({ visit }) => !visit.again)
  const withHits = nodes.filter(({ visit }) => visit.hits > 0).length
  return [
    nodes.length > 0 && `${counted(nodes.length, 'more node')}, ${withHits} with hits`,
    all.length > nodes.length && `${counted(all.length - nodes.length, 'duplicate')}`
  ]
    .filter(Boolean)
    .join('; ')
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}
