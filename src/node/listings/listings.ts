/**
 * Lists one folder at a time of a peer, of this node's shares, of a finished download, or of a group folder.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { abortable } from '../../base/abort.ts'
import { backoffMs } from '../../base/backoff.ts'
import { formatBytes } from '../../base/format-bytes.ts'
import { folderTarget } from '../../base/hit-folders.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import { formatLink } from '../../content/index.ts'
import type { ListedEntry } from '../../wire/entry.ts'
import { MAX_DIRECTORY_ENTRIES } from '../../wire/limits.ts'
import type { AskOptions } from '../api/api.ts'
import { listed, NodeError, nodeStops } from '../api/errors.ts'
import type { Listing, ListingItem, ListingRequest, SelectedFile, Selection } from '../api/listing-shapes.ts'
import type { Target } from '../download/download-record.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'
import { runInSlices } from '../timing/run-in-slices.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { steadyNow } from '../timing/timers.ts'
import { downloadedTarget, parseDownloaded } from './downloaded-files.ts'
import { type TreeEntry, TreeFolder, type TreeItem } from './listed-tree.ts'

const OWN_PLACE = 'shares'
const DEFAULT_LIMIT = 100
const MAX_CACHED_PLACES = 4
/** A list is reused for this many times its loading time, so that a slow line is not kept busy with it. */
const REUSE_FACTOR = 20
const MIN_REUSE_MS = 2_000
const MAX_REUSE_MS = 5 * 60_000
const LOAD_MS = 10 * 60_000
/** How long to wait for a peer to finish scanning a folder, and the pauses between two listings, ms. */
const SETTLE_MS = 30_000
const FIRST_RELIST_MS = 500
const MAX_RELIST_MS = 4_000

export interface ListingPorts {
  self: PeerKey
  /** @throws NodeError `not-found` */
  peerNamed(text: string): PeerKey
  /** Dials the peer if necessary. @throws NodeError */
  ofPeer(peer: PeerKey, options: AskOptions): AsyncIterable<ListedEntry>
  /** Null when the peer does not answer. */
  serves(peer: PeerKey, cid: string, signal: AbortSignal): Promise<boolean | null>
  clock: Clock
  ofShares(): Iterable<ListedEntry>
  /** @throws NodeError `not-found` */
  ofDownload(id: string, uneditedOnly: boolean): Promise<ListedEntry[]>
  /** @throws NodeError `not-found`, or `forbidden` for a guest */
  ofGroupFolder(id: string, isGuest: boolean): Promise<TreeEntry[]>
}

export class Listings {
  readonly #ports: ListingPorts
  readonly #cache = new Map<string, Promise<TreeFolder>>()
  readonly #stopped = new AbortController()

  constructor(ports: ListingPorts) {
    this.#ports = ports
  }

  /** The entries of a peer, or of this node, have changed. */
  forget(peer: PeerKey): void {
    for (const publicOnly of [true, false])
      this.#cache.delete(`${publicOnly} ${peer === this.#ports.self ? OWN_PLACE : peer}`)
  }

  forgetGroupFolders(): void {
    for (const key of this.#cache.keys()) if (key.includes(' group-folder:')) this.#cache.delete(key)
  }

  /** Loading ends as soon as `signal` aborts: services that stop earlier may be waiting for a list. */
  start(signal: AbortSignal): void {
    signal.addEventListener('abort', () => this.#stopped.abort(nodeStops()), { once: true })
  }

  /** @throws NodeError `not-found`, or `unreachable` */
  async list(request: ListingRequest, options: AskOptions): Promise<Listing> {
    const { offset = 0, limit = DEFAULT_LIMIT } = request
    const place = this.#placeOf(request.place)
    const folder = await this.#folder(place, request.path, options)
    const items = folder.items(request)
    return {
      path: folder.path,
      total: items.length,
      offset,
      size: folder.size,
      target: targetOf(place, folder),
      counts: folder.counts(request.album),
      items: items.slice(offset, offset + limit).map(item => itemOf(place, item))
    }
  }

  /** Every file at or below the selected items. @throws as `list` */
  async select(selection: Selection, options: AskOptions): Promise<SelectedFile[]> {
    const place = this.#placeOf(selection.place)
    const folder = await this.#folder(place, selection.path, options)
    const items = selection.names?.map(name => folder.at(name) ?? missing(name)) ?? [folder]
    const files = new Set(items.flatMap(item => (item instanceof TreeFolder ? [...item.allFiles()] : item)))
    return [...files].map(file => ({
      ...file,
      path: folder.path === '' ? file.path : file.path.slice(folder.path.length + 1),
      target: fileTarget(place, file)
    }))
  }

  /**
   * Peers announce no cids of subfolders, but serve them. The cid follows from the files. While a peer scans, its list is incomplete
   * and yields a cid that nobody will ever have, so with `mustBeServed` the list is read again until the peer serves the result.
   *
   * @throws as `list`; NodeError `no-source` when the folder does not settle, or `conflict` for an ambiguous path
   */
  async resolve(
    peer: PeerKey,
    path: string,
    {
      signal = this.#stopped.signal,
      publicOnly = false,
      mustBeServed
    }: Partial<AskOptions> & { mustBeServed: boolean }
  ): Promise<Target> {
    const { serves, clock } = this.#ports
    const place = this.#placeOf(peer)
    const giveUpAt = steadyNow(clock) + SETTLE_MS
    for (let attempts = 0; ; attempts++) {
      // The listing itself continues: other callers share it.
      const root = await abortable(this.#tree(place, publicOnly), signal)
      const item = root.at(path.normalize()) ?? missing(path)
      const { name, restricted } = item
      const announced = announcedCid(root, item)
      const cid = announced ?? (await runInSlices(cidOf(item as TreeFolder)))
      const isCertain = announced !== undefined || place === OWN_PLACE || !mustBeServed
      if (isCertain || (await serves(peer, cid, signal)) !== false) return { cid, name, restricted }
      // The first list may have been a cached one.
      if (attempts > 0) refuseMergedShares(root, item)
      if (steadyNow(clock) >= giveUpAt) {
        const message = `${path} is still being scanned or modified by its owner; try again later, or use: p2pnode follow PEER/FOLDER`
        throw new NodeError({ code: 'no-source', reason: 'not-offered', message })
      }
      await wait(backoffMs(attempts, FIRST_RELIST_MS, MAX_RELIST_MS), undefined, { signal })
      this.forget(peer)
    }
  }

  #placeOf(text: string): string {
    if (text === OWN_PLACE || text === this.#ports.self) return OWN_PLACE
    return parseDownloaded(text) !== undefined || isPeerId(text) ? text : this.#ports.peerNamed(text)
  }

  async #folder(place: string, path = '', { signal, publicOnly = false }: AskOptions): Promise<TreeFolder> {
    const item = (await abortable(this.#tree(place, publicOnly), signal)).at(path)
    if (item instanceof TreeFolder) return item
    if (item === undefined) missing(path)
    throw new NodeError({
      code: 'not-found',
      reason: 'not-a-folder',
      message: `${path} is a file, not a folder`
    })
  }

  #tree(place: string, publicOnly: boolean): Promise<TreeFolder> {
    const key = `${publicOnly} ${place}`
    const cached = this.#cache.get(key)
    if (cached !== undefined) return cached
    const startedAt = performance.now()
    const tree = this.#load(place, publicOnly)
    setMostRecent(this.#cache, key, tree, MAX_CACHED_PLACES)
    const forget = (): void => void this.#cache.delete(key)
    const reuseMs = (): number => Math.max(MIN_REUSE_MS, REUSE_FACTOR * (performance.now() - startedAt))
    tree.then(() => setTimeout(forget, Math.min(MAX_REUSE_MS, reuseMs())).unref(), forget)
    return tree
  }

  async #load(place: string, publicOnly: boolean): Promise<TreeFolder> {
    const { ofPeer, ofShares, ofDownload, ofGroupFolder } = this.#ports
    using limit = timeLimit(LOAD_MS, this.#stopped.signal)
    const source = parseDownloaded(place)
    const local = source && (await (source.isGroupFolder ? ofGroupFolder : ofDownload)(source.id, publicOnly))
    const entries =
      local ?? (place === OWN_PLACE ? ofShares() : ofPeer(place, { signal: limit.signal, publicOnly }))
    const root = new TreeFolder()
    for await (const entry of entries) {
      if (root.files >= MAX_DIRECTORY_ENTRIES)
        throw new NodeError({
          code: 'bad-content',
          message: `more than ${MAX_DIRECTORY_ENTRIES} files cannot be listed; search for what you need`
        })
      root.add(entry)
    }
    return root
  }
}

function itemOf(place: string, item: TreeItem): ListingItem {
  const { name, path, size, modified, mime, restricted } = item
  const isFolder = item instanceof TreeFolder
  const files = isFolder ? item.files : 1
  const author = isFolder ? undefined : item.author
  return {
    name,
    path,
    isFolder,
    size,
    modified,
    mime,
    files,
    target: targetOf(place, item),
    restricted,
    ...(author && { author })
  }
}

function targetOf(place: string, item: TreeItem): string | null {
  if (!(item instanceof TreeFolder)) return fileTarget(place, item)
  return isPeerId(place) && item.path !== '' ? folderTarget(place, item.path) : null
}

function fileTarget(place: string, { cid, name, path, restricted }: ListedEntry): string {
  const local = parseDownloaded(place)
  if (local !== undefined) return downloadedTarget(local, path)
  // The address tells a download whom to ask, also where the catalog does not have this entry.
  const addresses = place === OWN_PLACE ? [] : [`/p2p/${place}`]
  return formatLink({ cid, name, ...(restricted && { restricted }), addresses })
}

/** Undefined for a subfolder. @throws NodeError `conflict` when the path has several meanings */
function announcedCid(root: TreeFolder, item: TreeItem): string | undefined {
  if (!(item instanceof TreeFolder)) {
    const rival = root.rivalOf(item)
    if (rival !== undefined) throw ambiguous('files', item.path, [item, rival])
    return item.cid
  }
  const { entries, size, isAmbiguous } = item
  const whole = entries.length > 1 ? entries.find(entry => entry.size === size) : entries[0]
  if (isAmbiguous || (whole === undefined && entries.length > 0)) refuseMergedShares(root, item)
  return (whole ?? entries[0])?.cid
}

/** @throws NodeError `conflict` when different shares have the name of the item's top folder */
function refuseMergedShares(root: TreeFolder, { path }: TreeItem): void {
  const top = root.at(path.split('/')[0] ?? '')
  if (top instanceof TreeFolder && new Set(top.entries.map(({ cid }) => cid)).size > 1)
    throw ambiguous('shares', top.path, top.entries)
}

function ambiguous(what: 'files' | 'shares', path: string, entries: readonly ListedEntry[]): NodeError {
  const choices = listed(entries.map(entry => `${entry.cid} (${formatBytes(entry.size)})`))
  return new NodeError({
    code: 'conflict',
    message: `several ${what} are named ${path}; get one by its cid: ${choices}`
  })
}

function* cidOf(folder: TreeFolder): Generator<void, string> {
  const tree = new FolderTree()
  for (const file of folder.allFiles()) yield tree.set(file.path.slice(folder.path.length + 1), file)
  yield* tree.build()
  return tree.cid ?? missing(folder.path)
}

function isPeerId(text: string): boolean {
  return /^12D3KooW\w{44}$/.test(text)
}

function missing(path: string): never {
  throw new NodeError({
    code: 'not-found',
    reason: 'path-missing',
    message: `${path} was not found; it may have been renamed or removed`
  })
}
