/**
 * Compares a followed copy with the author's files, and with the differences that the follow lists.
 */
import { relative } from 'node:path'
import type { Follow } from '../../../src/node/api/api.ts'
import type { Snapshot } from './trees.ts'

export interface Finding {
  /** Inside the copy. */
  path: string
  what: string
}

/** Differences that the follow does not list. */
export function unlisted(version: Snapshot, disk: Snapshot, follow: Follow): Finding[] {
  const inside = (path: string): string => relative(follow.path, path)
  const { conflicts, skipped, edited = [], waiting = [], unavailable = [], extra = [], kept = [] } = follow
  const beside = new Map(conflicts.map(({ path, savedAs }) => [inside(path), savedAs && inside(savedAs)]))
  const excused = new Set(
    [...edited, ...skipped, ...unavailable, ...waiting.map(({ path }) => path)].map(inside)
  )
  const moves = follow.renamed.toSorted((a, b) => b.name.length - a.name.length)
  const findings: Finding[] = []
  const places = new Set<string>()
  for (const [name, state] of version) {
    const move = moves.find(each => isWithin(name, each.name))
    const path = move === undefined ? name : inside(move.path) + name.slice(move.name.length)
    const place = beside.get(path) ?? path
    if (places.has(place)) findings.push({ path: place, what: 'is the place of two files' })
    places.add(place)
    if (disk.get(place) !== state && !excused.has(path))
      findings.push({ path: place, what: 'is missing or outdated' })
  }
  const known = new Set([...places, ...excused, ...beside.keys(), ...[...extra, ...kept].map(inside)])
  for (const path of disk.keys()) if (!known.has(path)) findings.push({ path, what: 'is left over' })
  return findings
}

/** Listed differences that the user has not caused. @param edits - the paths inside that the user has written */
export function unfounded(follow: Follow, edits: ReadonlySet<string>): Finding[] {
  const { conflicts, skipped, edited = [], waiting = [], unavailable = [], extra = [], kept = [] } = follow
  // The author may add a file with the name of a conflict's copy that cannot be renumbered yet.
  const copies = new Set(conflicts.map(({ savedAs }) => savedAs))
  const lists = {
    conflicts: conflicts.map(({ path }) => path).filter(path => !copies.has(path)),
    waiting: waiting.map(({ path }) => path),
    skipped,
    edited,
    unavailable,
    extra,
    kept
  }
  return Object.entries(lists)
    .flatMap(([list, paths]) =>
      paths.map(path => ({ path: relative(follow.path, path), what: `is wrongly listed in "${list}"` }))
    )
    .filter(({ path }) => !edits.values().some(edit => isWithin(edit, path) || isWithin(path, edit)))
}

function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`)
}
