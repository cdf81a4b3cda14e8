/**
 * Turns a page of hits into downloadable folders. A remote folder is one folder of one share at one peer; remote folders whose
 * files mostly agree form one result. Pure.
 */
import { folderOf, locationsOf, remoteFolderPath } from '../../base/hit-folders.ts'
import { folderMatches, matchingFolderOf, type ParsedQuery } from '../../catalog/index.ts'
import type { FolderHolder, FolderResult } from '../../search/index.ts'
import { isFolder } from '../../wire/list-message.ts'
import type { Hit, Provider } from '../api/api.ts'
import { REPLICA_PATH_PREFIX } from './folder-rows.ts'

/** The maximum number of locations considered per hit. */
const MAX_LOCATIONS = 8

/** A folder identified by the paths of hits. Several shares with the same name may each contain it. */
export interface HitFolder {
  provider: Provider
  path: string
  /** Whether the folder's name matches the query, alone or together with its ancestors' names. */
  isMatch: boolean
  /** The hits sorted by result row number. `depth` is 0 for the folder's own entry, and 1 for a file directly in it. */
  hits: Array<{ hit: Hit; path: string; depth: number }>
}

/** A folder whose `path` identifies exactly one share. Its totals are unknown if the provider did not respond. */
export interface RemoteFolder extends HitFolder {
  files?: number | undefined
  size?: number | undefined
  restricted?: true | undefined
  isReachable: boolean
  /** The folder's own cid, if its provider has listed it. */
  cid?: string | undefined
  /** The cids of all files in the folder. Needed only if `mayBeCopies` is true for this folder and another. */
  cids?: ReadonlySet<string> | undefined
}

/**
 * Returns the folders that may become results: folders that match or contain several matches, and other folders that have the
 * same hits.
 *
 * @param homeOf - returns the folder that a hit in `folder` is attributed to. That folder can also match through its ancestors'
 *   names.
 */
export function candidateFolders(
  hits: readonly Hit[],
  query: ParsedQuery,
  homeOf?: (peer: string, folder: string, hit: Hit) => string
): HitFolder[] {
  const folders = new Map<string, HitFolder>()
  const matching = new Map<string, boolean>()
  const isMatch = (path: string): boolean => {
    const known =
      matching.get(path) ??
      (folderMatches(query, path.slice(path.lastIndexOf('/') + 1)) ||
        matchingFolderOf(query, `${path}/`) === path)
    matching.set(path, known)
    return known
  }
  for (const hit of hits)
    for (const { provider, path } of locationsOf(hit).slice(0, MAX_LOCATIONS)) {
      let depth = isFolder(hit) ? 0 : 1
      const start = depth === 0 ? path : folderOf(path)
      const home = homeOf?.(provider.peerId, start, hit)
      for (let folder = home ?? start; folder !== ''; folder = folderOf(folder), depth++) {
        if (REPLICA_PATH_PREFIX.test(folder)) continue
        if (depth > (home !== undefined && isFolder(hit) ? 0 : 1) && !isMatch(folder)) continue
        const key = remoteFolderPath(provider.peerId, folder)
        const named = folders.get(key) ?? { provider, path: folder, isMatch: isMatch(folder), hits: [] }
        if (folder === home && named.hits.length === 0) named.isMatch = folderMatches(query, folder)
        folders.set(key, named)
        named.hits.push({ hit, path, depth })
        if (provider.confirmed) named.provider = provider
      }
    }
  const grouped = new Set(
    folders
      .values()
      .filter(deservesResultRow)
      .flatMap(({ hits: folderHits }) => folderHits.map(hitKey))
  )
  return [
    ...folders.values().filter(({ hits: folderHits }) => folderHits.some(each => grouped.has(hitKey(each))))
  ]
}

/**
 * Returns the folders that share a hit with another folder of similar but different size. Only their cids can show whether they
 * are copies.
 */
export function possibleDuplicates(folders: readonly RemoteFolder[]): RemoteFolder[] {
  const byHit = foldersByHit(folders)
  return folders.filter(folder =>
    folder.hits.some(each =>
      byHit.get(hitKey(each))?.some(other => mayBeCopies(folder, other) && !isSame(folder, other))
    )
  )
}

/**
 * Returns the results ordered by their best hits, each folder before its subfolders. A hit appears in the `rows` of at most one
 * result.
 */
export function folderResults(
  folders: readonly RemoteFolder[]
): Array<Omit<FolderResult, 'row'> & { row?: number }> {
  const byHit = foldersByHit(folders)
  const isGrouped = new Set<RemoteFolder>()
  const groups = folders.toSorted(byPreference).flatMap(first => {
    if (isGrouped.has(first)) return []
    const copies = [first]
    for (const other of new Set(first.hits.flatMap(each => byHit.get(hitKey(each)) ?? [])))
      if (
        !isGrouped.has(other) &&
        copies.every(copy => copy.provider.peerId !== other.provider.peerId) &&
        areCopies(first, other)
      )
        copies.push(other)
    for (const copy of copies) isGrouped.add(copy)
    const hits = [...new Map(copies.flatMap(copy => copy.hits).map(each => [each.hit.row, each])).values()]
    const isMatch = copies.some(copy => copy.isMatch)
    return deservesResultRow({ isMatch, hits }) ? { first, copies: copies.sort(byPreference), hits } : []
  })
  const claimed = new Set<number>()
  const results = groups
    .sort((a, b) => readiness(b.first) - readiness(a.first) || b.hits.length - a.hits.length)
    .map(({ first, copies, hits }) => {
      const rows = hits.flatMap(({ hit, depth }) => (depth === 1 && !claimed.has(hit.row) ? hit.row : []))
      for (const row of rows) claimed.add(row)
      const best = hits.reduce((a, b) => (b.hit.row < a.hit.row ? b : a))
      const entry = first.hits.find(({ depth }) => depth === 0)?.hit
      return {
        best,
        result: {
          ...describe(first, copies),
          rows: rows.sort((a, b) => a - b),
          ...(entry && { row: entry.row, size: first.size ?? entry.size })
        }
      }
    })
  return results
    .sort((a, b) => a.best.hit.row - b.best.hit.row || b.best.depth - a.best.depth)
    .map(({ best, result }) => ({ ...result, bestRow: best.hit.row }))
}

function describe(
  { provider, path, files, size, restricted }: RemoteFolder,
  copies: readonly RemoteFolder[]
): Omit<FolderResult, 'row' | 'rows' | 'bestRow'> {
  return {
    name: path.slice(path.lastIndexOf('/') + 1),
    path,
    target: remoteFolderPath(provider.peerId, path),
    ...(files !== undefined && { files, size }),
    ...(restricted && { restricted }),
    holders: copies.map(holderOf)
  }
}

export function holderOf({ provider, path, files, size, isReachable }: RemoteFolder): FolderHolder {
  const { peerId, nickname, how } = provider
  return {
    peerId,
    nickname,
    path,
    ...(files !== undefined && { files, size }),
    isOwn: how === 'own',
    isReachable
  }
}

export function deservesResultRow({ isMatch, hits }: Pick<HitFolder, 'isMatch' | 'hits'>): boolean {
  return isMatch || hits.length > 1 || hits[0]?.depth === 0
}

/** Returns a key that includes the depth, because copies of a folder contain a file at the same depth. */
function hitKey({ hit, depth }: HitFolder['hits'][number]): string {
  return `${hit.row} ${depth}`
}

function foldersByHit(folders: readonly RemoteFolder[]): Map<string, RemoteFolder[]> {
  const byHit = new Map<string, RemoteFolder[]>()
  for (const folder of folders)
    for (const each of folder.hits) byHit.set(hitKey(each), [...(byHit.get(hitKey(each)) ?? []), folder])
  return byHit
}

function mayBeCopies({ files: a = 0 }: RemoteFolder, { files: b = 0 }: RemoteFolder): boolean {
  return 2 * Math.min(a, b) > Math.max(a, b)
}

/** Whether two folders that share a hit have the same file count and size. */
function isSame(a: RemoteFolder, b: RemoteFolder): boolean {
  return a.files !== undefined && a.files === b.files && a.size === b.size
}

function areCopies(a: RemoteFolder, b: RemoteFolder): boolean {
  if (isSame(a, b)) return true
  const cidsOf = ({ cids, hits }: RemoteFolder): ReadonlySet<string> =>
    cids ?? new Set(hits.map(({ hit }) => hit.cid))
  const countOf = (folder: RemoteFolder): number => folder.cids?.size ?? folder.files ?? folder.hits.length
  return 2 * cidsOf(a).intersection(cidsOf(b)).size > Math.max(countOf(a), countOf(b))
}

/**
 * Ranks a folder as a download source. A reachable peer's copy outranks this node's, which may be a partial download of the
 * peer's copy.
 */
function readiness({ provider, isReachable }: RemoteFolder): number {
  return provider.how === 'own' ? 1 : isReachable ? 2 : 0
}

function byPreference(a: RemoteFolder, b: RemoteFolder): number {
  return readiness(b) - readiness(a) || (b.files ?? 0) - (a.files ?? 0) || b.hits.length - a.hits.length
}
