/**
 * Compares a follow's local copy with the author's files, and with the differences that the follow lists.
 */
import { relative } from 'node:path'
import type { Follow } from '../../../src/node/api/api.ts'
import type { Snapshot } from './trees.ts'

export interface Finding {
  /** The path relative to the local copy. */
  path: string
  what: string
}

/** Returns the differences between `version` and `disk` that the follow does not list. */
export function unlisted(version: Snapshot, disk: Snapshot, follow: Follow): Finding[] {
  const inside = (path: string): string => relative(follow.path, path)
  const { conflicts, skipped, edited = [], waiting = [], unavailable = [], extra = [], kept = [] } = follow
  const savedAsByPath = new Map(
    conflicts.map(({ path, savedAs }) => [inside(path), savedAs && inside(savedAs)])
  )
  const excused = new Set(
    [...edited, ...skipped, ...unavailable, ...waiting.map(({ path }) => path)].map(inside)
  )
  const moves = follow.renamed.toSorted((a, b) => b.name.length - a.name.length)
  const findings: Finding[] = []
  const localPaths = new Set<string>()
  for (const [name, state] of version) {
    const move = moves.find(each => isWithin(name, each.name))
    const path = move === undefined ? name : inside(move.path) + name.slice(move.name.length)
    const localPath = savedAsByPath.get(path) ?? path
    if (localPaths.has(localPath)) findings.push({ path: localPath, what: 'is the place of two files' })
    localPaths.add(localPath)
    if (disk.get(localPath) !== state && !excused.has(path))
      findings.push({ path: localPath, what: 'is missing or outdated' })
  }
  const known = new Set([
    ...localPaths,
    ...excused,
    ...savedAsByPath.keys(),
    ...[...extra, ...kept].map(inside)
  ])
  for (const path of disk.keys()) if (!known.has(path)) findings.push({ path, what: 'is left over' })
  return findings
}

/**
 * Returns the listed differences that the user has not caused.
 *
 * @param edits - the paths that the user has written, relative to the local copy
 */
export function unfounded(follow: Follow, edits: ReadonlySet<string>): Finding[] {
  const { conflicts, skipped, edited = [], waiting = [], unavailable = [], extra = [], kept = [] } = follow
  // The author may add a file with the name of a conflict copy that cannot be renumbered yet.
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
