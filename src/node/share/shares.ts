/**
 * The shares of this node: what it offers, in place.
 */

import { dirname, join, resolve, sep } from 'node:path'
import { abortable } from '../../base/abort.ts'
import type { PeerKey } from '../../base/ports.ts'
import type { Problem } from '../../base/reasons.ts'
import type { Manifest } from '../../content/index.ts'
import type { Entry, ListedEntry } from '../../wire/entry.ts'
import type { FolderId, NamedFolder } from '../../wire/follow-message.ts'
import type { ListingState } from '../../wire/listing.ts'
import type { Audience, Share, SharePreview } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'
import type { HoldTerms } from '../holdings/holdings.ts'
import { temporaryNode } from '../temporary-node.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import { timersOf } from '../timing/timers.ts'
import { EntryBatches } from './entries/entry-batches.ts'
import { FOLDER_MIME } from './entries/share-entries.ts'
import { type Download, FinishedDownloads, type PlacedFile } from './finished-downloads.ts'
import { findFolder, foldersWith } from './folder-lookup.ts'
import { HashQueue } from './hashing/hash-queue.ts'
import { type HashedAs, PrivateFiles, RECEIVED_PRIVATELY, UNCONFIRMED } from './private-files.ts'
import { ShareList } from './share-list.ts'
import {
  entryAt,
  futureRealPath,
  type Located,
  noShareAt,
  shareAt,
  sharesAround,
  withheldFrom
} from './share-lookup.ts'
import { announcedName, shareName } from './share-name.ts'
import type { FoundFile, RootFacts, SavedShare, SharePorts } from './share-ports.ts'
import { previewOf } from './share-preview.ts'
import { containsReal, isInside, pathInside, refusal, refuseOverlap, shareable } from './share-refusals.ts'
import { ShareSync } from './share-sync.ts'
import { SharesByName } from './shares-by-name.ts'

/** How often roots are looked at, ms: within it a drive that came back is noticed. */
const CHECK_MS = 10_000
/** How often everything is looked at, ms: what the watches missed. */
const RESCAN_MS = 5 * 60_000
/** Entries listed to a peer between two checks of the audience. */
const LISTED_AT_ONCE = 100

export interface SharesOptions {
  /** Nothing in there may be shared. */
  dataFolder: string
  /** No share that contains it includes received files. */
  downloadsFolder?: string | undefined
  /** Share what was downloaded. */
  reshare: boolean
  /** Of a temporary node: shares are tracked, but not served or added. */
  offline?: boolean | undefined
  rescanMs?: number
  checkMs?: number
}

export interface ShareOptions {
  to?: Audience | undefined
  /** Also what looks like a secret, such as a private key. */
  secrets?: boolean | undefined
  /** Also the private downloads that were received until now. Inside an existing share: releases the files that are there. */
  withPrivate?: boolean | undefined
  /** Whether the share publishes the files that are received from now on. Also changes an existing share. */
  includeReceived?: boolean | undefined
}

interface OwnShareOptions extends ShareOptions {
  /** What peers see instead of the last part of the path. */
  called?: string | undefined
}

export interface SharedFolder extends FolderId, ReturnType<ShareSync['folderAt']> {
  restricted: boolean
}

export class Shares {
  /** Real paths that the config file lists. */
  configured: ReadonlySet<string> = new Set()
  readonly #ports: SharePorts
  readonly #options: SharesOptions
  readonly #queue: HashQueue
  readonly #batches: EntryBatches
  readonly #syncs = new Map<string, ShareSync>()
  readonly #byName = new SharesByName()
  /** Downloads of earlier runs that are not shared in this one. */
  readonly #dormant: SavedShare[] = []
  /** Shares of which entries of an earlier run may be announced that are no more. */
  #unsure = new Set<ShareSync>()
  readonly #list: ShareList
  readonly #audienceChanges = new TaskLanes(1)
  readonly #finished: FinishedDownloads
  readonly #private: PrivateFiles
  #timer: NodeJS.Timeout | undefined
  #signal: AbortSignal | undefined
  #onAbort = (): void => this.#inBackground(this.stop())

  constructor(ports: SharePorts, options: SharesOptions) {
    this.#ports = ports
    this.#options = options
    this.#queue = new HashQueue(ports)
    this.#list = new ShareList(ports.store)
    this.#private = new PrivateFiles(ports)
    this.#finished = new FinishedDownloads({
      scanner: ports.scanner,
      cache: ports.cache,
      holdings: ports.holdings,
      placed: ports.placed,
      onCacheError: ports.onCacheError,
      reshare: options.reshare,
      shares: () => [...this.#syncs.values()],
      add: (root, fetched) => this.#add(root, 'download', 'all', fetched),
      remove: share => this.#onDeleted(share),
      save: share => this.#list.save([share])
    })
    this.#batches = new EntryBatches({
      cache: ports.cache,
      holdings: ports.holdings,
      sink: ports.sink,
      isOffered: entry => this.#byName.offer(entry),
      updated: share => ports.emit({ type: 'share:updated', share }),
      onCacheError: error => ports.onCacheError?.(error),
      onError: error => ports.onError?.(error),
      clock: ports.clock
    })
  }

  /** Resolves when the list is known; scanning and hashing go on. @throws NodeError `disk` */
  async start(signal: AbortSignal): Promise<void> {
    const saved = await this.#ports.store.load()
    await this.#private.load()
    if (saved.some(({ to }) => to === 'lan')) await this.#ports.useLan()
    signal.throwIfAborted()
    this.#signal = signal
    signal.addEventListener('abort', this.#onAbort, { once: true })
    const isMigrated = this.#finished.migrate(saved)
    for (const share of saved) {
      if (share.kind === 'download' && !this.#options.reshare) this.#dormant.push(share)
      else await this.#load(this.#track(share))
    }
    const guarded = [...this.#syncs.values()].filter(sync => this.#private.isDamaged && sync.updateGuard())
    if (guarded.length > 0) this.#inBackground(this.#list.save(guarded.map(({ saved }) => saved)))
    for (const sync of this.#syncs.values()) sync.changed()
    if (isMigrated) this.#inBackground(this.#list.save(saved))
    this.#unsure = new Set(this.#syncs.values())
    const scanned = Promise.all([...this.#unsure].map(sync => sync.rested()))
    this.#inBackground(scanned.then(() => this.#reconcile()))
    this.#timer = setInterval(() => this.#inBackground(this.#check()), this.#options.checkMs ?? CHECK_MS)
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#signal?.removeEventListener('abort', this.#onAbort)
    this.#queue.stop()
    await Promise.all([...this.#syncs.values()].map(sync => sync.close()))
    await this.#compact()
    await this.#ports.privateFiles.compact().catch(error => this.#ports.onError?.(error))
    this.#batches.flushAll()
    this.#ports.published.close()
  }

  async #load(sync: ShareSync): Promise<void> {
    await sync.entries.fetched.load()
    await sync.published.load(() => this.#lastShared(sync.saved))
  }

  /** The paths of a share that the hash cache lists as shared. It also lists withheld files, which must not be marked. */
  async #lastShared({ path: root, withheld }: SavedShare): Promise<string[]> {
    const { cache, scanner, onCacheError } = this.#ports
    const excluded = new Set(withheld)
    const paths: string[] = []
    try {
      for (let some = cache.sharedAfter(join(root, sep)); some.length > 0; ) {
        for (const { absolute, root: cid } of some) {
          if (!containsReal(root, absolute)) return paths
          const path = pathInside(root, absolute).normalize('NFC')
          const file = this.#private.hasContent(cid) ? await scanner.facts(absolute) : undefined
          if (!excluded.has(path) && !(file && this.#private.has(file, undefined))) paths.push(path)
        }
        some = cache.sharedAfter(some.at(-1)?.absolute as string)
      }
    } catch (error) {
      onCacheError?.(error)
    }
    return paths
  }

  list(): Share[] {
    return [...this.#syncs.values()].map(sync => sync.view())
  }

  warnings(): Problem[] {
    return this.#private.isDamaged ? [UNCONFIRMED] : []
  }

  /** Some files of a downloaded folder are shared, and the rest and the folder itself are about to be. */
  get isAddingFolder(): boolean {
    return this.#syncs.values().some(sync => sync.saved.only !== undefined && sync.isFirstScan)
  }

  /** Whether downloads are served to others. */
  get reshares(): boolean {
    return this.#options.reshare
  }

  get isOffline(): boolean {
    return this.#options.offline === true
  }

  /** The share that would include a new file at a path. A reshared download includes none. */
  async around(path: string): Promise<Share | undefined> {
    const real = await futureRealPath(path, this.#ports.scanner)
    return this.#overlapping(real)
      .find(share => containsReal(share.real, real))
      ?.view()
  }

  /** What is offered to everybody. */
  totals(): { files: number; bytes: number } {
    const totals = { files: 0, bytes: 0 }
    for (const sync of this.#syncs.values()) {
      if (sync.saved.to !== 'all') continue
      const { files, bytes } = sync.view()
      totals.files += files
      totals.bytes += bytes
    }
    return totals
  }

  /** Of the public shares, or of those that are restricted to `peer`. */
  listing(peer?: PeerKey): ListingState {
    const isMeant = ({ to }: SavedShare): boolean =>
      peer === undefined ? to === 'all' : to !== 'all' && this.#ports.allows(to, peer)
    const states = new Set(
      this.#syncs
        .values()
        .filter(({ saved }) => isMeant(saved))
        .map(({ listing }) => listing)
    )
    return states.has('scanning') ? 'scanning' : states.has('partial') ? 'partial' : 'whole'
  }

  /** The entry that a folder inside a public share would have. Its size is that of its blocks, and its date is unknown. */
  publicSubfolder(cid: string): Entry | undefined {
    for (const { saved, entries } of this.#syncs.values()) {
      const inside = saved.to === 'all' ? entries.folder.tree.pathOf(cid) : undefined
      const folder = inside ? entries.folder.tree.find(cid) : undefined
      if (folder === undefined) continue
      const path = `${announcedName(saved)}/${inside}`
      return {
        cid,
        name: path.slice(path.lastIndexOf('/') + 1),
        path,
        size: folder.size,
        mime: FOLDER_MIME,
        modified: 0
      }
    }
    return undefined
  }

  /** Whether a share has an entry with this cid, served yet or not. */
  has(cid: string): boolean {
    return this.#syncs
      .values()
      .some(
        ({ entries }) =>
          entries.folder.tree.find(cid) !== undefined || entries.all().some(entry => entry.cid === cid)
      )
  }

  /**
   * What a path of this machine is to peers.
   *
   * @param path - absolute
   * @throws NodeError `not-found` when it is in no share, `conflict` when it is not hashed yet
   */
  async locate(path: string): Promise<Located> {
    return await entryAt(path, [...this.#syncs.values()], this.#ports.scanner)
  }

  /** Like `locate`, but rescans the path first and waits until it is hashed and served. */
  async settled(
    path: string,
    { signal }: { signal: AbortSignal }
  ): Promise<Pick<Entry, 'cid' | 'name' | 'size'>> {
    const around = await sharesAround(path, [...this.#syncs.values()], this.#ports.scanner)
    for (const { share, inside } of around) share.changed(inside === '' ? undefined : [inside])
    const shares = around.map(({ share }) => share)
    await abortable(Promise.all(shares.map(share => share.idle())), signal)
    const entry = await entryAt(path, shares, this.#ports.scanner)
    await abortable(this.#batches.flushed(), signal)
    return entry
  }

  /**
   * What sharing a path would offer, and what not and why. Also of a share: its owner may have other rules now.
   *
   * @param options.secrets - as for `share`; without it as it is shared, if it is
   * @throws NodeError as `share` for other paths
   */
  async *preview(
    path: string,
    { signal, secrets, withPrivate }: { signal: AbortSignal } & Pick<ShareOptions, 'secrets' | 'withPrivate'>
  ): AsyncGenerator<SharePreview> {
    const root = await shareable(path, this.#ports.scanner, this.#options.dataFolder)
    const others = [...this.#syncs.values()].filter(
      ({ real }) => real !== root.real && !(withPrivate && containsReal(real, root.real))
    )
    this.#refuseOverlap(path, root.real, others)
    const shared = this.#syncs
      .values()
      .find(({ real, saved }) => saved.kind === 'share' && real === root.real)
    const leaveOutSecrets = !(secrets ?? (shared !== undefined && shared.saved.secrets === undefined))
    const isWithheld = ({ path, file }: FoundFile): boolean => {
      if (path === '' || withPrivate === true) return false
      const cid = this.#batches.recall(file)
      const privacy = this.#private.privacyIn(shared?.saved ?? { id: '' }, file, cid)
      return privacy === 'private' || (privacy === 'copy' && shared?.published.hasContent(cid ?? '') !== true)
    }
    yield* previewOf(root.real, this.#ports.scanner, { signal, leaveOutSecrets }, isWithheld)
  }

  /** Whether the file at a path is a private download, or a copy of one. @param cid - default: from the hash cache */
  async isPrivate(path: string, cid?: string): Promise<boolean> {
    const file = await this.#ports.scanner.facts(path)
    return file !== undefined && this.#private.has(file, cid ?? this.#batches.recall(file))
  }

  #refuseOverlap(path: string, real: string, shares: ShareSync[], to?: Audience): void {
    const around = shares.find(share => share.real !== real && containsReal(share.real, real))
    if (around?.isWithheld(pathInside(around.real, real)))
      throw refusal(withheldFrom(path, around), 'left-out')
    refuseOverlap(path, real, shares, to, this.#ports.nicknameOf)
  }

  /** Whether a path, which need not exist yet, is inside or around something that the user shares. */
  async overlaps(path: string): Promise<boolean> {
    return this.#overlapping(await futureRealPath(path, this.#ports.scanner)).length > 0
  }

  /**
   * Keeps a private download out of all shares. Call it before anything is written at `target`, and again with the files
   * that were written. @throws NodeError `disk`
   */
  async withhold(id: string, target: string, written?: readonly PlacedFile[]): Promise<void> {
    const { scanner } = this.#ports
    const real = await futureRealPath(target, scanner)
    const isFollow = this.#isInFollow(target) || this.#isInFollow(real)
    const including = isFollow ? [] : await this.#including()
    const excluding = (): ShareSync[] =>
      this.#overlapping(real).filter(({ saved }) => !including.includes(saved.id))
    if (written !== undefined)
      await this.#recordPrivate(await this.#received(written, excluding()), including)
    for (const share of excluding()) {
      const inside = (path: string): string[] =>
        isInside(share.real, path) ? [pathInside(share.real, path).normalize('NFC')] : []
      if (isFollow) {
        if (share.withholdFollowed(inside(real)[0] ?? '')) await this.#list.save([share.saved])
        continue
      }
      const paths: Array<{ path: string; cid: string }> = []
      for (const { placed, manifest } of written ?? [])
        for (const path of inside(await futureRealPath(placed, scanner)))
          paths.push({ path, cid: manifest.root })
      share.withhold(id, inside(real)[0] ?? '', written && paths)
      await this.#list.save([share.saved])
    }
  }

  /** Keeps a file and its later copies out of all shares, under any name. Durable when it resolves. @throws NodeError `disk` */
  async keepPrivate(path: string, cid: string): Promise<void> {
    const file = await this.#ports.scanner.facts(path)
    if (file === undefined)
      throw new NodeError({ code: 'disk', reason: 'path-missing', message: `${path} has disappeared` })
    await this.#recordPrivate([{ file, cid }], this.#isInFollow(path) ? [] : await this.#including())
  }

  async #recordPrivate(files: readonly HashedAs[], allowedIn: readonly string[]): Promise<void> {
    const bySize = Map.groupBy(
      files.filter(({ cid }) => !this.#private.hasContent(cid)),
      ({ file }) => file.size
    )
    for (const sync of this.#syncs.values()) if (sync.saved.kind === 'share') sync.onReceived(bySize)
    await this.#private.add(files, allowedIn)
  }

  #isInFollow(path: string): boolean {
    return (
      this.#ports.isFollowed?.(path) === true || (dirname(path) !== path && this.#isInFollow(dirname(path)))
    )
  }

  /** Ids of the shares that include what is received now. The downloads folder may have moved into one since it was set. */
  async #including(): Promise<string[]> {
    const ids: string[] = []
    for (const { saved, real } of [...this.#syncs.values()])
      if (saved.includeReceived && !(await this.#containsDownloads(real))) ids.push(saved.id)
    return ids
  }

  async #containsDownloads(real: string): Promise<boolean> {
    const { downloadsFolder } = this.#options
    return (
      downloadsFolder !== undefined &&
      containsReal(real, await futureRealPath(downloadsFolder, this.#ports.scanner))
    )
  }

  /** After the list of private downloads was damaged: publishes what was withheld only for that reason. @throws NodeError `disk` */
  async confirm(): Promise<Share[]> {
    if (!this.#private.isDamaged) return this.list()
    await this.#private.confirm()
    for (const sync of this.#syncs.values()) if (sync.saved.kind === 'share') sync.changed()
    return this.list()
  }

  /** The real paths of all shares, also of those that are missing on disk. */
  paths(): string[] {
    return [...this.#syncs.values()].map(({ real }) => real)
  }

  /** Without the files that were shared before the download found them there. */
  async #received(written: readonly PlacedFile[], around: readonly ShareSync[]): Promise<HashedAs[]> {
    const { scanner } = this.#ports
    const received: HashedAs[] = []
    for (const { placed, manifest } of written) {
      const file = await scanner.facts(await futureRealPath(placed, scanner))
      if (file === undefined) continue
      const wasShared = around.some(({ real, entries }) =>
        entries.has(pathInside(real, file.absolute).normalize('NFC'), manifest.root)
      )
      if (!wasShared) received.push({ file, cid: manifest.root })
    }
    return received
  }

  #overlapping(real: string): ShareSync[] {
    return [...this.#syncs.values()].filter(
      share =>
        share.saved.kind === 'share' && (containsReal(share.real, real) || containsReal(real, share.real))
    )
  }

  /** Nothing is hashed until `resumeHashing`. Shares that wait for it are `paused`. */
  pauseHashing(): Share[] {
    this.#queue.pause()
    for (const sync of this.#syncs.values()) sync.onPause()
    return this.list()
  }

  resumeHashing(): Share[] {
    this.#queue.resume()
    for (const sync of this.#syncs.values()) sync.onPause()
    return this.list()
  }

  /** Own entries that all may see. */
  announced(): Entry[] {
    const open = [...this.#syncs.values()].filter(({ saved }) => saved.to === 'all')
    return open.flatMap(sync => sync.entries.all())
  }

  /** Entries of all shares, for this node's own users. */
  listed(): ListedEntry[] {
    return [...this.#syncs.values()].flatMap(({ saved, entries }) =>
      saved.to === 'all'
        ? entries.all()
        : entries.all().map(entry => ({ ...entry, restricted: true as const }))
    )
  }

  /** Entries of the restricted shares that a peer may fetch. */
  *restrictedFor(peer: PeerKey): Iterable<Entry> {
    for (const { saved, entries } of this.#syncs.values()) {
      const isAllowed = (): boolean =>
        saved.to !== 'all' && this.#syncs.has(saved.id) && this.#ports.allows(saved.to, peer)
      const all = isAllowed() ? entries.all() : []
      // The audience may narrow while a slow peer reads.
      for (let i = 0; i < all.length && isAllowed(); i += LISTED_AT_ONCE)
        yield* all.slice(i, i + LISTED_AT_ONCE)
    }
  }

  /** A folder that the user shares with a peer, for following it. */
  folderFor(peer: PeerKey, { share, path }: FolderId): SharedFolder | undefined {
    const sync = this.#syncs.get(share)
    if (sync === undefined || !this.#mayFollow(peer, sync)) return undefined
    return { share, path, restricted: sync.saved.to !== 'all', ...sync.folderAt(path) }
  }

  /** The folder that a peer means by a cid and a name. Its link may be older than the folder's content. */
  findFolder(peer: PeerKey, wanted: NamedFolder): ReturnType<typeof findFolder> {
    const allowed = [...this.#syncs.values()].filter(sync => this.#mayFollow(peer, sync))
    return allowed.length === 0
      ? 'unknown'
      : findFolder(wanted, allowed, this.#ports.published.linked(wanted.cid))
  }

  #mayFollow(peer: PeerKey, { saved }: ShareSync): boolean {
    return saved.kind === 'share' && this.#ports.allows(saved.to, peer)
  }

  /** The only shared folder that has a cid now. */
  locateFolder(cid: string): Pick<Located, 'folder' | 'unavailable'> {
    const [folder, another] = foldersWith(cid, [...this.#syncs.values()])
    if (folder === undefined || another !== undefined) return {}
    return { folder, unavailable: this.#syncs.get(folder.share)?.marksIn(folder.path).length }
  }

  /** Remembers which folder a link means, for followers that ignore the share in it. The link works without that. */
  onLinked(cid: string, folder: FolderId): void {
    try {
      this.#ports.published.addLink(cid, folder)
    } catch (error) {
      this.#ports.onError?.(error)
    }
  }

  /** Cids of whole shares that all may see. Of what was fetched only folders: there may be thousands of files. */
  openRoots(): string[] {
    return [...this.#syncs.values()].flatMap(({ saved, entries: { root } }) => {
      const isPassedOn = saved.kind === 'share' || root?.mime === FOLDER_MIME
      return saved.to === 'all' && isPassedOn ? (root?.cid ?? []) : []
    })
  }

  /** Own entries, also those that only some may see. */
  entries(): Entry[] {
    return [...this.#syncs.values()].flatMap(sync => sync.entries.all())
  }

  /**
   * Adds a share. Resolves before it is scanned; it survives a restart then.
   *
   * @param path - absolute
   * @throws NodeError `bad-input` with field `path`; `disk` when it could not be kept, and nothing is shared
   */
  async share(path: string, options: OwnShareOptions = {}): Promise<Share> {
    if (this.isOffline) throw temporaryNode()
    const { scanner } = this.#ports
    const isAway = (await scanner.inspect(path)) === 'missing'
    const known = isAway ? await shareAt(path, [...this.#syncs.values()], scanner) : undefined
    if (known !== undefined) this.#refuseOverlap(path, known.real, [known], options.to)
    const root = await shareable(path, scanner, this.#options.dataFolder)
    if (options.includeReceived === true && root.kind !== 'folder')
      throw refusal(`${path} is a file; only a folder can include received files`, 'not-a-folder')
    if (options.includeReceived === true && (await this.#containsDownloads(root.real)))
      throw refusal(
        `${path} contains the downloads folder, so it would publish everything that you receive; to share single files: p2pnode share --with-private PATH`,
        'contains-downloads'
      )
    const existing = this.#changedBy(root.real, options)
    if (existing !== undefined) return await this.#change(existing, root.real, options)
    if (options.to === 'lan') await this.#ports.useLan()
    const isPrivate = root.kind === 'file' && (await this.isPrivate(root.real))
    this.#refuseOverlap(path, root.real, [...this.#syncs.values()], options.to)
    const inside = [...this.#syncs.values()].filter(({ real }) => containsReal(root.real, real))
    // No waiting from the check to here: two calls for one path must not both pass it.
    const leaving = new Set(inside.map(({ saved }) => saved.id))
    const secrets = options.secrets === true ? undefined : 'left-out'
    const given = resolve(path) === root.real ? undefined : resolve(path)
    const privateUntil = options.withPrivate === true ? this.#ports.clock.now() : undefined
    const sync = this.#add(root, 'share', options.to ?? 'all', {
      leaving,
      secrets,
      given,
      privateUntil,
      ...(options.called && { called: options.called }),
      includeReceived: options.includeReceived || undefined
    })
    try {
      await this.#list.save(
        [sync.saved],
        inside.map(({ saved }) => saved)
      )
    } catch (error) {
      await this.#remove(sync.saved.id)
      throw error
    }
    for (const id of leaving) await this.#remove(id)
    sync.changed()
    return { ...sync.view(), ...(isPrivate && { remarks: [RECEIVED_PRIVATELY] }) }
  }

  /** The share around a path, if the options change what it does with private downloads, and nothing else. */
  #changedBy(
    real: string,
    { to, secrets, withPrivate, includeReceived }: ShareOptions
  ): ShareSync | undefined {
    const sync = this.#overlapping(real).find(share => containsReal(share.real, real))
    if (sync === undefined || (includeReceived === undefined ? withPrivate !== true : sync.real !== real))
      return undefined
    const { saved } = sync
    return String(to ?? saved.to) === String(saved.to) && !(secrets && saved.secrets) ? sync : undefined
  }

  async #change(
    sync: ShareSync,
    real: string,
    { withPrivate, includeReceived }: ShareOptions
  ): Promise<Share> {
    const { saved } = sync
    if (withPrivate === true) {
      const inside = pathInside(sync.real, real)
      // Files that were moved there a moment ago count as present.
      sync.changed(inside === '' ? undefined : [inside])
      await sync.rested()
      await sync.release(inside)
    }
    const before = saved.includeReceived
    if (includeReceived !== undefined) saved.includeReceived = includeReceived || undefined
    await this.#list.save([saved]).catch(error => {
      saved.includeReceived = before
      throw error
    })
    this.#ports.emit({ type: 'share:updated', share: sync.view() })
    return sync.view()
  }

  /**
   * Ends a share and withdraws its entries.
   *
   * @param target - id or path of it
   * @throws NodeError `not-found`; `disk` when it would be there again after a restart, and it is still shared
   */
  async unshare(target: string): Promise<Share> {
    const sync = await this.#find(target)
    const share = sync.view()
    await this.#list.save([], [sync.saved])
    await this.#remove(sync.saved.id)
    // A withdrawal must survive a damaged journal, and a release that reads none.
    await this.#compact()
    return this.configured.has(share.path) ? { ...share, configured: true } : share
  }

  /**
   * Withdraws a share and offers it to another audience. It keeps its id, and everything that it excludes.
   *
   * @throws NodeError `not-found`; `disk`, and the audience is unchanged
   */
  async setAudience(target: string, to: Audience): Promise<Share> {
    const { saved } = await this.#find(target)
    return await this.#audienceChanges.run(saved.id, async () => {
      if (to === 'lan') await this.#ports.useLan()
      const before = saved.to
      const old = await this.#find(saved.id)
      await old.withdraw()
      this.#byName.delete(old)
      this.#batches.flushAll()
      if (this.#unsure.delete(old)) this.#reconcile()
      try {
        saved.to = to
        await this.#list.save([saved])
        // As with a withdrawal, a damaged journal must not bring the old audience back.
        await this.#compact()
      } catch (error) {
        saved.to = before
        throw error
      } finally {
        if (this.#syncs.has(saved.id) && this.#timer !== undefined) await this.#restart(saved)
      }
      return (await this.#find(saved.id)).view()
    })
  }

  async #restart(saved: SavedShare): Promise<void> {
    const sync = this.#track(saved)
    this.#ports.emit({ type: 'share:updated', share: sync.view() })
    await this.#load(sync)
    sync.changed()
  }

  /**
   * Looks for changes. Resolves when they are hashed and reported.
   *
   * @param target - id or path of one share; all by default
   * @throws NodeError `not-found`
   */
  async scan(target: string | undefined, options: { signal: AbortSignal }): Promise<Share[]> {
    const syncs = target == null ? [...this.#syncs.values()] : [await this.#find(target)]
    for (const sync of syncs) sync.changed()
    await abortable(Promise.all(syncs.map(sync => sync.rested())), options.signal)
    this.#batches.flush()
    return syncs.map(sync => sync.view())
  }

  /**
   * Declares that a disk which was mounted inside a share is gone for good, so that followers delete its files.
   *
   * @param path - its mount point
   * @throws NodeError `not-found`; `disk`
   */
  async forgetDisk(path: string): Promise<Share> {
    const real = await futureRealPath(path, this.#ports.scanner)
    const sync = this.#overlapping(real).find(share => containsReal(share.real, real))
    const inside = sync && pathInside(sync.real, real).normalize('NFC')
    if (inside === undefined || !sync?.isDiskMissing(inside))
      throw new NodeError({
        code: 'not-found',
        reason: 'no-missing-disk',
        message: `no share is waiting for a disk at ${path}; see: p2pnode shares`
      })
    sync.forgetDisk(inside)
    await this.#list.save([sync.saved])
    return sync.view()
  }

  /** A file is not as it was, though perhaps nothing told of it: what is written through another hard link, or to mapped memory. */
  lookAt(absolute: string): void {
    for (const sync of this.#syncs.values())
      if (isInside(sync.real, absolute)) sync.changed([pathInside(sync.real, absolute)])
  }

  /**
   * Shares a file that was just downloaded from where it was written. Its hashes are known and not computed again.
   *
   * @returns its share, or the one that it lies in; undefined when downloads are not shared
   * @throws ContentError `vanished` or `changed`
   */
  async addFinished(path: string, manifest: Manifest, download: Download = {}): Promise<Share | undefined> {
    return await this.#finished.add(path, manifest, download)
  }

  /** Shares a folder that was just downloaded, as one share: the files that were fetched and no others. */
  async addFinishedFolder(
    path: string,
    files: readonly PlacedFile[],
    download: Download = {}
  ): Promise<Share | undefined> {
    return await this.#finished.addFolder(path, files, download)
  }

  /** Resolves when the share of a download has scanned its changes, or has ended. A user's share is not waited for: it may be restricted. */
  async reshareScanned(id: string): Promise<void> {
    const sync = this.#syncs.get(id)
    if (sync?.saved.kind === 'download') await sync.rested()
  }

  /** Also one that is not served in this run. */
  hasId(id: string): boolean {
    return this.#syncs.has(id) || this.#dormant.some(share => share.id === id)
  }

  #track(saved: SavedShare): ShareSync {
    const { scanner, watcher, mimeOf, clock, uptime = () => performance.now() } = this.#ports
    const sync = new ShareSync(saved, {
      scanner,
      watcher,
      queue: this.#queue,
      batches: this.#batches,
      privateFiles: this.#private,
      holdings: this.#ports.holdings,
      folders: this.#ports.folders,
      published: saved.kind === 'share' && !this.isOffline ? this.#ports.published : undefined,
      placed: this.#ports.placed,
      terms: {
        audience: this.#audience(saved.to),
        isShare: true,
        onStale: absolute => this.lookAt(absolute)
      },
      mimeOf,
      now: () => clock.now(),
      uptime,
      timers: timersOf(clock),
      isUpdating: () => saved.kind === 'download' && this.#ports.isUpdating?.(saved.path) === true,
      // Otherwise each of N members would announce the files of all N.
      areFilesUnlisted: () =>
        saved.kind === 'download' &&
        saved.only !== undefined &&
        this.#ports.isGroupFolder?.(dirname(saved.path)) === true,
      onDeleted: () => this.#inBackground(this.#onDeleted(saved)),
      onWithheld: path => this.#ports.emit({ type: 'share:withheld', id: saved.id, path }),
      onError: error => this.#ports.onError?.(error),
      onSaved: () => this.#inBackground(this.#list.save([saved]))
    })
    this.#syncs.set(saved.id, sync)
    this.#byName.add(sync)
    return sync
  }

  #add(
    root: RootFacts,
    kind: SavedShare['kind'],
    to: Audience,
    {
      leaving = new Set<string>(),
      ...rest
    }: { leaving?: Set<string> } & Pick<
      SavedShare,
      'called' | 'only' | 'cids' | 'secrets' | 'given' | 'privateUntil' | 'includeReceived'
    > = {}
  ): ShareSync {
    const others = [...this.#syncs.values()].filter(({ saved }) => !leaving.has(saved.id))
    const taken = new Set([
      ...others.map(({ saved }) => saved.name),
      ...this.#dormant.map(({ name }) => name)
    ])
    const name = shareName(root.real, root.kind, taken)
    const id = Buffer.from(this.#ports.random.bytes(4)).toString('hex')
    const sync = this.#track({ id, path: root.real, name, kind, to, ...rest })
    this.#ports.emit({ type: 'share:added', share: sync.view() })
    return sync
  }

  async #remove(id: string): Promise<void> {
    const sync = this.#syncs.get(id)
    if (sync === undefined || !this.#syncs.delete(id)) return
    this.#byName.delete(sync)
    await sync.remove()
    this.#batches.flushAll()
    // It takes back what it found, and may not have come to what it offered in an earlier run.
    if (this.#unsure.delete(sync)) this.#reconcile()
    this.#ports.emit({ type: 'share:removed', id, path: sync.saved.path })
  }

  async #onDeleted(share: SavedShare): Promise<void> {
    this.#inBackground(this.#list.save([], [share]))
    await this.#remove(share.id)
  }

  async #compact(): Promise<void> {
    await this.#ports.store.compact().catch(error => this.#ports.onError?.(error))
  }

  /** Has entries of earlier runs removed that are no more, of those shares that were looked through. */
  #reconcile(): void {
    if (this.#signal?.aborted !== false) return
    for (const sync of this.#unsure) if (sync.isKnown) this.#unsure.delete(sync)
    this.#batches.flush()
    // As it is by now: this is asked for a while, and shares come, go and change meanwhile.
    this.#ports.sink.reconcile?.(entry => !this.#byName.offer(entry, this.#unsure))
    // Downloads that are not shared in this run are not to be hashed in the next.
    if (this.#unsure.size === 0 && this.#dormant.length === 0)
      this.#inBackground(this.#batches.forgetLost(() => this.#timer === undefined))
  }

  async #check(): Promise<void> {
    const { rescanMs = RESCAN_MS } = this.#options
    for (const sync of this.#syncs.values()) this.#inBackground(sync.check(rescanMs))
    if (this.#unsure.values().some(sync => sync.isKnown)) this.#reconcile()
  }

  /** What nobody waits for. */
  #inBackground(work: Promise<void>): void {
    work.catch(error => this.#ports.onError?.(error))
  }

  async #find(target: string): Promise<ShareSync> {
    const shares = [...this.#syncs.values()]
    const share = this.#syncs.get(target) ?? (await shareAt(target, shares, this.#ports.scanner))
    if (share !== undefined) return share
    throw await noShareAt(target, shares, this.#ports.scanner)
  }

  #audience(to: Audience): HoldTerms['audience'] {
    if (to === 'all') return to
    return asker => this.#ports.allows(to, asker)
  }
}
