/**
 * Gathers the facts about the folders in a search result. Only a folder's provider knows its cid and whether
 * it is a download, so a cached catalog is used only for a provider that does not answer, and to avoid
 * listing files.
 *
 * If several peers have a folder of one name and its owner has not answered, unconnected providers are
 * dialled, because the owner, such as the teacher of a class, need not be a neighbour.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { abortable } from '../../../base/abort.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { type CachedFolder, type EntryStore, MATCH_ALL_QUERY } from '../../../catalog/index.ts'
import { type FolderContent, pathInFolder, type SizedFile } from '../../../content/index.ts'
import type { ProvidersToSearch } from '../../../search/index.ts'
import { type FolderPageItem, isFolder, needsUniquePath, uniquePath } from '../../../wire/list-message.ts'
import type { AskOptions } from '../../api/api.ts'
import { FOLDER_MIME } from '../../network/library/folder-pages.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { completeContent, type FolderContents, MAX_COMPARED_FILES } from '../listings/folder-contents.ts'
import type { PeerFolders } from '../listings/peer-folders.ts'
import {
  describedByHits,
  fileHitsOf,
  type HitFolder,
  type InspectedPage,
  type LocatedHit,
  locationKeyOf,
  type RemoteFolder
} from './candidate-folders.ts'
import { foldersToList, matchingFilesOf, peersInDoubt } from './open-comparisons.ts'

/** The total timeout for all requests, in ms, plus 1 ms per folder. */
const WAIT_MS = 2_000
/** After this long, the folders of the other peers are compared while a slow peer is still awaited, in ms. */
const SLOW_MS = 700
const CONCURRENT_PEERS = 32
/** A provider works on this many requests of one peer at a time. */
const REQUESTS_PER_PEER = 4
/** The maximum number of peers with cached catalogs that are dialled for one page. */
const MAX_DIALS = 32
/** How long such a peer is not dialled again after a failure, in ms, and how many failures are remembered. */
const REDIAL_MS = 60_000
const MAX_FAILED_DIALS = 1_000
/** The maximum number of files that are listed for one page. */
const MAX_PAGE_FILES = 50_000
const MAX_SHARES = 1_000
/** The number of cached folders read before yielding to the event loop. */
const READ_BATCH = 50

export interface FolderInspectorPorts {
  self: PeerKey
  cache: Pick<EntryStore, 'search'> & { folder(provider: PeerKey, path: string): CachedFolder | undefined }
  census(): Pick<ProvidersToSearch, 'providers'>
  isConnected(peer: PeerKey): boolean
  /** Dials a peer, and returns whether it is connected. */
  connect(peer: PeerKey, dialMs: number, signal: AbortSignal): Promise<boolean>
  peerFolders: Pick<PeerFolders, 'items' | 'offlineOwner'>
  contents: Pick<FolderContents, 'known' | 'list'>
  clock: Clock
  onError(error: unknown): void
}

export interface InspectOptions extends AskOptions {
  /** The peers that the search could not reach, although they may be connected. */
  absent: ReadonlySet<PeerKey>
  /** Whether only connected peers may be asked. */
  isNearby?: boolean
  /** Whether to use only what this node has stored. */
  isProvisional?: boolean
  /** Whether this node has a cid. If set, folders that it may have completely are listed. */
  isLocal?: (cid: string) => boolean
  /** Hits for which to determine whether they are downloads. */
  files?: readonly LocatedHit[]
}

type ItemsByPath = Map<string, FolderPageItem[]>

export class FolderInspector {
  readonly #ports: FolderInspectorPorts
  /** When the last dial to each peer failed, on the `steadyNow` clock. */
  readonly #failedDials = new Map<PeerKey, number>()

  constructor(ports: FolderInspectorPorts) {
    this.#ports = ports
  }

  async inspect(folders: readonly HitFolder[], options: InspectOptions): Promise<InspectedPage> {
    const { clock, onError } = this.#ports
    using limit = timeLimit(clock, WAIT_MS + folders.length, options.signal)
    using slow = timeLimit(clock, SLOW_MS, limit.signal)
    const inspection = new PageInspection(this.#ports, folders, { ...options, signal: limit.signal })

    const answers = inspection.askProviders()
    await abortable(answers, slow.signal).catch(onError)
    await Promise.all([answers, inspection.listFiles(), this.#dialPeersInDoubt(inspection, limit.signal)])
    await inspection.listFiles()

    options.signal.throwIfAborted()
    return inspection.result()
  }

  async #dialPeersInDoubt(inspection: PageInspection, signal: AbortSignal): Promise<void> {
    const now = this.#ports.clock.steadyNow()
    const peers = inspection
      .peersToDial()
      .filter(peer => now - (this.#failedDials.get(peer) ?? -Infinity) > REDIAL_MS)

    await forEachLimit(peers.slice(0, MAX_DIALS), CONCURRENT_PEERS, async peer => {
      if (await this.#ports.connect(peer, WAIT_MS, signal)) await inspection.ask(peer)
      else setMostRecent(this.#failedDials, peer, now, MAX_FAILED_DIALS)
    })
  }
}

class PageInspection {
  readonly #ports: FolderInspectorPorts
  readonly #options: InspectOptions
  readonly #candidates: Map<PeerKey, HitFolder[]>
  /** The hits outside all candidate folders. */
  readonly #files: Map<PeerKey, LocatedHit[]>
  /** The peers whose whole catalogs are cached. */
  readonly #cached: Set<PeerKey>
  readonly #duplicateNames = new Map<PeerKey, Set<string> | undefined>()
  readonly #asked = new Set<PeerKey>()
  /** The described folders, with the fastest peer first. */
  readonly #folders = new Map<PeerKey, RemoteFolder[]>()
  readonly #copies = new Map<string, boolean>()
  /** The folders for which a listing has been attempted. */
  readonly #listed = new Set<RemoteFolder>()
  readonly #requests = new KeyedTaskQueue(REQUESTS_PER_PEER)
  #listedFiles = 0

  constructor(ports: FolderInspectorPorts, folders: readonly HitFolder[], options: InspectOptions) {
    const inFolders = new Set(folders.flatMap(({ hits }) => hits.map(locationKeyOf)))
    const files = options.files?.filter(file => !inFolders.has(locationKeyOf(file))) ?? []
    const cached = ports
      .census()
      .providers.filter(({ cacheStamp, listing }) => cacheStamp !== undefined && listing === 'whole')

    this.#ports = ports
    this.#options = options
    this.#candidates = Map.groupBy(folders, ({ provider }) => provider.peerId)
    this.#files = Map.groupBy(files, ({ provider }) => provider.peerId)
    this.#cached = new Set(cached.map(({ peer }) => peer))
  }

  /** Asks the connected providers, and dials those whose folders are not cached. */
  async askProviders(): Promise<void> {
    const isWorthAsking = (peer: PeerKey): boolean =>
      this.#ports.isConnected(peer) ||
      this.#candidates.get(peer)?.some(folder => !this.#isCached(folder)) === true

    const peers = new Set([...this.#candidates.keys(), ...this.#files.keys()])
    await forEachLimit([...peers], CONCURRENT_PEERS, async peer => {
      const isStored = peer === this.#ports.self || this.#isOfflineMember(peer)
      if (isStored || (this.#mayAsk(peer) && isWorthAsking(peer))) await this.ask(peer)
      else await this.#describe(peer, new Map())
    })
  }

  peersToDial(): PeerKey[] {
    const unasked = new Set(this.#folders.keys().filter(peer => this.#mayAsk(peer)))
    return unasked.size === 0
      ? []
      : [...peersInDoubt([...this.#folders.values()].flat())].filter(peer => unasked.has(peer))
  }

  /** Requests a peer's items for its folders and files. */
  async ask(peer: PeerKey): Promise<void> {
    const folders = this.#candidates.get(peer) ?? []
    const files = this.#isOfflineMember(peer) ? [] : (this.#files.get(peer) ?? [])
    const items: ItemsByPath = new Map()
    const read = async (wanted: ReadonlyArray<{ path: string }>): Promise<void> => {
      const missing = [...new Set(wanted.map(({ path }) => path))].filter(path => !items.has(path))
      for await (const [path, found] of this.#ports.peerFolders.items(peer, missing, this.#options))
        items.set(path, found)
    }

    this.#asked.add(peer)
    try {
      await read([...folders, ...files])
      // If several shares have a folder, the items of its hits show which share has them.
      await read(folders.flatMap(({ path, hits }) => (items.get(path)?.[1] ? hits : [])))
    } catch (error) {
      this.#ports.onError(error)
    }

    for (const file of files)
      for (const { cid, isCopy = false } of items.get(file.path) ?? [])
        if (cid === file.hit.cid) this.#recordOrigin(file, isCopy)
    await this.#describe(peer, items)
  }

  /** Lists the files of the folders whose cids and totals leave a comparison open. */
  async listFiles(): Promise<void> {
    const { isLocal = () => false } = this.#options
    const versions = foldersToList([...this.#folders.values()].flat(), isLocal)
    await Promise.all(versions.map(same => this.#listVersion(same).catch(this.#ports.onError)))
  }

  result(): InspectedPage {
    const folders = [...this.#candidates.keys()].flatMap(peer => this.#folders.get(peer) ?? [])
    for (const { hits, isCopy } of folders)
      if (isCopy !== undefined) for (const hit of hits) this.#recordOrigin(hit, isCopy)
    return { folders, copies: this.#copies }
  }

  /** A file that two shares have at one path is a download only if both are. */
  #recordOrigin(file: LocatedHit, isCopy: boolean): void {
    const key = locationKeyOf(file)
    this.#copies.set(key, isCopy && this.#copies.get(key) !== false)
  }

  #mayAsk(peer: PeerKey): boolean {
    const { isProvisional, isNearby, absent } = this.#options
    if (isNearby && !this.#ports.isConnected(peer)) return false
    return !isProvisional && !absent.has(peer) && !this.#asked.has(peer)
  }

  #isOfflineMember(peer: PeerKey): boolean {
    return this.#ports.peerFolders.offlineOwner(peer, this.#options) !== undefined
  }

  async #describe(peer: PeerKey, items: ItemsByPath): Promise<void> {
    const isLive = !this.#isOfflineMember(peer)
    const isResponsive = this.#ports.isConnected(peer) && (items.size > 0 || !this.#asked.has(peer))
    const described: RemoteFolder[] = []

    for (const [i, candidate] of (this.#candidates.get(peer) ?? []).entries()) {
      const isReachable =
        isLive && !this.#options.absent.has(peer) && (candidate.provider.confirmed || isResponsive)
      const folder = { ...describedByHits(candidate), isReachable }
      if (items.has(folder.path)) described.push(...foldersPerShare(folder, items, isLive))
      else described.push({ ...folder, ...this.#cachedFolder(folder)?.totals })
      if (i % READ_BATCH === READ_BATCH - 1) await yieldToOthers()
    }
    this.#folders.set(peer, described)
  }

  /** @param same - folders with the same cid and totals */
  async #listVersion(same: readonly RemoteFolder[]): Promise<void> {
    let content = same.find(folder => folder.content !== undefined)?.content
    // This node's own folder needs no request.
    for (const folder of same.toSorted((a, b) => Number(b.isOwn) - Number(a.isOwn))) {
      if (this.#listed.has(folder)) continue
      this.#listed.add(folder)

      // Two incomplete downloads may lack different files of one size.
      const isConsistent = fileHitsOf(folder).every(({ hit }) => content?.hasCid(hit.cid))
      folder.content = content && isConsistent ? content : await this.#contentOf(folder)
      content ??= folder.content
    }
  }

  async #contentOf(folder: RemoteFolder): Promise<FolderContent | undefined> {
    const { contents, onError } = this.#ports
    const { peerId, files = 0 } = folder
    if (files > MAX_COMPARED_FILES || this.#listedFiles + files > MAX_PAGE_FILES) return undefined
    this.#listedFiles += files

    await yieldToOthers()
    if (this.#isOfflineMember(peerId))
      return await contents.list({ ...folder, cid: undefined }, this.#options)
    if (folder.isCopy === undefined) return completeContent(folder, this.#cachedFiles(folder))

    const matching = matchingFilesOf(folder)
    const known = await contents.known(folder, () =>
      matching.length === files ? matching : this.#cachedFiles(folder)
    )
    if (known !== undefined) return known

    const listing = this.#requests.run(peerId, () => contents.list(folder, this.#options))
    return (await listing.catch(onError)) ?? undefined
  }

  #cachedFiles(folder: RemoteFolder): SizedFile[] {
    const entries = this.#cachedFolder(folder)?.files(MAX_COMPARED_FILES) ?? []
    return entries.map(({ path, cid, mime, size, modified }) => ({
      path: pathInFolder(folder.path, path),
      cid,
      mime,
      size,
      modified
    }))
  }

  #cachedFolder(folder: HitFolder): CachedFolder | undefined {
    return this.#isCached(folder) ? this.#ports.cache.folder(folder.provider.peerId, folder.path) : undefined
  }

  /** Whether the cached catalog has all files of a folder, and no other folder's files at its path. */
  #isCached({ provider: { peerId }, path, hits }: HitFolder): boolean {
    if (!this.#cached.has(peerId) || hits.some(({ restricted }) => restricted)) return false

    if (!this.#duplicateNames.has(peerId)) this.#duplicateNames.set(peerId, this.#duplicateNamesOf(peerId))
    return this.#duplicateNames.get(peerId)?.has(path.split('/', 1)[0] as string) === false
  }

  /**
   * Returns the names that are used by several shares in a provider's cached catalog. Undefined if the
   * provider has too many shares to check.
   */
  #duplicateNamesOf(provider: PeerKey): Set<string> | undefined {
    const { matches, cursor } = this.#ports.cache.search(
      { ...MATCH_ALL_QUERY, mimes: [FOLDER_MIME] },
      { provider, limit: MAX_SHARES }
    )
    const byName = Map.groupBy(matches, ({ entry }) => entry.path)
    return cursor === undefined ? new Set(byName.keys().filter(name => byName.get(name)?.[1])) : undefined
  }
}

/** Returns one remote folder for each share that has the folder and some of its hits. */
function foldersPerShare(folder: RemoteFolder, items: ItemsByPath, isLive: boolean): RemoteFolder[] {
  const shares = items.get(folder.path)?.filter(isFolder) ?? []
  return shares.flatMap(item => {
    const isInShare = ({ hit, path }: LocatedHit): boolean =>
      items
        .get(path)
        ?.some(
          ({ share, cid, entries }) =>
            share === item.share && [cid, ...entries.map(each => each.cid)].includes(hit.cid)
        ) === true
    const hits = shares.length === 1 ? folder.hits : folder.hits.filter(isInShare)
    if (hits.length === 0) return []

    const { files, size, modified, restricted, cid, isCopy = false } = item
    // A peer does not list the files in its local copy of a group folder.
    const totals = files > 0 && { files, size, modified }
    const path = needsUniquePath(item) ? uniquePath(item) : folder.path
    return {
      ...folder,
      path,
      hits,
      restricted,
      ...totals,
      ...(isLive && { cid, share: item.share, isCopy, isReachable: true })
    }
  })
}
