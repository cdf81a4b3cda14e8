/**
 * Turns the hits of a page into folders that can be downloaded. A place is one folder of one share at one peer; places whose files
 * mostly agree are one result. Pure.
 */
import { folderOf, folderTarget, locationsOf } from '../../base/hit-folders.ts'
import { folderMatches, matchingFolderOf, type ParsedQuery } from '../../catalog/index.ts'
import type { FolderHolder, FolderResult } from '../../search/index.ts'
import { isFolder } from '../../wire/list-message.ts'
import type { Hit, Provider } from '../api/api.ts'
import { REPLICAS_OF_ONE_AUTHOR } from './folder-rows.ts'

/** Of one hit. */
const MAX_PLACES = 8

/** A folder as the hits name it. Shares with the same name may each have it. */
export interface HitFolder {
  provider: Provider
  path: string
  /** Its name matches the query, or completes a match with the folders above it. */
  isMatch: boolean
  /** In the order of their rows. `depth`: 0 for the entry of the folder itself, 1 for a file directly in it. */
  hits: Array<{ hit: Hit; path: string; depth: number }>
}

/** `path` means only this share. The totals are unknown if the provider did not answer. */
export interface RemoteFolder extends HitFolder {
  files?: number | undefined
  size?: number | undefined
  restricted?: true | undefined
  isReachable: boolean
  /** Of the folder itself, if its provider has listed it. */
  cid?: string | undefined
  /** Of all its files. Needed only where `mayBeCopies` holds. */
  cids?: ReadonlySet<string> | undefined
}

/**
 * The folders that may become results: those with several matches, those that match, and the others that have their files.
 *
 * @param homeOf - the folder that a hit in `folder` counts for. That one also matches by the folders above it.
 */
export function hitFolders(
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
    for (const { provider, path } of locationsOf(hit).slice(0, MAX_PLACES)) {
      let depth = isFolder(hit) ? 0 : 1
      const start = depth === 0 ? path : folderOf(path)
      const home = homeOf?.(provider.peerId, start, hit)
      for (let folder = home ?? start; folder !== ''; folder = folderOf(folder), depth++) {
        if (REPLICAS_OF_ONE_AUTHOR.test(folder)) continue
        if (depth > (home !== undefined && isFolder(hit) ? 0 : 1) && !isMatch(folder)) continue
        const key = folderTarget(provider.peerId, folder)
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
      .flatMap(({ hits: some }) => some.map(hitKey))
  )
  return [...folders.values().filter(({ hits: some }) => some.some(each => grouped.has(hitKey(each))))]
}

/** The places that share a hit with another of a similar, but different size. Only their cids tell whether they are copies. */
export function possibleDuplicates(places: readonly RemoteFolder[]): RemoteFolder[] {
  const byHit = placesByHit(places)
  return places.filter(place =>
    place.hits.some(each =>
      byHit.get(hitKey(each))?.some(other => mayBeCopies(place, other) && !isSame(place, other))
    )
  )
}

/** In the order of their best hits, each folder before those inside it. A hit is in the `rows` of at most one. */
export function folderResults(
  places: readonly RemoteFolder[]
): Array<Omit<FolderResult, 'row'> & { row?: number }> {
  const byHit = placesByHit(places)
  const isGrouped = new Set<RemoteFolder>()
  const groups = places.toSorted(byPreference).flatMap(first => {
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
    target: folderTarget(provider.peerId, path),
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

/** Copies have a file at the same depth. */
function hitKey({ hit, depth }: HitFolder['hits'][number]): string {
  return `${hit.row} ${depth}`
}

function placesByHit(places: readonly RemoteFolder[]): Map<string, RemoteFolder[]> {
  const byHit = new Map<string, RemoteFolder[]>()
  for (const place of places)
    for (const each of place.hits) byHit.set(hitKey(each), [...(byHit.get(hitKey(each)) ?? []), place])
  return byHit
}

function mayBeCopies({ files: a = 0 }: RemoteFolder, { files: b = 0 }: RemoteFolder): boolean {
  return 2 * Math.min(a, b) > Math.max(a, b)
}

/** For places that share a hit. */
function isSame(a: RemoteFolder, b: RemoteFolder): boolean {
  return a.files !== undefined && a.files === b.files && a.size === b.size
}

function areCopies(a: RemoteFolder, b: RemoteFolder): boolean {
  if (isSame(a, b)) return true
  const cidsOf = ({ cids, hits }: RemoteFolder): ReadonlySet<string> =>
    cids ?? new Set(hits.map(({ hit }) => hit.cid))
  const countOf = (place: RemoteFolder): number => place.cids?.size ?? place.files ?? place.hits.length
  return 2 * cidsOf(a).intersection(cidsOf(b)).size > Math.max(countOf(a), countOf(b))
}

/** A peer's copy comes before this node's, which may be a partial download of it. */
function readiness({ provider, isReachable }: RemoteFolder): number {
  return provider.how === 'own' ? 1 : isReachable ? 2 : 0
}

function byPreference(a: RemoteFolder, b: RemoteFolder): number {
  return readiness(b) - readiness(a) || (b.files ?? 0) - (a.files ?? 0) || b.hits.length - a.hits.length
}
