/**
 * Builds the folder results that pipes and scripts get for one page of hits. Pure.
 */
import { baseNameOf, remoteFolderPath } from '../../../base/hit-folders.ts'
import type { FolderResult } from '../../../search/index.ts'
import {
  type FolderGroup,
  folderNameOf,
  groupFolders,
  membersOf,
  originRankOf,
  ownerAmong
} from '../listings/folder-groups.ts'
import { deservesResultRow, holdersOf, type RemoteFolder } from './candidate-folders.ts'

/**
 * Returns the results ordered by their best hits, each folder before its subfolders. Downloads follow the
 * originals of their name. A hit appears in the `rows` of at most one result.
 */
export function folderResults(
  folders: readonly RemoteFolder[]
): Array<Omit<FolderResult, 'row'> & { row?: number }> {
  const groups = groupFolders(folders).flatMap(group => {
    const members = membersOf(group)
    const hits = [...new Map(members.flatMap(each => each.hits).map(each => [each.hit.row, each])).values()]
    const isMatch = members.some(each => each.isMatch)
    const origin = originRankOf(ownerAmong(group.whole))
    return deservesResultRow({ isMatch, hits }) ? { group, target: group.whole[0], hits, origin } : []
  })

  const claimed = new Set<number>()
  const results = groups
    .sort(
      (a, b) =>
        readiness(b.target) - readiness(a.target) || a.origin - b.origin || b.hits.length - a.hits.length
    )
    .map(({ group, target, hits, origin }) => {
      const rows = hits.flatMap(({ hit, depth }) => (depth === 1 && !claimed.has(hit.row) ? hit.row : []))
      for (const row of rows) claimed.add(row)

      const best = hits.reduce((a, b) => (b.hit.row < a.hit.row ? b : a))
      const entry = target.hits.find(
        ({ hit, depth }) => depth === 0 && hit.cid === (target.cid ?? hit.cid)
      )?.hit
      const ownRow = entry && !claimed.has(entry.row) && { row: entry.row, size: target.size ?? entry.size }
      if (entry) claimed.add(entry.row)

      const result = {
        ...describe(group),
        rows: rows.sort((a, b) => a - b),
        ...ownRow,
        bestRow: best.hit.row
      }
      return { best, origin, result }
    })
    .sort((a, b) => a.best.hit.row - b.best.hit.row || b.best.depth - a.best.depth)

  // Results of one name exchange their positions, so that all other results keep theirs.
  const byName = Map.groupBy(
    results.toSorted((a, b) => a.origin - b.origin),
    ({ result }) => folderNameOf(result)
  )
  return results.flatMap(({ result }) => byName.get(folderNameOf(result))?.shift()?.result ?? [])
}

function describe(group: FolderGroup<RemoteFolder>): Omit<FolderResult, 'row' | 'rows' | 'bestRow'> {
  const [{ peerId, path, files, size, restricted }] = group.whole
  return {
    name: baseNameOf(path),
    path,
    target: remoteFolderPath(peerId, path),
    ...(files !== undefined && { files, size }),
    ...(restricted && { restricted }),
    holders: holdersOf(group)
  }
}

/** Ranks a folder as a download source. */
function readiness({ isOwn, isReachable }: RemoteFolder): number {
  if (isOwn) return 1
  return isReachable ? 2 : 0
}
