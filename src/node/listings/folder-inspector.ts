/**
 * Determines the actual contents of the folders in a search result: from the cache of remote catalogs if that is sufficient, and
 * otherwise from their providers.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { type CachedFolder, type EntryStore, MATCH_ALL_QUERY } from '../../catalog/index.ts'
import type { ProvidersToSearch } from '../../search/index.ts'
import { type FolderPageItem, isFolder, needsUniquePath, uniquePath } from '../../wire/list-message.ts'
import type { AskOptions } from '../api/api.ts'
import { FOLDER_MIME } from '../library/folder-pages.ts'
import { type HitFolder, possibleDuplicates, type RemoteFolder } from '../search/folder-results.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { PeerFolders } from './peer-folders.ts'

/** The total timeout for all requests, in ms, plus 1 ms per folder. Folders that are still unknown by then have no totals. */
const WAIT_MS = 2_000
const CONCURRENT_REQUESTS = 16
/**
 * The maximum number of files in a folder that is compared by content. Larger folders count as duplicates only if their file
 * counts and sizes are equal, or most of their files are search hits.
 */
const MAX_COMPARED_FILES = 500
/**
 * A folder that shows no sign of being a duplicate is compared with this node's files only if it has at most this many files, and
 * is either cached or among the first `MAX_CHECKED_FOLDERS` folders.
 */
const MAX_CHECKED_FILES = 100
const MAX_CHECKED_FOLDERS = 16
const MAX_SHARES = 1_000
/** The number of cached folders read before yielding to the event loop. */
const READ_BATCH = 50

export interface FolderInspectorPorts {
  cache: Pick<EntryStore, 'search'> & { folder(provider: PeerKey, path: string): CachedFolder | undefined }
  census(): Pick<ProvidersToSearch, 'providers'>
  restrictedProviders(): PeerKey[]
  isConnected(peer: PeerKey): boolean
  peerFolders: Pick<PeerFolders, 'pages' | 'items'> & Partial<Pick<PeerFolders, 'offlineOwner'>>
  clock: Clock
  onError(error: unknown): void
}

export interface InspectOptions extends AskOptions {
  /** The peers that the search could not reach, although they may be connected. */
  absent: ReadonlySet<PeerKey>
  /** Whether this node has a cid. If set, the folders' cids are also read, to determine how much of each folder this node has. */
  isOwn?: (cid: string) => boolean
}

export class FolderInspector {
  readonly #ports: FolderInspectorPorts

  constructor(ports: FolderInspectorPorts) {
    this.#ports = ports
  }

  /** Inspects the folders, omitting those that no longer exist. */
  async inspect(folders: readonly HitFolder[], given: InspectOptions): Promise<RemoteFolder[]> {
    const { signal, publicOnly, offline, absent, isOwn } = given
    const { census, restrictedProviders, clock, onError } = this.#ports
    using limit = timeLimit(clock, WAIT_MS + folders.length, signal)
    const options = { signal: limit.signal, publicOnly, offline }
    const cached = new Set(
      census().providers.flatMap(({ peer, cacheStamp, listing }) =>
        cacheStamp !== undefined && listing === 'whole' ? peer : []
      )
    )
    const restricted = new Set(publicOnly ? [] : restrictedProviders())
    const byPeer = Map.groupBy(folders, ({ provider }) => provider.peerId)
    const remoteFolders = new Map<PeerKey, RemoteFolder[]>()
    const fromCache = new Map<RemoteFolder, CachedFolder>()
    await forEachLimit([...byPeer], CONCURRENT_REQUESTS, async ([peer, named]) => {
      const duplicateNames = cached.has(peer) ? this.#duplicateNamesOf(peer) : undefined
      const isInCache = ({ path, hits }: HitFolder): boolean =>
        duplicateNames?.has(path.split('/', 1)[0] as string) === false &&
        !hits.some(({ hit }) => hit.restricted)
      const isOnline = this.#ports.isConnected(peer) && !absent.has(peer)
      // A restricted share may have the same name as a share in the peer's cached catalog.
      const requested = restricted.has(peer) && isOnline ? named : named.filter(each => !isInCache(each))
      const isKept = this.#ports.peerFolders.offlineOwner?.(peer, options) !== undefined
      const items = await this.#itemsOf(peer, absent.has(peer) && !isKept ? [] : requested, options)
      const isUnresponsive = requested.length > 0 && items.size === 0
      const found: RemoteFolder[] = []
      for (const [i, folder] of named.entries()) {
        const remote = {
          ...folder,
          isReachable: !absent.has(peer) && (folder.provider.confirmed || (isOnline && !isUnresponsive))
        }
        const totals =
          items.has(folder.path) || !isInCache(folder)
            ? undefined
            : this.#ports.cache.folder(peer, folder.path)
        if (items.has(folder.path))
          found.push(...foldersPerShare(folder, items).map(each => ({ ...each, isReachable: !isKept })))
        else if (totals === undefined) found.push(remote)
        else {
          fromCache.set(Object.assign(remote, { files: totals.files, size: totals.size }), totals)
          found.push(remote)
        }
        if (i % READ_BATCH === READ_BATCH - 1) await yieldToOthers()
      }
      remoteFolders.set(peer, found)
    })
    const all = [...byPeer.keys()].flatMap(peer => remoteFolders.get(peer) ?? [])
    const undecided = isOwn
      ? foldersToList(all, isOwn, fromCache)
      : possibleDuplicates(all).filter(
          ({ files = 0, hits }) => files <= MAX_COMPARED_FILES && hits.length < files
        )
    await forEachLimit(undecided, CONCURRENT_REQUESTS, async remote => {
      const cids =
        fromCache.get(remote)?.cids(MAX_COMPARED_FILES) ??
        (await this.#cidsOf(remote, options).catch(onError))
      remote.cids = cids ? new Set(cids) : undefined
    })
    signal.throwIfAborted()
    return all
  }

  /**
   * Returns the names that are used by several shares in a provider's cached catalog. Undefined if the provider has too many
   * shares to check.
   */
  #duplicateNamesOf(provider: PeerKey): Set<string> | undefined {
    const { matches, cursor } = this.#ports.cache.search(
      { ...MATCH_ALL_QUERY, mimes: [FOLDER_MIME] },
      { provider, limit: MAX_SHARES }
    )
    const byName = Map.groupBy(matches, ({ entry }) => entry.path)
    return cursor === undefined ? new Set(byName.keys().filter(name => byName.get(name)?.[1])) : undefined
  }

  /**
   * Requests a peer's listing entries for the folders in a search result, by path. If several shares have a folder, also requests
   * the entries of its matching files, to attribute each file to a share. Never rejects.
   */
  async #itemsOf(
    peer: PeerKey,
    folders: readonly HitFolder[],
    options: AskOptions
  ): Promise<Map<string, FolderPageItem[]>> {
    const { peerFolders, onError } = this.#ports
    const items = new Map<string, FolderPageItem[]>()
    const read = async (paths: string[]): Promise<void> => {
      const missing = [...new Set(paths)].filter(path => !items.has(path))
      for await (const [path, found] of peerFolders.items(peer, missing, options)) items.set(path, found)
    }
    try {
      await read(folders.map(({ path }) => path))
      await read(folders.flatMap(({ path, hits }) => (items.get(path)?.[1] ? hits.map(hit => hit.path) : [])))
    } catch (error) {
      onError(error)
    }
    return items
  }

  async #cidsOf({ provider, path }: RemoteFolder, options: AskOptions): Promise<string[]> {
    const cids: string[] = []
    for await (const { items } of this.#ports.peerFolders.pages(provider.peerId, path, 'all', options))
      if (cids.push(...items.flatMap(item => (isFolder(item) ? [] : (item.cid ?? [])))) > MAX_COMPARED_FILES)
        break
    return cids
  }
}

/** Selects the folders to list for comparison by cid: those within the size limits that have files that the search did not return. */
function foldersToList(
  remoteFolders: readonly RemoteFolder[],
  isOwn: (cid: string) => boolean,
  cached: ReadonlyMap<RemoteFolder, unknown>
): RemoteFolder[] {
  return remoteFolders
    .filter(
      ({ files = 0, hits }) =>
        files <= MAX_COMPARED_FILES && hits.filter(({ hit }) => !isFolder(hit)).length < files
    )
    .filter(
      (remote, i) =>
        remote.hits.some(({ hit }) => hit.providers.length > 1 || isOwn(hit.cid)) ||
        ((remote.files ?? 0) <= MAX_CHECKED_FILES && (i < MAX_CHECKED_FOLDERS || cached.has(remote)))
    )
}

/** Returns one remote folder for each share that has the folder and some of its hits. */
function foldersPerShare(folder: HitFolder, items: ReadonlyMap<string, FolderPageItem[]>): RemoteFolder[] {
  const shares = items.get(folder.path)?.filter(isFolder) ?? []
  return shares.flatMap(item => {
    const isInShare = ({ hit, path }: HitFolder['hits'][number]): boolean =>
      items
        .get(path)
        ?.some(
          ({ share, cid, entries }) =>
            share === item.share && [cid, ...entries.map(each => each.cid)].includes(hit.cid)
        ) === true
    const hits = shares.length === 1 ? folder.hits : folder.hits.filter(isInShare)
    const { files, size, restricted, cid } = item
    // A peer does not list the files in its local copy of a group folder.
    const totals = files > 0 && { files, size, cid }
    const path = needsUniquePath(item) ? uniquePath(item) : folder.path
    return hits.length === 0 ? [] : { ...folder, path, hits, ...totals, restricted, isReachable: true }
  })
}
