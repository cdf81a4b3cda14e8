/**
 * Nests result rows under the matching folders that contain them. Pure.
 *
 * Except for music collections, headings are compared as exactly as rows. Otherwise, projects from one
 * template that have subfolders would hide each other.
 */
import { folderOf } from '../../../base/hit-folders.ts'
import { byPreference, mayShareRow, targetOf } from '../listings/folder-groups.ts'
import type { RemoteFolder } from './candidate-folders.ts'
import type { Branch } from './row-order.ts'

export interface Heading {
  branch: Branch
  /** The folder that the heading downloads, followed by those that it contains. */
  folders: [RemoteFolder, ...RemoteFolder[]]
  /** Whether its matches are music, as in an artist's folder. */
  isCollection: boolean
  /** Whether some matches are directly in it, as in a project. */
  hasOwnFiles: boolean
}

/**
 * Nests results under headings, innermost first. A result that several headings contain is listed under one
 * of them.
 *
 * @param isFiltered - whether the query selects only some of a matching folder's files
 */
export function underHeadings(
  results: Branch[],
  headings: readonly Heading[],
  isFiltered: boolean
): Branch[] {
  if (headings.length === 0) return results

  const enclosing = new Set(
    headings.flatMap(({ folders }) => folders.map(targetOf)).flatMap(headingsAbove(headings))
  )
  // Only false cids can make each heading enclose another.
  const outer = enclosing.size < headings.length ? enclosing : new Set<Heading>()
  const inner = headings.filter(heading => !outer.has(heading))
  const above = headingsAbove(inner)

  const related = (result: Branch): Heading[] => result.result.holders.map(targetOf).flatMap(above)
  const combined = combineCollections(inner, results.map(related))
  const isShown = (heading: Heading): boolean => combined.get(heading)?.[0] === heading

  const overlapping = new Set<Heading>()
  const byHeading = Map.groupBy(results, result => {
    const containing = [...new Set(result.targets.flatMap(above))]
    const parents = containing.filter(isShown)
    if (parents.length > 1) for (const parent of parents) overlapping.add(parent)
    // An album that this node already has need not be in the heading's folder.
    const isListedAnyway = result.result.have === 'all' && containing[0] !== undefined
    return parents[0] ?? (isListedAnyway ? combined.get(containing[0] as Heading)?.[0] : undefined)
  })

  const level = inner.filter(isShown).flatMap((heading): Branch[] => {
    const { branch, isCollection } = heading
    const below = byHeading.get(heading)
    if (below === undefined)
      return isCollection ? [] : [{ ...branch, result: { ...branch.result, kind: 'folder' } }]

    const all = (combined.get(heading) ?? []).map(each => each.branch)
    const holders = all.flatMap(({ result }) => result.holders)
    // In a range, the rows under such a heading would yield loose files, or only part of it.
    const isOneResult = (heading.hasOwnFiles || overlapping.has(heading)) && !isCollection && !isFiltered
    const result = { ...branch.result, holders, ...(isOneResult && { showsMatches: false }) }
    return [{ ...branch, result, below, rank: Math.min(...all.map(({ rank }) => rank)) }]
  })
  return underHeadings([...level, ...(byHeading.get(undefined) ?? [])], [...outer], isFiltered)
}

/** Returns a function that finds the headings above a `PEER/PATH`, nearest first. */
function headingsAbove(headings: readonly Heading[]): (target: string) => Heading[] {
  const byTarget = new Map(
    headings.flatMap(heading => heading.folders.map(folder => [targetOf(folder), heading]))
  )
  return target => {
    const found: Heading[] = []
    for (let folder = folderOf(target); folder !== ''; folder = folderOf(folder)) {
      const heading = byTarget.get(folder)
      if (heading !== undefined) found.push(heading)
    }
    return found
  }
}

/**
 * Combines collections that have a result in common, such as one artist at several peers. They need not be
 * equal: the first of each set is shown, and the results that it lacks are listed beside it.
 *
 * @param related - for each result, the headings above its holders
 */
function combineCollections(
  headings: readonly Heading[],
  related: readonly Heading[][]
): Map<Heading, Heading[]> {
  const sets = new Map(headings.map(heading => [heading, [heading]]))
  const foldersOf = (set: readonly Heading[]): RemoteFolder[] => set.flatMap(({ folders }) => folders)

  for (const parents of related) {
    const [set = [], ...others] = new Set(
      parents.flatMap(each => (each.isCollection ? [sets.get(each) ?? []] : []))
    )
    for (const other of others) {
      if (!mayShareRow(foldersOf(set), foldersOf(other))) continue
      set.push(...other)
      for (const heading of other) sets.set(heading, set)
    }
  }

  const isCopy = ({ branch }: Heading): number => Number(branch.result.isCopy === true)
  const isLocal = ({ branch }: Heading): number => Number(branch.result.have === 'all')
  for (const set of new Set(sets.values()))
    set.sort(
      (a, b) => isCopy(a) - isCopy(b) || isLocal(a) - isLocal(b) || byPreference(a.folders[0], b.folders[0])
    )
  return sets
}
