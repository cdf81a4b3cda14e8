/**
 * One run of the download of a folder. It lists what differs from the copy on disk, lets `Placement` move and recognise what is
 * local, and fetches the rest. Files of one block come in groups, as one swarm; the others, and what did not come that way, are
 * downloads of their own.
 *
 *   finding ──listed and planned──▶ downloading ──last file──▶ finished
 */

import { basename, join, posix } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { Bitset } from '../../../base/bitset.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { reasonOf } from '../../../base/reasons.ts'
import { blockCount, type Manifest, ManifestVerifier, parseCid } from '../../../content/index.ts'
import type { ServedFile, SourceView } from '../../../swarm/index.ts'
import type { RenamedFile } from '../../api/api.ts'
import { blockedContent, isDiskPause, NodeError, noSource } from '../../api/errors.ts'
import { servedFolder } from '../../holdings/verified-folder.ts'
import type { Row } from '../../placed/placed-index.ts'
import type { FolderFile } from '../../share/share-ports.ts'
import { ChangeSignal } from '../../timing/change-signal.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { TaskLanes } from '../../timing/task-lanes.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { steadyNow } from '../../timing/timers.ts'
import type { FileResult, FolderResult, SmallFile } from '../download-ports.ts'
import type { DownloadRecord, FileTask } from '../download-record.ts'
import { renamedIn } from '../finished-result.ts'
import type { JobPorts } from '../job-ports.ts'
import type { Placement } from '../placing/placement.ts'
import { type FetchedFile, servedFrom } from '../sources/fetched-file.ts'
import { PieceLog } from '../sources/piece-log.ts'
import { withTraits } from '../sources/source-answers.ts'
import { bannedOf, isBan, SourcePool } from '../sources/source-pool.ts'
import { SwarmRunner } from '../sources/swarm-runner.ts'
import type { NodeAt } from './changed-links.ts'
import { DownloadJob, type JobOptions } from './download-job.ts'
import { baseOf, MAX_FOLLOWED_FILES, tooManyFiles } from './folder-changes.ts'
import { type ListedFile, type Listing, listFolder, shownPath } from './folder-listing.ts'
import { readFolder } from './folder-reader.ts'
import { groupsOf, type Leaf, leafOf, SmallFiles } from './small-files.ts'

/** Groups of small files written at once. Each keeps all its files open until they are synced. */
const CONCURRENT_GROUPS = 3
const TICK_MS = 250
/** Small files that no source of the folder offers for this long are looked for one by one, ms. */
const SWARM_PATIENCE_MS = 3_000
/** The same while other downloaders are connected or a source has timed out: a search for each file would add to their load. */
const CROWD_PATIENCE_MS = 20_000
/** Time without a usable source after which the state is `finding` again, ms. It covers the gap between two files. */
const STALL_MS = 2_000
/** Downloads of single files at once: they share the line. */
const CONCURRENT_FILES = 8
/** A file that nobody gives for so long makes room for others, and is tried again when these are there, ms. */
const FILE_PATIENCE_MS = 30_000
/** Pause before files that nobody gave are tried again, ms. */
const RETRY_PAUSE_MS = 10_000
/** Renamed files in the record of a follow's update. */
const MAX_LISTED = 1_000
/** How often its record is saved while it runs, ms. */
const SAVE_EVERY_MS = 2_000

interface WantedFile extends Pick<ListedFile, 'path' | 'cid' | 'size' | 'isLarge' | 'firstNode'> {
  /** The path as the source has it. */
  shown: string
  name: string
  /** Where it belongs. */
  target: string
}

/** The folder once it is listed and planned. */
interface Tree extends Pick<Listing, 'nodes' | 'unread' | 'folders'> {
  path: string
  /** It was made just now: nothing is in it that was not fetched in this run. */
  isNew: boolean
  /** Other downloaders form the same groups of small files. */
  isShared: boolean
  placement: Placement
  /** What has to be fetched. */
  files: WantedFile[]
  /** With those that were there already. */
  count: number
}

export class FolderJob {
  readonly #record: DownloadRecord
  readonly #ports: JobPorts
  readonly #pool: SourcePool
  readonly #guests: readonly PeerKey[]
  #small: SmallFiles | undefined
  #runner: SwarmRunner | undefined
  readonly #writing = new TaskLanes(CONCURRENT_GROUPS)
  readonly #changes = new ChangeSignal()
  /** Of large files, for other downloaders. */
  readonly #logs = new Map<WantedFile, PieceLog>()
  readonly #running = new Map<WantedFile, DownloadJob>()
  /** By cid, as soon as the tree is listed. */
  readonly #wanted = new Map<string, WantedFile>()
  /** Files that are being fetched. */
  readonly #begun = new Map<WantedFile, Promise<void>>()
  readonly #placed = new Map<WantedFile, FolderFile>()
  readonly #skipped = new Set<WantedFile>()
  /** Files that did not come, with why. */
  readonly #failed = new Map<WantedFile, unknown>()
  readonly #readers = new Map<string, Map<symbol, number>>()
  readonly #given = new Map<PeerKey, SourceView>()
  #tree: Tree | undefined
  readonly #ended = new AbortController()
  #signal = this.#ended.signal
  #isEnding = false
  #total = 0
  #finishedBytes = 0
  /** Verified bytes of files whose run was cut short. */
  #cutBytes = 0
  #fedAt: number
  /** It is busy with the disk, and needs no source. */
  #isLocal = false
  #savedAt = 0
  #saving: Promise<void> = Promise.resolve()

  /** @param guests - neighbours that were asked for the first node, before the cid was known to be a folder */
  constructor(record: DownloadRecord, ports: JobPorts, guests: readonly PeerKey[] = []) {
    this.#guests = guests
    this.#record = record
    this.#ports = ports
    this.#fedAt = steadyNow(ports.clock)
    this.#pool = new SourcePool(record, {
      ...ports,
      onFault: error => this.#ended.abort(error),
      swarm: () => this.#runner?.plan.swarm,
      use: async (source, session) => await this.#runner?.use(source, session),
      onLeft: peer => this.#runner?.onLeft(peer)
    })
  }

  get flags(): undefined {
    return undefined
  }

  get state(): 'finding' | 'verifying' | 'downloading' {
    if (this.#tree === undefined) return 'finding'
    const swarm = this.#runner?.plan.swarm
    const canProgress = swarm === undefined || (!swarm.isDone && swarm.canProgress)
    return canProgress || steadyNow(this.#ports.clock) - this.fedAt < STALL_MS ? 'downloading' : 'finding'
  }

  get placement(): Placement | undefined {
    return this.#tree?.placement
  }

  /** How it ends is decided. */
  get isEnding(): boolean {
    return this.#isEnding
  }

  get bytesDone(): number {
    // Until it is known what there is, what an earlier run had.
    if (this.#tree === undefined) return this.#record.bytesDone
    let bytes = this.#finishedBytes + this.#cutBytes
    for (const job of this.#running.values()) bytes += job.bytesDone
    return Math.min(bytes, this.#total)
  }

  get bytesPending(): number {
    return this.#running
      .values()
      .reduce((sum, job) => sum + job.bytesPending, this.#runner?.bytesPending ?? 0)
  }

  get rate(): number {
    let rate = this.#runner?.rate ?? 0
    for (const job of this.#running.values()) rate += job.rate
    return rate
  }

  get sources(): SourceView[] {
    const all = new Map(this.#pool.views().map(view => [view.peer, view]))
    const add = ({ peer, bytes, rate, state }: SourceView): void => {
      const known = all.get(peer)
      const isLiar = known !== undefined && isBan(known.state)
      all.set(peer, {
        peer,
        bytes: (known?.bytes ?? 0) + bytes,
        rate: (known?.rate ?? 0) + rate,
        state: isLiar ? known.state : state
      })
    }
    for (const view of this.#given.values()) add(view)
    for (const job of this.#running.values()) job.sources.forEach(add)
    return [...all.values()]
  }

  /** When anything last came, or it began, by `steadyNow`. */
  get fedAt(): number {
    return this.#isLocal || this.#running.values().some(job => job.isFed)
      ? steadyNow(this.#ports.clock)
      : Math.max(this.#fedAt, this.#pool.fedAt, this.#runner?.fedAt ?? 0)
  }

  /** There is no way to those who have it, so that nobody need wait for it now. */
  get isCutOff(): boolean {
    return this.#pool.isCutOff
  }

  get awaitsPath(): boolean {
    return this.#pool.awaitsPath
  }

  /** Why nothing comes. */
  get trouble(): NodeError {
    const left = (this.#tree?.files ?? []).filter(file => !this.#placed.has(file))
    const unread = this.#tree?.unread ?? []
    const missing = [...unread, ...left.map(({ shown }) => shown)]
    const { fault } = noSource(
      unread[0] ?? left[0]?.name ?? this.#record.name,
      this.#pool.trouble,
      this.#pool.owner
    )
    return this.#ofMany(
      new NodeError(fault.code === 'no-source' ? { ...fault, missing } : fault),
      missing.length
    )
  }

  /** The directory nodes of the folder or of a subfolder, once the tree is listed. */
  folder(cid: string): ServedFile | undefined {
    const nodes = this.#tree?.nodes.get(cid)
    return nodes && servedFolder(cid, this.#record.name, nodes)
  }

  /** Its groups of small files, or the blocks of a large file, for another downloader, which becomes a source in turn. */
  follow(cid: string, follower: PeerKey): PieceLog | undefined {
    if (cid === this.#record.cid && this.#tree?.isShared) {
      this.#pool.joinGuest(follower, true)
      return this.#small?.log
    }
    const wanted = this.#wanted.get(cid)
    if (wanted?.isLarge !== true || this.#placed.has(wanted)) return undefined
    this.#running.get(wanted)?.follow(follower)
    return this.#logOf(wanted)
  }

  #logOf(wanted: WantedFile): PieceLog {
    const log = this.#logs.get(wanted) ?? new PieceLog(blockCount(wanted.size))
    this.#logs.set(wanted, log)
    return log
  }

  /** One of its files, once the tree is listed. What is said of it stays true when the run has ended. */
  file(cid: string): FetchedFile | undefined {
    const wanted = this.#wanted.get(cid)
    if (wanted === undefined) return undefined
    return {
      cid,
      name: wanted.name,
      served: () => {
        const file = this.#placed.get(wanted)
        if (file?.wasThere) return undefined
        return file ? servedFrom(wanted.name, file, this.#ports.files) : this.#running.get(wanted)?.served()
      },
      placed: () => {
        const file = this.#placed.get(wanted)
        return file && { path: file.placed, manifest: file.manifest }
      },
      readAt: (reader, block) => this.#readAt(wanted, reader, block),
      endReading: reader => {
        this.#readers.get(cid)?.delete(reader)
        this.#running.get(wanted)?.endReading(reader)
      }
    }
  }

  /** @throws NodeError as DownloadJob, after all other files are there; or the reason of `signal` */
  async run(signal: AbortSignal): Promise<FolderResult> {
    const { files } = this.#ports
    this.#signal = AbortSignal.any([signal, this.#ended.signal])
    const searching = this.#pool.run(this.#signal)
    for (const peer of this.#guests) this.#pool.joinGuest(peer)
    const timer = setInterval(() => this.#tick(), TICK_MS)
    const isResumed = this.#record.path !== null
    try {
      if (this.#record.update === undefined) files.expectSmall()
      let tree = await this.#list({ skipMissing: true })
      await this.#fetchAll(tree)
      if (tree.unread.length > 0 || (await this.#locally(tree.placement.hasLostFiles()))) {
        // Everything available is saved. Wait for the rest, then continue as a resumed download does.
        tree = await this.#list({ skipMissing: false })
        await this.#fetchAll(tree)
      }
      const { path, placement } = tree
      await this.#locally(placement.finish())
      const emptyFolders = await this.#makeEmptyFolders(tree)
      const failure = this.#failure(tree)
      // A run that was killed may have left some of files that are there now.
      if (isResumed && failure === undefined) await files.removeIn({ id: this.#record.id, folder: path })
      this.#record.size = this.#total
      return { ...this.#result(tree, emptyFolders), updated: placement.report(), failure }
    } finally {
      clearInterval(timer)
      for (const log of [this.#small?.log, ...this.#logs.values()]) log?.close()
      this.#isEnding = true
      this.#ended.abort(new Error('the download has ended'))
      // Also what was begun for readers.
      await Promise.all([searching, ...this.#begun.values()].map(each => each.catch(() => undefined)))
      await this.#pool.close()
      await this.#saving
    }
  }

  #tick(): void {
    this.#pool.retry()
    this.#runner?.pump()
    if (this.#runner?.plan.swarm.isDone === false) this.#ports.onChange()
  }

  async #locally<T>(work: Promise<T>): Promise<T> {
    this.#isLocal = true
    try {
      return await work
    } finally {
      this.#isLocal = false
      this.#fedAt = steadyNow(this.#ports.clock)
    }
  }

  /** @returns those that had to be given another name */
  async #makeEmptyFolders({ path, folders, placement }: Tree): Promise<RenamedFile[]> {
    const renamed: RenamedFile[] = []
    for (const folder of folders.filter(({ isEmpty }) => isEmpty)) {
      if (await placement.isProtected(folder.path)) continue
      this.#signal.throwIfAborted()
      const made = await this.#ports.files.openFolder(join(path, folder.path))
      if (basename(made.path) !== posix.basename(folder.path))
        renamed.push({ name: shownPath(folder.source), path: made.path, reason: 'exists' })
    }
    return renamed
  }

  #result({ path, nodes, placement }: Tree, emptyFolders: readonly RenamedFile[]): FolderResult {
    const { copy } = placement
    const portable = renamedIn(copy, this.#ports.placed, copy.follow && MAX_LISTED)
    const beside = placement
      .beside()
      .map(({ source, path }): RenamedFile => ({ name: shownPath(source), path, reason: 'exists' }))
    const renamed = new Map([...portable, ...beside, ...emptyFolders].map(each => [each.name, each]))
    return {
      path,
      files: placement.files(),
      nodes,
      renamed: [...renamed.values()],
      skipped: placement.skipped()
    }
  }

  async #list({ skipMissing }: { skipMissing: boolean }): Promise<Tree> {
    const { files, placed, own, plan, onChange } = this.#ports
    const record = this.#record
    // An update must know everything before it removes anything.
    const mayMiss = skipMissing && record.update === undefined
    const read = (cid: string, old?: NodeAt) =>
      readFolder(cid, this.#pool, own, {
        signal: this.#signal,
        isOptional: mayMiss && cid !== record.cid,
        old
      })
    const copy = placed.copy(record.copy ?? record.id)
    const listing = await listFolder(record, read, files, baseOf(record, copy, placed))
    if (copy?.follow !== undefined && listing.files.length > MAX_FOLLOWED_FILES)
      throw tooManyFiles(record.name)
    if (listing.isFiltered) record.filtered = true
    record.unmatched = listing.unmatched.length > 0 ? listing.unmatched : undefined
    const { privateFolders, isDifference, nodes, unread, folders } = listing
    const folder = await files.openFolder(record.path ?? record.target, privateFolders.includes(''))
    record.path = folder.path
    const placement = await this.#locally(plan({ ...folder, listing }))
    for (const inside of privateFolders)
      if (!(await placement.isProtected(inside))) await files.openFolder(join(folder.path, inside), true)

    const firstNodes = new Map(
      listing.files.flatMap(({ cid, firstNode }) => (firstNode ? [[cid, firstNode]] : []))
    )
    const wanted = placement.missing().map(({ row, target }) => wantedFile(row, target, firstNodes))
    const there = placement.files()
    const isShared = !isDifference && unread.length === 0
    this.#tree = {
      ...folder,
      nodes,
      unread,
      folders,
      isShared,
      placement,
      files: wanted,
      count: wanted.length + there.length
    }
    const all = isDifference ? wanted : listing.allFiles
    this.#small = new SmallFiles(
      all.flatMap(({ path, cid, size, isLarge }) => (isLarge ? [] : { path, cid, size }))
    )
    for (const earlier of [this.#wanted, this.#placed, this.#skipped]) earlier.clear()
    for (const file of there) this.#onThere(file)
    for (const file of wanted) if (!this.#wanted.has(file.cid)) this.#wanted.set(file.cid, file)
    this.#finishedBytes = isDifference
      ? placed.totals(placement.copy.id).bytes - bytesOf(wanted)
      : bytesOf(there.map(({ manifest }) => manifest))
    // An earlier run may have counted the parts that no source can list now.
    const known = unread.length > 0 ? (record.size ?? 0) : 0
    this.#total = Math.max(known, this.#finishedBytes + bytesOf(wanted))
    record.size = this.#total
    this.#saveSometimes()
    onChange()
    return this.#tree
  }

  /** Readers and other downloaders get it from where it is. */
  #onThere(file: FolderFile): void {
    const { path, placed: target, manifest } = file
    const { root: cid, size, blocks } = manifest
    const wanted = { path, shown: path, name: posix.basename(path), cid, size, isLarge: blocks > 1, target }
    this.#wanted.set(cid, wanted)
    this.#placed.set(wanted, file)
    if (!file.wasThere) this.#small?.onServed(path)
  }

  /** What nobody gives is tried again when all others are there: for ever, or by the next run of a follow. */
  async #fetchAll(tree: Tree): Promise<void> {
    const { files: wanted, placement } = tree
    for (const file of wanted)
      if (this.#ports.isBlocked?.(file.cid)) this.#failed.set(file, blockedContent(file.shown))
    const small = wanted.filter(file => !file.isLarge && !this.#failed.has(file))
    await forEachLimit(groupsOf(small), CONCURRENT_GROUPS, group =>
      this.#once(group, left => this.#takeLocal(left))
    )
    await this.#runSwarm(small, tree.isShared)
    let left = wanted.filter(file => this.#isMissing(file))
    for (;;) {
      await forEachLimit(left, CONCURRENT_FILES, async file => {
        // The source of the folder may be back.
        if (!file.isLarge && this.#isMissing(file)) await this.#whileSwarmRuns(() => 0)
        await this.#once([file], () => this.#fetch(file))
      })
      left = [...this.#failed].flatMap(([file, error]) => (isNoSource(error) ? file : []))
      if (left.length === 0 || placement.copy.follow !== undefined) break
      await wait(RETRY_PAUSE_MS, undefined, { signal: this.#signal })
      for (const file of left) this.#failed.delete(file)
    }
    for (const [{ target }, error] of this.#failed) placement.onFailed(target, error)
    const failure = this.#record.update === undefined ? this.#failure(tree) : undefined
    if (failure !== undefined) throw failure
  }

  /** A disk that is full or away pauses the download, which then resumes by itself. Any other fault of a single file fails it. */
  #failure({ placement }: Tree): NodeError | undefined {
    const all = placement.failures()
    const first = all.find(isAway) ?? all.find(error => reasonOf(error) === 'disk-full') ?? all[0]
    if (first === undefined) return undefined
    if (!(first instanceof NodeError)) throw first
    const isLasting = first.fault.code === 'disk' && first.reason !== 'disk-full' && !isAway(first)
    return this.#ofMany(
      isLasting ? new NodeError({ ...first.fault, isLasting }, { cause: first }) : first,
      all.length
    )
  }

  /** Whoever wants a file waits for the same work: a reader may have begun it before its turn. */
  async #once(wanted: WantedFile[], work: (left: readonly WantedFile[]) => Promise<void>): Promise<void> {
    this.#signal.throwIfAborted()
    const left = wanted.filter(file => !this.#placed.has(file) && !this.#begun.has(file))
    if (left.length > 0) {
      const begun = work(left).finally(() => {
        for (const file of left) this.#begun.delete(file)
      })
      for (const file of left) this.#begun.set(file, begun)
    }
    await Promise.all(wanted.map(file => this.#begun.get(file)))
  }

  #isMissing(file: WantedFile): boolean {
    return !this.#placed.has(file) && !this.#failed.has(file) && !this.#skipped.has(file)
  }

  /** Copies the small files that this node has elsewhere. */
  async #takeLocal(wanted: readonly WantedFile[]): Promise<void> {
    const { own, onError } = this.#ports
    const leaves = new Map<WantedFile, Leaf>()
    const take = async (file: WantedFile): Promise<void> => {
      const local = await own(file.cid)
      const bytes = await local?.read(0).catch(onError)
      const leaf = bytes && leafOf({ bytes: new Uint8Array(bytes), traits: withTraits({}, local) })
      if (leaf && leaf.manifest.root === file.cid) leaves.set(file, leaf)
    }
    await Promise.all(wanted.map(file => take(file).catch(error => this.#onFailure(file, error))))
    await this.#place([...leaves.keys()], leaves)
  }

  /**
   * Returns when the small files have arrived, or no source offers the rest. The swarm keeps running until the download ends.
   *
   * @param isListed - the whole tree is known, so that the groups are those of other downloaders
   */
  async #runSwarm(small: readonly WantedFile[], isListed: boolean): Promise<void> {
    const { random } = this.#ports
    const { cid, sequential } = this.#record
    const byPath = new Map(small.map(file => [file.path, file]))
    const files = this.#small as SmallFiles
    const plan = files.plan(cid, sequential, {
      random,
      isMissing: ({ path }) => byPath.has(path) && this.#isMissing(byPath.get(path) as WantedFile),
      place: async fetched => {
        const leaves = new Map([...fetched].map(([{ path }, leaf]) => [byPath.get(path) as WantedFile, leaf]))
        // A late duplicate may arrive after the folder was listed again.
        const free = (): WantedFile[] =>
          this.#small === files ? [...leaves.keys()].filter(file => !this.#begun.has(file)) : []
        await this.#writing.run('', () => this.#once(free(), left => this.#place(left, leaves)))
      }
    })
    const runner = new SwarmRunner({ ...plan, isAlone: !isListed }, this.#pool, {
      ...this.#ports,
      onFault: error => this.#ended.abort(error),
      onKept: () => this.#changes.notify()
    })
    this.#runner = runner
    for (const [source, session] of this.#pool.open())
      this.#pool.track(runner.use(source, session).catch(error => this.#pool.leave(source, error)))
    await this.#whileSwarmRuns(() => (this.#pool.isCrowded ? CROWD_PATIENCE_MS : SWARM_PATIENCE_MS))
  }

  /** Returns when the swarm is done, or could request nothing for `patienceMs`. */
  async #whileSwarmRuns(patienceMs: () => number): Promise<void> {
    const { clock } = this.#ports
    const { swarm } = (this.#runner as SwarmRunner).plan
    for (let fedAt = steadyNow(clock); !swarm.isDone && !swarm.isRefused; ) {
      if (swarm.canProgress) fedAt = steadyNow(clock)
      else if (steadyNow(clock) - fedAt >= patienceMs()) return
      using limit = timeLimit(TICK_MS, this.#signal)
      await this.#changes.after(this.#changes.count, limit.signal)
      this.#signal.throwIfAborted()
    }
  }

  async #place(wanted: readonly WantedFile[], leaves: ReadonlyMap<WantedFile, Leaf>): Promise<void> {
    if (wanted.length === 0) return
    const { placement } = this.#tree as Tree
    placement.announce(wanted.map(({ target }) => target))
    const batch: Array<SmallFile & { file: WantedFile }> = []
    for (const file of wanted) {
      const { target } = file
      const { bytes, traits } = leaves.get(file) as Leaf
      const how = await placement.makeWay(target, traits).catch(error => this.#onFailure(file, error))
      if (how) batch.push({ id: this.#record.id, target, bytes, ...how, file })
    }
    const answers = batch.length === 0 ? [] : await this.#ports.files.place(batch)
    for (const [i, answer] of answers.entries()) {
      const { file } = batch[i] as (typeof batch)[number]
      const { manifest } = leaves.get(file) as Leaf
      if (answer instanceof NodeError) this.#onFailure(file, answer)
      else this.#done(file, { ...answer, manifest, outcome: answer.placed ? 'written' : 'skipped' })
    }
  }

  async #fetch(wanted: WantedFile): Promise<void> {
    try {
      this.#done(wanted, await this.#download(wanted))
    } catch (error) {
      this.#onFailure(wanted, error)
    }
  }

  /** The other files continue. A first download stops for a disk that takes nothing; an update only for one that is away. */
  #onFailure(wanted: WantedFile, error: unknown): void {
    this.#signal.throwIfAborted()
    if (isDiskPause(error) && (this.#record.update === undefined || isAway(error))) throw error
    this.#failed.set(wanted, error)
  }

  async #download(wanted: WantedFile): Promise<FileResult> {
    const { id, onExists, sequential, sourcePolicy } = this.#record
    const sources = bannedOf(this.#pool.views())
    const task: FileTask = {
      ...wanted,
      id,
      onExists,
      sequential,
      sourcePolicy,
      sources,
      size: null,
      bytesDone: 0
    }
    const mayHaveSome = wanted.isLarge && this.#tree?.isNew === false
    const onChange = (): void => {
      // A source of a single block counts before it has said whether it has that block.
      if (wanted.isLarge && job.isFed) this.#fedAt = steadyNow(this.#ports.clock)
      this.#ports.onChange()
    }
    const options: JobOptions = {
      flags: mayHaveSome ? Bitset.full(blockCount(wanted.size)).toBytes() : undefined,
      folder: {
        pool: this.#pool,
        manifest: manifestOf(wanted),
        log: wanted.isLarge ? this.#logOf(wanted) : undefined,
        patienceMs: FILE_PATIENCE_MS,
        placement: (this.#tree as Tree).placement
      }
    }
    const job: DownloadJob = new DownloadJob(task, { ...this.#ports, onChange }, options)
    this.#running.set(wanted, job)
    for (const [reader, block] of this.#readers.get(wanted.cid) ?? []) job.readAt(reader, block)
    try {
      return await job.run(this.#signal)
    } catch (error) {
      this.#cutBytes += job.bytesDone
      throw error
    } finally {
      this.#running.delete(wanted)
      for (const view of job.sources) this.#remember(view)
    }
  }

  /** Who lied about one file is not asked for another. */
  #remember({ peer, bytes, state }: SourceView): void {
    this.#given.set(peer, { peer, bytes: (this.#given.get(peer)?.bytes ?? 0) + bytes, rate: 0, state })
    if (isBan(state)) this.#pool.end(peer, state)
  }

  #done(wanted: WantedFile, result: FileResult): void {
    const file = this.#tree?.placement.onPlaced(wanted.target, result)
    if (file === undefined) return void this.#skipped.add(wanted)
    this.#total += file.manifest.size - wanted.size
    this.#record.size = this.#total
    this.#finishedBytes += file.manifest.size
    this.#fedAt = steadyNow(this.#ports.clock)
    this.#placed.set(wanted, file)
    this.#failed.delete(wanted)
    this.#small?.onServed(wanted.path)
    this.#logs.get(wanted)?.close()
    this.#logs.delete(wanted)
    this.#saveSometimes()
    this.#ports.onChange()
  }

  /** What a crash must not lose: that it is a folder, where it lies, and about how much of it is there. */
  #saveSometimes(): void {
    const now = steadyNow(this.#ports.clock)
    if (now - this.#savedAt < SAVE_EVERY_MS) return
    this.#savedAt = now
    this.#record.bytesDone = this.bytesDone
    // What cannot be saved now is saved at the end, or said there.
    this.#saving = this.#ports.store.save(this.#record).catch(() => undefined)
  }

  #readAt(wanted: WantedFile, reader: symbol, block: number): void {
    const { cid } = wanted
    const readers = this.#readers.get(cid) ?? new Map<symbol, number>()
    this.#readers.set(cid, readers.set(reader, block))
    this.#running.get(wanted)?.readAt(reader, block)
    // How it ends is told where it is waited for.
    if (!this.#isEnding) this.#once([wanted], () => this.#fetch(wanted)).catch(() => undefined)
  }

  /** @param first - what is wrong with one of `count` files */
  #ofMany(first: NodeError, count: number): NodeError {
    const all = this.#tree === undefined ? 0 : this.#tree.count + this.#tree.unread.length
    if (all < 2) return first
    const message = `${count} of ${all} files could not be downloaded: ${first.message}`
    return new NodeError({ ...first.fault, message }, { cause: first })
  }
}

function wantedFile(row: Row, target: string, firstNodes: ReadonlyMap<string, Uint8Array>): WantedFile {
  const { cid, size } = row.wanted as NonNullable<Row['wanted']>
  const isLarge = parseCid(cid).codec !== 'raw'
  const name = posix.basename(row.path)
  return {
    path: row.path,
    shown: shownPath(row.source),
    name,
    cid,
    size,
    isLarge,
    firstNode: firstNodes.get(cid),
    target
  }
}

function bytesOf(files: ReadonlyArray<{ size: number }>): number {
  return files.reduce((sum, { size }) => sum + size, 0)
}

/** Up to 1 GiB, the first node is the whole manifest. */
function manifestOf({ cid, firstNode }: WantedFile): Manifest | undefined {
  if (firstNode === undefined) return undefined
  const verifier = new ManifestVerifier(cid)
  try {
    verifier.add(firstNode)
    return verifier.done ? verifier.manifest(verifier.size ?? 0) : undefined
  } catch {
    // The file's own download meets the same flaw, and reports it.
    return undefined
  }
}

const isNoSource = (error: unknown): boolean => error instanceof NodeError && error.fault.code === 'no-source'
const isAway = (error: unknown): boolean => error instanceof NodeError && 'isAway' in error.fault
