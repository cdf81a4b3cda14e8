/**
 * Groups placements into saved folders: each outermost placement, with the parts and other versions of its
 * origin that were saved inside it. Pure.
 */
import { pathInside } from '../../paths.ts'
import { compareLocations, localPathOf, remotePathBetween } from '../placement/origin.ts'
import { ancestorsOf, type Placement } from '../placement/placements.ts'

export interface SavedGroup {
  root: Placement
  /** Oldest first, including the root. */
  members: Placement[]
}

/** @param placements - oldest first */
export function groupPlacements(
  placements: readonly Placement[],
  followedPaths: ReadonlySet<string>
): SavedGroup[] {
  const presentFirst = placements.toSorted((a, b) => Number(a.isGone ?? false) - Number(b.isGone ?? false))
  const byPath = Map.groupBy(presentFirst, ({ path }) => path)

  const rootOf = (placement: Placement): Placement => {
    let root = placement
    for (const path of [placement.path, ...ancestorsOf(placement.path)]) {
      root = byPath.get(path)?.find(outer => belongsTo(placement, outer)) ?? root
      if (followedPaths.has(path)) break
    }
    return root
  }

  return Array.from(Map.groupBy(placements, rootOf), ([root, members]) => ({ root, members }))
}

function belongsTo(inner: Placement, outer: Placement): boolean {
  if (inner === outer) return true
  if (outer.isGone && !inner.isGone) return false

  const relation = compareLocations(inner.origin, outer.origin)
  const expected = localPathOf(remotePathBetween(outer.origin, inner.origin), outer.renamed)
  if (relation === 'same')
    return inner.path === outer.path && (inner.kind === 'file') === (outer.kind === 'file')

  return relation === 'inside' && outer.kind !== 'file' && pathInside(outer.path, inner.path) === expected
}
