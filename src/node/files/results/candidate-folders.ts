/**
 * Finds the folders that a page of hits may show, from the paths at which the hits were found. Pure.
 */
import { folderOf, locationsOf, remoteFolderPath } from '../../../base/hit-folders.ts'
import { folderMatches, matchingFolderOf, type ParsedQuery } from '../../../catalog/index.ts'
import type { FolderProvider, HitLocation } from '../../../search/index.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { isFolder } from '../../../wire/list-message.ts'
import type { Hit, Provider } from '../../api/api.ts'
import { REPLICA_PATH_PREFIX } from '../../network/search/folder-rows.ts'
import type { FolderGroup, KnownFolder } from '../listings/folder-groups.ts'

/** The row number of a hit that an earlier page has shown. It ranks last. */
const EARLIER_ROW = Number.MAX_SAFE_INTEGER

/** One path of a hit at one provider. */
export interface LocatedHit extends Pick<HitLocation, 'provider' | 'score' | 'restricted'> {
  hit: Hit
  path: string
  /** The type and date at this path, which may differ from those at others. */
  mime: string
  modified?: number | undefined
}

/** A folder identified by the paths of hits. Several shares with the same name may each contain it. */
export interface HitFolder {
  provider: Provider
  path: string
  /** Whether the folder's name matches the query, alone or together with its ancestors' names. */
  isMatch: boolean
  /**
   * The hits sorted by result row number. `depth` is 0 for the folder's own entry, and 1 for a file directly
   * in it.
   */
  hits: Array<LocatedHit & { depth: number }>
}

/**
 * A folder whose `path` identifies exactly one share. Its totals are unknown if the provider did not respond.
 */
export interface RemoteFolder extends HitFolder, KnownFolder {
  restricted?: true | undefined
}

export interface InspectedPage {
  /** The folders that still exist. */
  folders: RemoteFolder[]
  /** Whether a hit is a download, by `locationKeyOf`. */
  copies: Map<string, boolean>
}

/** Combines a page's hits with all their known locations, sorted by row number. */
export function locateHits(hits: readonly Hit[], locations: readonly HitLocation[] = []): LocatedHit[] {
  const byCid = new Map(hits.map(hit => [hit.cid, hit]))
  const located = new Map<string, LocatedHit>()
  for (const hit of hits)
    for (const location of locationsOf(hit)) {
      const each = { ...location, hit, mime: hit.mime, restricted: hit.restricted }
      located.set(locationKeyOf(each), each)
    }

  for (const { entry, provider: reported, score, restricted } of locations) {
    const { modified, restricted: _, ...file }: ListedEntry = entry
    const hit = byCid.get(file.cid) ?? {
      ...file,
      row: EARLIER_ROW,
      providers: [],
      stage: 'catalogue',
      elapsedMs: 0
    }
    const provider = hit.providers.find(({ peerId }) => peerId === reported.peerId) ?? reported
    const each = { hit, provider, path: file.path, mime: file.mime, modified, score, restricted }
    byCid.set(file.cid, hit)
    if (!provider.denied) located.set(locationKeyOf(each), each)
  }
  return [...located.values()].sort((a, b) => a.hit.row - b.hit.row)
}

export function locationKeyOf({ hit, provider, path }: Omit<LocatedHit, 'mime'>): string {
  return `${provider.peerId} ${hit.cid} ${path}`
}

export function isOnThisPage({ hit }: Pick<LocatedHit, 'hit'>): boolean {
  return hit.row !== EARLIER_ROW
}

/**
 * Returns the folders that may become results: folders that match or contain several matches, and other
 * folders that have the same hits.
 *
 * @param homeOf - returns the folder that a hit in `folder` is attributed to. That folder can also match
 *   through its ancestors' names.
 */
export function candidateFolders(
  located: readonly LocatedHit[],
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

  for (const location of located) {
    const { hit, provider, path } = location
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
      named.hits.push({ ...location, depth })
      if (provider.confirmed) named.provider = provider
    }
  }

  // Copies of a folder contain a file at the same depth.
  const keysOf = ({ hits }: HitFolder): string[] => hits.map(({ hit, depth }) => `${hit.cid} ${depth}`)
  const grouped = new Set(folders.values().filter(deservesResultRow).flatMap(keysOf))
  return [
    ...folders
      .values()
      .filter(folder => deservesResultRow(folder) || keysOf(folder).some(key => grouped.has(key)))
  ]
}

export function deservesResultRow({ isMatch, hits }: Pick<HitFolder, 'isMatch' | 'hits'>): boolean {
  return isMatch || hits.some(({ hit, depth }) => depth === 0 || hit !== hits[0]?.hit)
}

/** Returns the matching files at any depth of a folder. */
export function fileHitsOf({ hits }: HitFolder): HitFolder['hits'] {
  return hits.filter(({ hit }) => !isFolder(hit))
}

/** Returns the holders of a row, with its download target first. */
export function holdersOf({ whole, partial }: FolderGroup<RemoteFolder>): FolderProvider[] {
  return [
    ...whole.map(holderOf),
    ...partial.map(folder => ({ ...holderOf(folder), isPartial: true as const }))
  ]
}

function holderOf(folder: RemoteFolder): FolderProvider {
  const { peerId, provider, path, files, size, isOwn, isReachable, modified, isCopy, isOtherVersion } = folder
  return {
    peerId,
    nickname: provider.nickname,
    path,
    ...(files !== undefined && { files, size }),
    isOwn,
    isReachable,
    ...(modified !== undefined && { modified }),
    ...(isCopy !== undefined && { isCopy }),
    ...(isOtherVersion && { isOtherVersion })
  }
}

/** Returns what a folder's hits alone show. Only a share or a download has a catalog entry with its cid. */
export function describedByHits(folder: HitFolder): Omit<RemoteFolder, 'isReachable'> {
  const { provider, path, hits } = folder
  const [entry, another] = hits.filter(each => each.path === path && isFolder(each.hit))
  return {
    ...folder,
    peerId: provider.peerId,
    isOwn: provider.how === 'own',
    cid: another === undefined ? entry?.hit.cid : undefined,
    restricted: hits.some(({ restricted }) => restricted) || undefined
  }
}
