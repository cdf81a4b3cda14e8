/**
 * Collects the newest folders of the connected peers. A slow peer does not block a call: its response is cached for the next one.
 */
import { abortable } from '../../base/abort.ts'
import { albumOfExtrasFolder, isAudio } from '../../base/hit-folders.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import {
  type FolderPageItem,
  isFolder,
  MAX_NEWEST_FOLDERS,
  needsUniquePath,
  uniquePath
} from '../../wire/list-message.ts'
import type { AskOptions } from '../api/api.ts'
import type { News } from '../api/listing-shapes.ts'
import { bestCopyFirst, folderCopy, groupCopies } from '../search/folder-copies.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { ListingPorts } from './listings.ts'
import type { PeerFolders } from './peer-folders.ts'

const WAIT_MS = 1_000
/** How long a response is cached. It must expire, because the catalog does not report changes to restricted shares. */
const REUSE_MS = 30_000
/** The minimum clock skew that is corrected, in ms. A smaller difference may be due to response latency. */
const SKEW_MS = 30_000
const MAX_FUTURE_DATES = 2_000
/** The number of files read from each folder, for detecting duplicates. */
const MAX_FILES = 200

export interface NewFoldersPorts extends Pick<ListingPorts, 'localCids'> {
  connectedPeers(): PeerKey[]
  folders: Pick<PeerFolders, 'newestFolders' | 'pages'>
  clock: Clock
  stopped: AbortSignal
  onError(error: unknown): void
}

interface NewFolder extends Pick<FolderPageItem, 'path' | 'cid' | 'files' | 'size' | 'restricted'> {
  /** The time when the folder was first shared, by this node's clock. */
  since: number
  /** The folder's first files, once they have been listed. */
  content?: Array<{ cid: string; mime: string }> | undefined
}

interface CachedResponse {
  /** The peer's newest folders. Undefined until the first response, and after a failure. */
  items?: NewFolder[] | undefined
  isCut?: boolean
  loading?: Promise<void> | undefined
  /** The expiry time, on the `steadyNow` clock. */
  expiresAt: number
}

export class NewFolders {
  readonly #ports: NewFoldersPorts
  readonly #forOwner = new Map<PeerKey, CachedResponse>()
  readonly #forAccounts = new Map<PeerKey, CachedResponse>()
  /** When this node first saw each future date that a peer reported for a folder, by peer and date. */
  readonly #futureDates = new Map<string, number>()

  constructor(ports: NewFoldersPorts) {
    this.#ports = ports
  }

  /** Expires a peer's cached responses after its entries have changed. */
  invalidate(peer: PeerKey): void {
    for (const response of [this.#forOwner.get(peer), this.#forAccounts.get(peer)])
      if (response !== undefined) response.expiresAt = -Infinity
  }

  async news({ signal, publicOnly = false }: AskOptions): Promise<News> {
    const { connectedPeers, clock, localCids, onError } = this.#ports
    const responses = publicOnly ? this.#forAccounts : this.#forOwner
    const peers = new Set(connectedPeers())
    for (const peer of responses.keys()) if (!peers.has(peer)) responses.delete(peer)
    for (const peer of peers) {
      const response = responses.get(peer) ?? { expiresAt: -Infinity }
      responses.set(peer, response)
      if (response.expiresAt <= clock.steadyNow()) response.loading ??= this.#load(peer, response, publicOnly)
    }
    using limit = timeLimit(clock, WAIT_MS, signal)
    await abortable(Promise.all(responses.values().map(({ loading }) => loading)), limit.signal).catch(
      onError
    )
    signal.throwIfAborted()
    const found = [...responses]
      .flatMap(([peerId, { items = [] }]) => items.map(item => ({ peerId, ...item })))
      .sort((a, b) => b.since - a.since)
    const cids = found.flatMap(({ cid, content = [] }) =>
      [cid ?? [], ...content.map(file => file.cid)].flat()
    )
    const own = await localCids([...new Set(cids)], publicOnly)
    const copies = found.map(({ content = [], ...folder }, index) => ({
      ...folderCopy({ ...folder, nickname: '', isOwn: false, isReachable: true }, content),
      ...{ index, since: folder.since, hasAudio: content.some(isAudio) }
    }))
    const rows = groupCopies(copies).map(group => {
      const best = bestCopyFirst(group, cid => own.has(cid))
      const since = Math.min(...group.map(copy => copy.since))
      return {
        ...best,
        copies: best.copies.map(({ index }) => index),
        since,
        hasAudio: best.copies[0].hasAudio
      }
    })
    return {
      folders: found.map(({ content: _, ...folder }) => ({
        ...folder,
        have: own.has(folder.cid ?? '') || undefined
      })),
      rows: rows.sort((a, b) => b.since - a.since),
      cut: [...responses].flatMap(([peer, { items, isCut }]) => (items && isCut ? peer : [])),
      unanswered: [...responses].flatMap(([peer, { items, loading }]) => (items && !loading ? [] : peer))
    }
  }

  async #load(peer: PeerKey, response: CachedResponse, publicOnly: boolean): Promise<void> {
    const { folders, clock, stopped, onError } = this.#ports
    const options = { signal: stopped, publicOnly }
    const known = new Map(response.items?.map(({ cid, content }) => [cid, content]))
    response.expiresAt = clock.steadyNow() + REUSE_MS
    const page = await folders.newestFolders(peer, options).catch(error => void onError(error))
    const skew = (page?.now ?? clock.now()) - clock.now()
    const items = page?.items.map((item): NewFolder => {
      const { cid, files, size, restricted } = item
      const path = needsUniquePath(item) ? uniquePath(item) : item.path
      const since = this.#dateOf(peer, item, Math.abs(skew) > SKEW_MS ? skew : 0)
      return { path, cid, files, size, since, restricted, content: cid ? known.get(cid) : undefined }
    })
    // p2pnode 0.5.0 does not report whether it truncated its list, and lists artwork folders separately from their albums.
    response.isCut = page?.now === undefined ? items?.length === MAX_NEWEST_FOLDERS : page.isCut === true
    response.items = items
    try {
      for (const item of items ?? []) item.content ??= await this.#contentOf(peer, item.path, options)
    } catch (error) {
      onError(error)
    }
    const albums = new Set(items?.flatMap(({ path, content }) => (content?.some(isAudio) ? path : [])))
    response.items = items?.filter(({ path }) => {
      const album = albumOfExtrasFolder(path, albums.has(path))
      return album === path || !albums.has(album)
    })
    response.loading = undefined
  }

  /**
   * Returns an item's date by this node's clock. A future date is replaced by the time when it was first seen, so that it ages
   * normally.
   */
  #dateOf(peer: PeerKey, { since = 0 }: FolderPageItem, skew: number): number {
    const now = this.#ports.clock.now()
    const key = `${peer} ${since}`
    const date = this.#futureDates.get(key) ?? Math.min(since - skew, now)
    if (date < since - skew) setMostRecent(this.#futureDates, key, date, MAX_FUTURE_DATES)
    return date
  }

  async #contentOf(peer: PeerKey, path: string, options: AskOptions): Promise<NewFolder['content']> {
    const files: NonNullable<NewFolder['content']> = []
    for await (const { items } of this.#ports.folders.pages(peer, path, 'all', options)) {
      for (const item of items)
        if (item.cid && !isFolder(item)) files.push({ cid: item.cid, mime: item.mime })
      if (files.length >= MAX_FILES) break
    }
    return files.slice(0, MAX_FILES)
  }
}
