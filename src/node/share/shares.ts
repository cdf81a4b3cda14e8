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
import { TaskLanes } from '../timing/task-lanes.ts'
import { timersOf } from '../timing/timers.ts'
import { EntryBatches } from './entries/entry-batches.ts'
import { FOLDER_MIME } from './entries/share-entries.ts'
import { type Download, FinishedDownloads, type PlacedFile } from './finished-downloads.ts'
import { findFolder, foldersWith } from './folder-lookup.ts'
import { HashQueue } from './hashing/hash-queue.ts'
import type { PrivateLedger } from './privacy/private-ledger.ts'
import { listingPaths } from './privacy/released-records.ts'
import { RECEIVED_PRIVATELY, type Verdict } from './privacy/verdicts.ts'
import { ShareFiles } from './share-files.ts'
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
import {
  type FoundFile,
  type Grant,
  OPEN_NETWORK,
  type RootFacts,
  type SavedShare,
  type SharePorts
} from './share-ports.ts'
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
  /** The id of this node's group. */
  group?: string | undefined
  /** Share what was downloaded. */
  reshare: boolean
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
  /** Not offered in this run: suspended shares, and downloads while resharing is off. */
  #dormant: SavedShare[] = []
  /** Shares of which entries of an earlier run may be announced that are no more. */
  #unsure = new Set<ShareSync>()
  readonly #list: ShareList
  readonly #audienceChanges = new TaskLanes(1)
  readonly #finished: FinishedDownloads
  readonly #ledger: PrivateLedger
  readonly #network: string
  #timer: NodeJS.Timeout | undefined
  #signal: AbortSignal | undefined
  #onAbort = (): void => this.#inBackground(this.stop())

  constructor(ports: SharePorts & { ledger: PrivateLedger }, options: SharesOptions) {
    this.#ports = ports
    this.#options = options
    this.#queue = new HashQueue(ports)
    this.#list = new ShareList(ports.store)
    this.#network = options.group ?? OPEN_NETWORK
    this.#ledger = ports.ledger
    this.#ledger.onRelaxed(path => {
      for (const sync of path === undefined ? this.#syncs.values() : this.#overlapping(dirname(path)))
        sync.reconsider()
    })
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

  /** Only lists the shares. Nothing is scanned or served before `start`. @throws NodeError `disk` */
  async load(): Promise<void> {
    const saved = await this.#ports.store.load()
    const before = JSON.stringify(saved)
    await this.#handPathsToLedger(saved.filter(({ kind }) => kind === 'share'))
    this.#finished.migrate(saved)
    for (const share of saved) {
      share.network ??= this.#network
      const isOffered =
        share.network === this.#network &&
        !this.#ports.store.isRevoked(share) &&
        (share.kind === 'share' || this.#options.reshare)
      if (isOffered) this.#track(share)
      else this.#dormant.push(share)
    }
    await this.#updateIncluding()
    if (this.#ledger.doubt !== undefined) for (const sync of this.#syncs.values()) sync.updateGuard()
    if (JSON.stringify(saved) !== before) this.#inBackground(this.#list.save(saved))
  }

  /** Scanning and hashing go on after it resolves. @throws NodeError `disk` */
  async start(signal: AbortSignal): Promise<void> {
    for (const sync of this.#syncs.values()) await this.#load(sync)
    if (this.#syncs.values().some(({ saved }) => saved.to === 'lan')) await this.#ports.useLan()
    signal.throwIfAborted()
    this.#signal = signal
    signal.addEventListener('abort', this.#onAbort, { once: true })
    for (const sync of this.#syncs.values()) sync.changed()
    this.#unsure = new Set(this.#syncs.values())
    if (this.suspended().length > 0) this.#reconcile()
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
    await this.#listPrivatePaths().catch(error => this.#ports.onError?.(error))
    await this.#compact()
    this.#batches.flushAll()
    this.#ports.published.close()
  }

  async #handPathsToLedger(shares: readonly SavedShare[]): Promise<void> {
    try {
      await this.#ledger.import(shares)
      for (const share of shares) Object.assign(share, listingPaths(share, []))
    } catch (error) {
      this.#ports.onError?.(error)
    }
  }

  /** An earlier version may open the data folder next. */
  async #listPrivatePaths(): Promise<void> {
    const listing = this.#syncs.values().flatMap(({ saved }) => {
      const paths = saved.kind === 'share' ? this.#ledger.pathsWithin(saved.path) : []
      return paths.length === 0 ? [] : [Object.assign(saved, listingPaths(saved, paths))]
    })
    await this.#list.save([...listing])
  }

  async #load(sync: ShareSync): Promise<void> {
    await sync.entries.fetched.load()
    await sync.published.load(() => this.#lastShared(sync.saved))
  }

  /** The paths of a share that the hash cache lists as shared. It also lists withheld files, which must not be marked. */
  async #lastShared({ path: root }: SavedShare): Promise<string[]> {
    const { cache, scanner, onCacheError } = this.#ports
    const excluded = new Set(this.#ledger.pathsWithin(root).map(({ path }) => path))
    const paths: string[] = []
    try {
      for (let some = cache.sharedAfter(join(root, sep)); some.length > 0; ) {
        for (const { absolute, root: cid } of some) {
          if (!containsReal(root, absolute)) return paths
          const path = pathInside(root, absolute).normalize('NFC')
          const file = this.#ledger.hasContent(cid) ? await scanner.facts(absolute) : undefined
          if (!excluded.has(absolute) && !(file && this.#ledger.has(file, ''))) paths.push(path)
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
    return this.suspended().map(({ path, network }) => ({
      reason: 'share-suspended',
      message: `${path} was ${network === this.#network ? 'unshared or given another audience after this list of shares was saved' : 'shared in another network'}, so it is not offered. To offer it: p2pnode share PATH; to forget it: p2pnode unshare PATH`
    }))
  }

  /** The user's shares that were made for another network, or that an old list has brought back. */
  suspended(): SavedShare[] {
    return this.#dormant.filter(({ kind }) => kind === 'share')
  }

  /** Some files of a downloaded folder are shared, and the rest and the folder itself are about to be. */
  isChanging(): boolean {
    return this.#syncs.values().some(sync => sync.saved.only !== undefined && sync.isFirstScan)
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
    const judge = ({ path, file }: FoundFile): Verdict => {
      if (path === '' || withPrivate === true) return 'own'
      const cid = this.#batches.recall(file) ?? ''
      return (
        shared?.entries.judge(path, file, cid) ??
        this.#ledger.judge({ id: '' }, { file, cid, wasPublished: () => false })
      )
    }
    await this.#ledger.refresh()
    yield* previewOf(root.real, this.#ports.scanner, { signal, leaveOutSecrets }, judge)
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

  /** The downloads folder may have moved into a share since that was set to include received files. */
  async #updateIncluding(): Promise<void> {
    const ids: string[] = []
    for (const { saved, real } of [...this.#syncs.values()])
      if (saved.includeReceived && !(await this.#containsDownloads(real))) ids.push(saved.id)
    this.#ledger.includedIn = ids
  }

  async #containsDownloads(real: string): Promise<boolean> {
    const { downloadsFolder } = this.#options
    return (
      downloadsFolder !== undefined &&
      containsReal(real, await futureRealPath(downloadsFolder, this.#ports.scanner))
    )
  }

  /** Publishes what was withheld only because the ledger was damaged or restored. @throws NodeError `disk` */
  async confirm(): Promise<Share[]> {
    await this.#ledger.confirm()
    return this.list()
  }

  /** The real paths of all shares, also of those that are missing on disk. */
  paths(): string[] {
    return [...this.#syncs.values()].map(({ real }) => real)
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
    const isPrivate = root.kind === 'file' && (await this.#ledger.isPrivate(root.real))
    this.#refuseOverlap(path, root.real, [...this.#syncs.values()], options.to)
    const inside = [...this.#syncs.values()].filter(({ real }) => containsReal(root.real, real))
    // No waiting from the check to here: two calls for one path must not both pass it.
    const leaving = new Set(inside.map(({ saved }) => saved.id))
    const secrets = options.secrets === true ? undefined : 'left-out'
    const given = resolve(path) === root.real ? undefined : resolve(path)
    const privateUntil =
      options.withPrivate === true || root.kind === 'file' ? this.#ports.clock.now() : undefined
    const sync = this.#add(root, 'share', options.to ?? 'all', {
      leaving,
      secrets,
      isVetted: secrets && true,
      given,
      privateUntil,
      ...(options.called && { called: options.called }),
      includeReceived: options.includeReceived || undefined
    })
    const foreign = this.suspended().filter(
      each => containsReal(each.path, root.real) || containsReal(root.real, each.path)
    )
    try {
      await this.#list.save([sync.saved], [...inside.map(({ saved }) => saved), ...foreign])
    } catch (error) {
      await this.#remove(sync.saved.id)
      throw error
    }
    this.#dormant = this.#dormant.filter(each => !foreign.includes(each))
    for (const id of leaving) await this.#remove(id)
    if (options.includeReceived) await this.#updateIncluding()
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
    await this.#updateIncluding()
    // A narrower setting must survive a damaged journal.
    await this.#compact()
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
    const foreign = this.suspended().find(({ id, path, given }) => [id, path, given].includes(target))
    if (foreign !== undefined) {
      await this.#list.save([], [foreign])
      this.#dormant = this.#dormant.filter(each => each !== foreign)
      return new ShareFiles(foreign, this.#ports.mimeOf, this.#ports.placed).view('paused')
    }
    const sync = await this.#find(target)
    const share = sync.view()
    await this.#list.save([], [sync.saved])
    await this.#remove(sync.saved.id)
    await this.#revoke(sync.saved)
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
        await this.#ports.store.setRevoked(saved, false)
        await this.#list.save([saved])
        if (String(before) !== String(to)) await this.#revoke({ id: saved.id, to: before })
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
      ledger: this.#ledger,
      isStarted: () => this.#signal !== undefined,
      isContribution: () =>
        saved.called !== undefined || this.#ports.isGroupFolder?.(dirname(saved.path)) === true,
      holdings: this.#ports.holdings,
      folders: this.#ports.folders,
      published: saved.kind === 'share' ? this.#ports.published : undefined,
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
      'called' | 'only' | 'cids' | 'secrets' | 'isVetted' | 'given' | 'privateUntil' | 'includeReceived'
    > = {}
  ): ShareSync {
    const others = [...this.#syncs.values()].filter(({ saved }) => !leaving.has(saved.id))
    const taken = new Set([
      ...others.map(({ saved }) => saved.name),
      ...this.#dormant.map(({ name }) => name)
    ])
    const name = shareName(root.real, root.kind, taken)
    const id = Buffer.from(this.#ports.random.bytes(4)).toString('hex')
    const sync = this.#track({ id, path: root.real, name, kind, to, network: this.#network, ...rest })
    this.#ports.emit({ type: 'share:added', share: sync.view() })
    return sync
  }

  async #remove(id: string): Promise<void> {
    const sync = this.#syncs.get(id)
    if (sync === undefined || !this.#syncs.delete(id)) return
    this.#byName.delete(sync)
    this.#ledger.includedIn = this.#ledger.includedIn.filter(each => each !== id)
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

  async #revoke(grant: Grant): Promise<void> {
    await this.#ports.store.setRevoked(grant, true).catch(error => this.#ports.onError?.(error))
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
