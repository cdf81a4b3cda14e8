/**
 * The only judge of whether a file may be published. Downloads and uploads record what they receive privately, and shares ask
 * about each file. No record belongs to a share, so it does not matter whether the share or the download came first.
 */

import { basename, dirname, join, relative } from 'node:path'
import type { Clock } from '../../../base/ports.ts'
import type { Problem } from '../../../base/reasons.ts'
import { NodeError } from '../../api/errors.ts'
import type { Destinations } from '../../destinations.ts'
import type { Holdings } from '../../holdings/holdings.ts'
import type { FileFacts } from '../../holdings/ports.ts'
import type { PlacedIndex } from '../../placed/placed-index.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { futureRealPath } from '../share-lookup.ts'
import type { HashCache, SavedShare, ShareScanner } from '../share-ports.ts'
import { containsReal } from '../share-refusals.ts'
import type { Doubt, LedgerStore, PrivatePath, Receipt } from './ports.ts'
import { type HashedAs, PrivateFiles } from './private-files.ts'
import { PrivatePaths } from './private-paths.ts'
import { isAllowedIn, isReleasedIn, type ShareTerms } from './receipts.ts'
import { pathsListedIn, pathsPlacedIn } from './released-records.ts'
import { type Verdict, WITHHELD } from './verdicts.ts'

const CONCURRENT_STATS = 32

export interface LedgerPorts {
  store: LedgerStore
  scanner: Pick<ShareScanner, 'inspect' | 'facts'>
  cache: Pick<HashCache, 'find'>
  holdings: Pick<Holdings, 'isPublic' | 'isSharedAt'>
  placed: PlacedIndex
  clock: Clock
  destinations: Pick<Destinations, 'follows'>
  downloadsFolder?: string
  onError(error: unknown): void
}

/** A file, and what its share knows about it. */
export interface Candidate {
  file: FileFacts
  /** Empty if it is not hashed. */
  cid: string
  /** The owner has shared this very file, not a folder that contains it. */
  isNamed?: boolean
  /** It is in the member's own subfolder of a group folder. */
  isContribution?: boolean
  /** The share has published nothing yet. */
  isFirstScan?: boolean
  /** `arrivals` when the share found it in this state. */
  foundAfter?: number | undefined
  /** Whether the share has published this content before. */
  wasPublished(where: 'here' | 'anywhere'): boolean
}

export class PrivateLedger {
  /** Ids of the shares that publish what is received now. */
  includedIn: readonly string[] = []
  readonly #ports: LedgerPorts
  readonly #files: PrivateFiles
  readonly #paths: PrivatePaths
  /** The order in which cids became private in this run. */
  readonly #arrivals = new Map<string, number>()
  /** Destinations of the follows and downloads that have run since the start. They stay private even while they are missing. */
  readonly #active = new Set<string>()
  readonly #listeners = new Set<(path: string | undefined) => void>()
  #doubt: Doubt | undefined
  /** In a copied data folder: earlier files in the downloads folder may be private without a record. */
  #unrecorded: { folder: string; beforeMs: number } | undefined
  #isUpgraded = false
  #refreshing: Promise<void> = Promise.resolve()

  constructor(ports: LedgerPorts) {
    this.#ports = ports
    this.#files = new PrivateFiles(ports.store.files, cid => ports.holdings.isPublic(cid))
    this.#paths = new PrivatePaths(ports.store.paths)
  }

  /** @throws NodeError `disk` */
  async start(): Promise<void> {
    const { store, scanner, clock, downloadsFolder, onError } = this.#ports
    if (downloadsFolder !== undefined && (await store.isCopied().catch(onError)))
      this.#unrecorded = { folder: await futureRealPath(downloadsFolder, scanner), beforeMs: clock.now() }
    await this.#files.load()
    await this.#paths.load()
    this.#doubt = store.doubt()
    this.#isUpgraded = !store.hasPaths()
  }

  async stop(): Promise<void> {
    const { store, onError } = this.#ports
    await this.#refreshing
    for (const list of [store.files, store.paths]) await list.compact().catch(onError)
  }

  /** While it is set, any file may be private, and shares publish only what they have published before. */
  get doubt(): Doubt | undefined {
    return this.#doubt
  }

  /** As `doubt`, for one share. */
  doubtIn(share: ShareTerms): Doubt | undefined {
    return this.#doubt ?? share.doubt
  }

  /** Counts the cids that have become private in this run. */
  get arrivals(): number {
    return this.#arrivals.size
  }

  warnings(): Problem[] {
    return this.#doubt === undefined ? [] : [WITHHELD[this.#doubt]]
  }

  /** @param listener - withheld files at or beside this real path, or anywhere, should be judged again */
  onRelaxed(listener: (path: string | undefined) => void): void {
    this.#listeners.add(listener)
  }

  /** A file that turns out to be private is recorded, so that it is still recognised after a move. */
  judge(share: ShareTerms, candidate: Candidate): Verdict {
    const { file, cid, isNamed, isContribution, wasPublished } = candidate
    const records = this.#files.of(file)
    const certain = file.birthtimeNs ? records : records.filter(record => record.cid === cid)
    const isReleased = (receipt: Receipt): boolean => isReleasedIn(share, receipt)
    const isCopy = !isNamed && this.#isCopy(share, candidate)
    if (!isCopy && certain.some(isReleased)) return 'released'
    const isAllowed = certain.some(record => isAllowedIn(share, record))
    if (isCopy || (!isAllowed && this.#isDownload(share, candidate))) {
      this.#track(candidate)
      return 'private'
    }
    if (!isAllowed && this.#mayBeIncoming(share, candidate)) {
      if (this.#isInRestrictedFollow(file)) this.#track(candidate)
      return 'private'
    }
    if (this.#files.byCid.some(cid, isReleased)) return 'released'
    const doubt = this.doubtIn(share) ?? this.#doubtAbout(file)
    const isExempt = isNamed || (isContribution && doubt === 'restored')
    return doubt === undefined || isExempt || wasPublished('anywhere') ? 'own' : doubt
  }

  #doubtAbout({ absolute, birthtimeNs }: FileFacts): Doubt | undefined {
    const gap = this.#unrecorded
    const isInGap = gap && containsReal(gap.folder, absolute) && Number(birthtimeNs) / 1e6 < gap.beforeMs
    return isInGap ? 'restored' : undefined
  }

  /** Whether a file is a private download or a copy of one, whatever the shares allow. */
  has(file: FileFacts, cid = this.#recall(file)): boolean {
    return (
      this.#files.of(file).length > 0 ||
      this.#files.byCid.has(cid) ||
      this.#paths.get({ kind: 'file', path: file.absolute }) !== undefined
    )
  }

  /** As `has`, for a path. */
  async isPrivate(path: string, cid?: string): Promise<boolean> {
    const file = await this.#ports.scanner.facts(path)
    return file !== undefined && this.has(file, cid)
  }

  hasContent(cid: string): boolean {
    return this.#files.byCid.has(cid)
  }

  /**
   * Call it before a private download writes anything, and again when it knows its files.
   *
   * @param expected - cids that it will fetch, so that files which are moved before it ends stay private
   * @throws NodeError `disk`
   */
  async begin(
    { id, target }: { id: string; target: string },
    expected: readonly string[] = []
  ): Promise<void> {
    const { scanner, holdings, destinations } = this.#ports
    const path = await futureRealPath(target, scanner)
    const file = await scanner.facts(path)
    const receipt = this.#receiptAt(target, path)
    const key = { kind: 'download', download: id, path } as const
    const record = this.#paths.get(key) ?? { ...key, ...receipt, shared: file && [this.#recall(file)] }
    const secrets = expected.filter(cid => !holdings.isPublic(cid))
    this.#noteArrivals(secrets)
    const added: PrivatePath[] = [
      { ...record, expected: [...new Set([...(record.expected ?? []), ...secrets])] }
    ]
    if (destinations.follows.has(target))
      added.push(this.#paths.get({ kind: 'follow', path }) ?? { kind: 'follow', path, ...receipt })
    this.#active.add(path)
    await this.#paths.change(added)
  }

  /** A private download has ended or was cancelled: only the files that it wrote stay private. @throws NodeError `disk` */
  async finish(
    { id = '', target }: { id?: string; target: string },
    written: ReadonlyArray<{ path: string; cid: string }>
  ): Promise<void> {
    const { scanner, holdings } = this.#ports
    const real = await futureRealPath(target, scanner)
    const receipt = this.#receiptAt(target, real)
    const files: HashedAs[] = []
    const realPath = this.#realPaths()
    await forEachLimit(written, CONCURRENT_STATS, async ({ path, cid }) => {
      const file = await scanner.facts(await realPath(path))
      if (file === undefined) return
      // A file that was shared before the download found it there stays shared.
      if (receipt.allowedIn !== undefined || !holdings.isSharedAt(cid, file.absolute))
        files.push({ file, cid })
    })
    this.#noteArrivals(files.map(({ cid }) => cid))
    await this.#files.add(files, receipt, true)
    const begun = this.#paths.byDownload.get(id)
    // These may have been moved away meanwhile.
    const absent = begun.flatMap(({ expected = [] }) => expected.filter(cid => !this.#files.byCid.has(cid)))
    await this.#files.addContent(absent, receipt)
    const isFollow = this.#paths.get({ kind: 'follow', path: real }) !== undefined
    const paths = files.map(({ file }): PrivatePath => ({ kind: 'file', path: file.absolute, ...receipt }))
    if (!isFollow) this.#active.delete(real)
    await this.#paths.change(isFollow ? [] : paths, begun)
    if (begun.length > 0 && !isFollow) this.#relax(real)
  }

  /** Keeps an upload private. Call it before the file gets its name, and `finish` afterwards. @throws NodeError `disk` */
  async keep(path: string, cid: string): Promise<void> {
    const file = await this.#ports.scanner.facts(path)
    if (file === undefined)
      throw new NodeError({ code: 'disk', reason: 'path-missing', message: `${path} has disappeared` })
    this.#noteArrivals([cid])
    await this.#files.add([{ file, cid }], this.#receiptAt(path), true)
  }

  /** Lets one share publish these files. @throws NodeError `disk` */
  async release(share: string, files: readonly HashedAs[]): Promise<void> {
    await this.#files.add(files, { at: this.#ports.clock.now(), allowedIn: [share] })
    const paths = files.flatMap(({ file }) => this.#paths.get({ kind: 'file', path: file.absolute }) ?? [])
    await this.#paths.change(paths.map(each => ({ ...each, allowedIn: [...(each.allowedIn ?? []), share] })))
  }

  /** The owner has checked the files that were withheld out of doubt. @throws NodeError `disk` */
  async confirm(): Promise<void> {
    await this.#ports.store.confirm()
    this.#doubt = undefined
    this.#unrecorded = undefined
    this.#relax(undefined)
  }

  /** The paths at and below a real path. */
  pathsWithin(folder: string): PrivatePath[] {
    return this.#paths.within(folder)
  }

  /** A folder was moved or copied: its private paths are private there too. @throws NodeError `disk` */
  copyPaths(from: string, to: string): Promise<void> {
    return this.#addMissing(
      this.pathsWithin(from).map(record => ({ ...record, path: join(to, relative(from, record.path)) }))
    )
  }

  /** The records at some paths of a share, or in all of it, that end when nothing is left there. */
  expiringAt(root: string, inside: Iterable<string> | undefined): PrivatePath[] {
    return inside === undefined
      ? this.#paths.within(root).filter(({ expected = [] }) => expected.length === 0)
      : [...inside].flatMap(path => this.#paths.get({ kind: 'file', path: join(root, path) }) ?? [])
  }

  /** @param unpublished - files that an interrupted download may have written */
  expire(records: readonly PrivatePath[], unpublished: readonly FileFacts[]): void {
    const used = new Set(unpublished.flatMap(({ absolute }) => this.#paths.writersAt(absolute)))
    const unused = records.filter(
      each => this.#paths.get(each) === each && !this.#active.has(each.path) && !used.has(each)
    )
    this.#paths.change([], unused).catch(this.#ports.onError)
  }

  /** Learns what `get --outside` has received. Call it before a scan. */
  refresh(): Promise<void> {
    const adopt = async (): Promise<void> => {
      const outside = await this.#ports.store.outside()
      if (outside === undefined) return
      await Promise.all([
        this.#files.adopt(outside.files),
        this.#addMissing(outside.paths.filter(({ kind }) => kind === 'file'))
      ])
    }
    this.#refreshing = this.#refreshing.then(adopt).catch(this.#ports.onError)
    return this.#refreshing
  }

  /** Takes over the paths that earlier versions and backups list in each share. Effective even if it throws NodeError `disk`. */
  async import(shares: readonly SavedShare[]): Promise<void> {
    const placed: PrivatePath[] = []
    const realPath = this.#realPaths()
    for (const record of this.#isUpgraded ? [...pathsPlacedIn(this.#ports.placed)] : []) {
      const path = await realPath(record.path)
      const isInShare = shares.some(share => containsReal(share.path, path))
      if (record.kind === 'follow' || !isInShare) placed.push({ ...record, path })
    }
    await this.#addMissing([...placed, ...shares.flatMap(pathsListedIn)])
  }

  #addMissing(records: readonly PrivatePath[]): Promise<void> {
    return this.#paths.change(records.filter(record => this.#paths.get(record) === undefined))
  }

  /** Records the present identity, content and path of a private file. */
  #track({ file, cid }: HashedAs): void {
    const { clock, onError } = this.#ports
    const receipt = { at: clock.now() }
    if (cid !== '' && this.#files.isNews({ file, cid }))
      this.#files.add([{ file, cid }], receipt).catch(onError)
    const path = { kind: 'file', path: file.absolute, ...receipt } as const
    if (this.#paths.get(path) === undefined && !this.#isInRestrictedFollow(file))
      this.#paths.change([path]).catch(onError)
  }

  #isInRestrictedFollow({ absolute }: FileFacts): boolean {
    return this.#paths.writersAt(absolute).some(({ kind }) => kind === 'follow')
  }

  /** By its path or its inode. */
  #isDownload(share: ShareTerms, { file, cid, isNamed, wasPublished }: Candidate): boolean {
    const path = this.#paths.get({ kind: 'file', path: file.absolute })
    if (path !== undefined && !isAllowedIn(share, path)) return true
    const records = isNamed ? [] : this.#files.of(file)
    if (records.length === 0 || records.some(record => isAllowedIn(share, record))) return false
    // Some network disks assign other inode numbers with each mount.
    return Boolean(file.birthtimeNs) || records.some(record => record.cid === cid) || !wasPublished('here')
  }

  #isCopy(share: ShareTerms, { cid, foundAfter = Infinity, wasPublished }: Candidate): boolean {
    const indexes = [this.#files.byCid, this.#paths.byExpectedCid]
    if (!indexes.some(index => index.has(cid))) return false
    if (indexes.some(index => index.some(cid, receipt => isAllowedIn(share, receipt)))) return false
    const wasHereFirst = foundAfter <= (this.#arrivals.get(cid) ?? -1)
    return !wasHereFirst && !wasPublished('anywhere')
  }

  #mayBeIncoming(share: ShareTerms, { file, cid, isFirstScan, wasPublished }: Candidate): boolean {
    const mayBeOwn = isFirstScan && !this.#paths.byExpectedCid.has(cid) && this.#files.of(file).length === 0
    const isWaived = (writer: PrivatePath): boolean =>
      writer.shared?.includes(cid) === true || (mayBeOwn ? isAllowedIn : isReleasedIn)(share, writer)
    return !this.#paths.writersAt(file.absolute).every(isWaived) && !wasPublished('here')
  }

  /** No share includes what arrives in a followed folder. */
  #receiptAt(...spellings: string[]): Receipt {
    const isInFollow = (path: string): boolean =>
      this.#ports.destinations.follows.has(path) || (dirname(path) !== path && isInFollow(dirname(path)))
    const isIncluded = this.includedIn.length > 0 && !spellings.some(isInFollow)
    return { at: this.#ports.clock.now(), ...(isIncluded && { allowedIn: [...this.includedIn] }) }
  }

  #noteArrivals(cids: readonly string[]): void {
    for (const cid of cids)
      if (!this.#arrivals.has(cid) && !this.#files.byCid.has(cid) && !this.#paths.byExpectedCid.has(cid))
        this.#arrivals.set(cid, this.#arrivals.size)
  }

  /** Resolves each folder only once. */
  #realPaths(): (path: string) => Promise<string> {
    const folders = new Map<string, Promise<string>>()
    return async path => {
      const folder = folders.get(dirname(path)) ?? futureRealPath(dirname(path), this.#ports.scanner)
      folders.set(dirname(path), folder)
      return join(await folder, basename(path))
    }
  }

  /** Empty if the file is not in the hash cache. */
  #recall(file: FileFacts): string {
    try {
      return this.#ports.cache.find(file) ?? ''
    } catch (error) {
      this.#ports.onError(error)
      return ''
    }
  }

  #relax(path: string | undefined): void {
    for (const listener of this.#listeners) listener(path)
  }
}
