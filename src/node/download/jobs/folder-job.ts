/**
 * One run of the download of a folder: lists the tree, then fetches its files, some at a time. Files of one block come in
 * groups, as one swarm; the others, and what did not come that way, are downloads of their own.
 *
 *   finding ──all folders read──▶ downloading ──last file──▶ finished
 */

import { basename, dirname, join, relative, sep } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { Bitset } from '../../../base/bitset.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { blockCount, type Manifest, ManifestVerifier } from '../../../content/index.ts'
import type { ServedFile, SourceView } from '../../../swarm/index.ts'
import { blockedContent, isDiskPause, listed, NodeError, noSource } from '../../api/errors.ts'
import { servedFolder } from '../../holdings/verified-folder.ts'
import type { FolderFile } from '../../share/share-ports.ts'
import { ChangeSignal } from '../../timing/change-signal.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { TaskLanes } from '../../timing/task-lanes.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { FileResult, FolderResult, JobPorts, SmallFile } from '../download-ports.ts'
import type { DownloadRecord, FileTask } from '../download-record.ts'
import { type FoundFile, withoutNumber } from '../earlier-versions.ts'
import { appendFetched, loadFetched } from '../fetched-journal.ts'
import { nativePath } from '../native-path.ts'
import { type FetchedFile, servedFrom } from '../sources/fetched-file.ts'
import { PieceLog } from '../sources/piece-log.ts'
import { withTraits } from '../sources/source-answers.ts'
import { bannedOf, isBan, SourcePool } from '../sources/source-pool.ts'
import { SwarmRunner } from '../sources/swarm-runner.ts'
import { DownloadJob, type JobOptions } from './download-job.ts'
import { existingCopy } from './existing-copy.ts'
import { type ListedFile, type Listing, listFolder, renamedIn } from './folder-listing.ts'
import { readFolder } from './folder-reader.ts'
import { wantedBy } from './only-patterns.ts'
import { groupsOf, type Leaf, leafOf, SmallFiles } from './small-files.ts'

/** Groups of small files written at once. Each keeps all its files open until they are synced. */
const CONCURRENT_GROUPS = 3
const TICK_MS = 250
/** Small files that no source of the folder offers for this long are looked for one by one, ms. */
const SWARM_PATIENCE_MS = 3_000
/** Downloads of single files at once: they share the line. */
const CONCURRENT_FILES = 8
/** Folders whose names are synced at once. */
const CONCURRENT_SYNCS = 4
const CONCURRENT_STATS = 32
/** A file that nobody gives for so long makes room for others, and is tried again when these are there, ms. */
const FILE_PATIENCE_MS = 30_000
/** Pause before files that nobody gave are tried again, ms. */
const RETRY_PAUSE_MS = 10_000
/** A file modified this recently could be written again without a new date, ms: with dates in whole seconds (FAT), and otherwise. */
const RACY_MS = { coarse: 2_000, fine: 20 }
/** How often its record is saved while it runs, ms. */
const SAVE_EVERY_MS = 2_000

interface WantedFile extends ListedFile {
  /** Where it is to lie. */
  target: string
}

type Saved = Pick<ListedFile, 'path' | 'shown'> & { placed: string }

/** The folder once it is listed, and has its place. */
interface Tree extends Listing {
  path: string
  /** It was made just now: nothing is in it that was not fetched in this run. */
  isNew: boolean
  /** All that is wanted of it. */
  files: WantedFile[]
  /** Their normalised targets, if the folder existed. */
  targets: ReadonlySet<string>
}

export class FolderJob {
  readonly #record: DownloadRecord
  readonly #ports: JobPorts
  readonly #pool: SourcePool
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
  /** Cids that sources delivered in earlier runs. */
  #fetchedBefore = new Set<string>()
  /** Files that did not come, with why. */
  readonly #failed = new Map<WantedFile, unknown>()
  readonly #readers = new Map<string, Map<symbol, number>>()
  readonly #given = new Map<PeerKey, SourceView>()
  /** Folders into which files or folders came. */
  readonly #filled = new Set<string>()
  #tree: Tree | undefined
  readonly #ended = new AbortController()
  #signal = this.#ended.signal
  #isEnding = false
  #total = 0
  #finishedBytes = 0
  /** Verified bytes of files whose run was cut short. */
  #cutBytes = 0
  #fedAt: number
  /** Files that are being compared with what is there. */
  #hashing = 0
  #savedAt = 0
  #saving: Promise<void> = Promise.resolve()

  constructor(record: DownloadRecord, ports: JobPorts) {
    this.#record = record
    this.#ports = ports
    this.#fedAt = ports.clock.now()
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
    return this.#tree === undefined ? 'finding' : 'downloading'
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

  /** When anything last came, or it began; ms since the epoch. */
  get fedAt(): number {
    return this.#hashing > 0 || this.#running.values().some(job => job.isFed)
      ? this.#ports.clock.now()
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
    // With unread subfolders the groups are not those of other downloaders.
    if (cid === this.#record.cid && this.#tree?.unread.length === 0) {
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
    const timer = setInterval(() => this.#tick(), TICK_MS)
    files.expectSmall()
    try {
      let tree = await this.#list({ skipMissing: true })
      await this.#fetchAll(tree)
      if (tree.unread.length > 0) {
        // Everything available is saved. Wait for the rest, then continue as a resumed download does.
        tree = await this.#list({ skipMissing: false })
        await this.#fetchAll(tree)
      }
      const { path, isNew } = tree
      await this.#checkPlaced()
      const updated = await this.#ports.update?.finish(
        [...this.#placed].map(([{ target }, { placed }]) => ({ target, path: placed }))
      )
      const emptyFolders = await this.#makeEmptyFolders(tree)
      // A run that was killed may have left some of files that are there now.
      if (!isNew) await files.removeIn({ id: this.#record.id, folder: path })
      await forEachLimit([...this.#filled], CONCURRENT_SYNCS, files.syncFolder)
      this.#record.size = this.#finishedBytes
      return { ...this.#result(tree, emptyFolders), updated }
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

  /** A long download gives other programs time to touch its first files. @throws NodeError `incomplete` */
  async #checkPlaced(): Promise<void> {
    const { files, clock } = this.#ports
    const changed: string[] = []
    const unstamped = [...this.#placed.values()].filter(({ stamp }) => stamp === undefined)
    await forEachLimit(unstamped, CONCURRENT_STATS, async file => {
      const { placed, manifest, placedAt } = file
      this.#signal.throwIfAborted()
      this.#fedAt = clock.now()
      const before = clock.now()
      const there = await files.stat(placed)
      const racyMs = (there?.mtimeMs ?? 0) % 1_000 === 0 ? RACY_MS.coarse : RACY_MS.fine
      if (there !== undefined && Math.abs(there.mtimeMs - before) > racyMs) file.stamp = there.stamp
      if (there?.size === manifest.size && there.mtimeMs < placedAt + 1) return
      // A later date alone proves nothing: the disk may have its own clock.
      this.#hashing++
      const now = await files.manifestOf(placed, manifest.size, this.#signal).finally(() => this.#hashing--)
      if (now?.root !== manifest.root) changed.push(placed)
    })
    if (changed.length === 0) return
    const message = `${listed(changed.sort())} changed or disappeared on this disk during the download; get it again`
    throw new NodeError({ code: 'incomplete', message })
  }

  /** @returns where each one is */
  async #makeEmptyFolders({ path, folders }: Tree): Promise<Saved[]> {
    const made: Saved[] = []
    for (const folder of folders.filter(({ isEmpty }) => isEmpty)) {
      if (this.#ports.update?.isProtected(join(path, folder.path))) continue
      this.#signal.throwIfAborted()
      made.push({
        ...folder,
        placed: (await this.#ports.files.openFolder(nativePath(`${path}/${folder.path}`))).path
      })
    }
    return made
  }

  #result(tree: Tree, emptyFolders: readonly Saved[]): FolderResult {
    const renamed = new Map(renamedIn(tree, tree.path).map(each => [each.name, each]))
    const files = [...this.#placed].map(([{ shown }, file]) => ({ ...file, shown }))
    for (const { path, shown, placed } of [...files, ...emptyFolders])
      if (basename(path) !== basename(placed))
        renamed.set(shown, { name: shown, path: placed, reason: 'exists' })
    return {
      path: tree.path,
      files,
      emptyFolders: emptyFolders.map(({ placed }) => placed.slice(tree.path.length + 1).replaceAll(sep, '/')),
      nodes: tree.nodes,
      renamed: [...renamed.values()],
      skipped: [...this.#skipped].map(({ target }) => target)
    }
  }

  /** Lets a later run tell its own files from those that merely have a cid that the folder names. */
  async #noteFetched(files: readonly WantedFile[]): Promise<void> {
    const { store, onError } = this.#ports
    const fetched = files.map(({ cid, target }) => ({ cid, path: target }))
    await appendFetched(store, this.#record.id, 'fetched', fetched).catch(error => onError?.(error))
  }

  async #list({ skipMissing }: { skipMissing: boolean }): Promise<Tree> {
    const { files, store, own, update, onChange } = this.#ports
    const read = (cid: string) =>
      readFolder(cid, this.#pool, own, {
        signal: this.#signal,
        // An update must know everything before it removes anything.
        isOptional: skipMissing && cid !== this.#record.cid && update === undefined
      })
    const listing = await listFolder(this.#record, read, files)
    const wanted = listing.files
    this.#fetchedBefore = new Set(
      (await loadFetched(store, this.#record.id, 'fetched')).map(({ cid }) => cid)
    )
    this.#total = wanted.reduce((sum, { size }) => sum + size, 0)
    this.#record.size = this.#total
    if (listing.isFiltered) this.#record.filtered = true
    this.#record.unmatched = listing.unmatched.length > 0 ? listing.unmatched : undefined
    const { privateFolders } = listing
    const folder = await files.openFolder(
      this.#record.path ?? this.#record.target,
      privateFolders.includes('')
    )
    await this.#beginUpdate(folder.path, listing)
    for (const path of privateFolders.map(inside => join(folder.path, inside)))
      if (!update?.isProtected(path)) await files.openFolder(path, true)
    const tree = {
      ...listing,
      ...folder,
      targets: new Set(folder.isNew ? [] : wanted.map(({ path }) => join(folder.path, path))),
      files: wanted.map(file => ({ ...file, target: nativePath(`${folder.path}/${file.path}`) }))
    }
    this.#tree = tree
    this.#small = new SmallFiles(listing.allFiles.filter(({ isLarge }) => !isLarge))
    for (const earlier of [this.#wanted, this.#placed, this.#skipped]) earlier.clear()
    this.#finishedBytes = 0
    for (const file of tree.files) if (!this.#wanted.has(file.cid)) this.#wanted.set(file.cid, file)
    this.#record.path = folder.path
    this.#saveSometimes()
    onChange()
    return tree
  }

  async #beginUpdate(root: string, { files, allFiles, folders, only }: Listing): Promise<void> {
    const { update } = this.#ports
    if (update === undefined) return
    const wanted = new Set(files)
    const next = new Map(
      allFiles.map(file => [join(root, file.path), wanted.has(file) ? file.cid : undefined])
    )
    this.#hashing++
    const matches = wantedBy(only)
    const isWanted = (path: string): boolean => {
      if (only === undefined) return true
      const inside = relative(root, withoutNumber(path)).replaceAll(sep, '/')
      return matches(inside, inside)
    }
    await update
      .begin(root, next, { folders: folders.map(({ path }) => join(root, path)), isWanted })
      .finally(() => this.#hashing--)
  }

  /** What nobody gives is tried again when all others are there, for ever. */
  async #fetchAll({ files: wanted, unread }: Tree): Promise<void> {
    for (const file of wanted)
      if (this.#ports.isBlocked?.(file.cid)) this.#failed.set(file, blockedContent(file.shown))
    const small = wanted.filter(file => !file.isLarge && !this.#failed.has(file))
    await forEachLimit(groupsOf(small), CONCURRENT_GROUPS, group =>
      this.#once(group, left => this.#takeLocal(left))
    )
    await this.#runSwarm(small, unread.length === 0)
    let left = wanted.filter(file => this.#isMissing(file))
    for (;;) {
      await forEachLimit(left, CONCURRENT_FILES, file => this.#once([file], () => this.#fetch(file)))
      left = [...this.#failed].flatMap(([file, error]) => (isNoSource(error) ? file : []))
      if (left.length === 0) break
      await wait(RETRY_PAUSE_MS, undefined, { signal: this.#signal })
      for (const file of left) this.#failed.delete(file)
    }
    const [first] = this.#failed.values()
    if (first !== undefined) throw first instanceof NodeError ? this.#ofMany(first, this.#failed.size) : first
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

  /** Finds the small files that are in their place already, and copies those that this node has elsewhere. */
  async #takeLocal(wanted: readonly WantedFile[]): Promise<void> {
    const { own, onError } = this.#ports
    const leaves = new Map<WantedFile, Leaf>()
    const take = async (file: WantedFile): Promise<void> => {
      const local = (await this.#isThere(file)) ? undefined : await own(file.cid)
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
    const { clock, random } = this.#ports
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
    for (let fedAt = clock.now(); !plan.swarm.isDone && !plan.swarm.isRefused; ) {
      if (plan.swarm.canProgress) fedAt = clock.now()
      else if (clock.now() - fedAt >= SWARM_PATIENCE_MS) return
      using limit = timeLimit(TICK_MS, this.#signal)
      await this.#changes.after(this.#changes.count, limit.signal)
      this.#signal.throwIfAborted()
    }
  }

  async #place(wanted: readonly WantedFile[], leaves: ReadonlyMap<WantedFile, Leaf>): Promise<void> {
    if (wanted.length === 0) return
    const { files, update } = this.#ports
    const { id, onExists } = this.#record
    await this.#noteFetched(wanted)
    const batch: SmallFile[] = []
    for (const file of wanted) {
      const { bytes, traits } = leaves.get(file) as Leaf
      batch.push({
        id,
        target: file.target,
        bytes,
        onExists,
        traits,
        ...(await update?.makeWay(file.target, traits))
      })
    }
    for (const [i, answer] of (await files.place(batch)).entries()) {
      const file = wanted[i] as WantedFile
      const { manifest } = leaves.get(file) as Leaf
      if (answer instanceof NodeError) this.#onFailure(file, answer)
      else this.#done(file, { path: answer.path, manifest, outcome: answer.placed ? 'written' : 'skipped' })
    }
  }

  async #fetch(wanted: WantedFile): Promise<void> {
    try {
      if (!(await this.#isThere(wanted))) this.#done(wanted, await this.#download(wanted))
    } catch (error) {
      this.#onFailure(wanted, error)
    }
  }

  /** The other files go on, unless the disk takes nothing: it will be no better for the next one. */
  #onFailure(wanted: WantedFile, error: unknown): void {
    this.#signal.throwIfAborted()
    if (isDiskPause(error)) throw error
    this.#failed.set(wanted, error)
  }

  /** Of an earlier run, or somebody's own. Another file that is to be skipped counts, too, but is not one of the folder. */
  async #isThere(wanted: WantedFile): Promise<boolean> {
    const tree = this.#tree
    if (tree?.isNew !== false) return false
    const { files, update, earlier } = this.#ports
    const { onExists } = this.#record
    const change = update?.changeOf(wanted.target)
    const path = update?.keptAt(wanted.target, wanted.cid)
    const kept = path === undefined ? undefined : await earlier?.inspect(path)
    if (path !== undefined && kept)
      this.#finish(wanted, { path, manifest: kept.manifest, outcome: 'found' }, kept)
    if (change === 'skip') this.#skipped.add(wanted)
    if (kept || change === 'skip' || change === 'replace') return change !== 'replace'
    const options = { signal: this.#signal, isReserved: (path: string) => tree.targets.has(path) }
    this.#hashing++
    const found = await existingCopy({ ...wanted, onExists }, files, options).finally(() => this.#hashing--)
    if (found !== undefined) this.#finish(wanted, found)
    else if (onExists === 'skip' && (await files.stat(wanted.target)) !== undefined) this.#skipped.add(wanted)
    return found !== undefined || this.#skipped.has(wanted)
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
      if (wanted.isLarge && job.isFed) this.#fedAt = this.#ports.clock.now()
      this.#ports.onChange()
    }
    const options: JobOptions = {
      flags: mayHaveSome ? Bitset.full(blockCount(wanted.size)).toBytes() : undefined,
      folder: {
        pool: this.#pool,
        manifest: manifestOf(wanted),
        log: wanted.isLarge ? this.#logOf(wanted) : undefined,
        patienceMs: FILE_PATIENCE_MS,
        onFetched: () => this.#noteFetched([wanted])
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
    const { target } = wanted
    const rootLength = target.length - wanted.path.length - 1
    for (let at = dirname(target); at.length >= rootLength; at = dirname(at)) this.#filled.add(at)
    if (result.outcome === 'skipped') this.#skipped.add(wanted)
    else this.#finish(wanted, result)
  }

  #finish(wanted: WantedFile, { path: placed, manifest, outcome }: FileResult, kept?: FoundFile): void {
    const wasDownloaded = kept?.isUnedited === true
    const wasFetched =
      this.#fetchedBefore.has(wanted.cid) || this.#ports.earlier?.hasFetched(placed, wanted.cid) === true
    const wasThere = outcome === 'found' && !wasFetched
    this.#total += manifest.size - wanted.size
    this.#record.size = this.#total
    this.#finishedBytes += manifest.size
    this.#fedAt = this.#ports.clock.now()
    // An edit after it was examined must not pass for the download's own writing.
    const placedAt = kept?.checkedAt ?? this.#fedAt
    this.#placed.set(wanted, {
      path: wanted.path,
      placed,
      manifest,
      placedAt,
      wasThere,
      wasDownloaded,
      stamp: kept?.stamp
    })
    this.#failed.delete(wanted)
    if (!wasThere) this.#small?.onServed(wanted.path)
    this.#logs.get(wanted)?.close()
    this.#logs.delete(wanted)
    this.#saveSometimes()
    this.#ports.onChange()
  }

  /** What a crash must not lose: that it is a folder, where it lies, and about how much of it is there. */
  #saveSometimes(): void {
    const now = this.#ports.clock.now()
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
    const all = this.#tree === undefined ? 0 : this.#tree.files.length + this.#tree.unread.length
    if (all < 2) return first
    const message = `${count} of ${all} files could not be fetched: ${first.message}`
    return new NodeError({ ...first.fault, message }, { cause: first })
  }
}

/** Up to 1 GiB, the first node is the whole manifest. */
function manifestOf({ cid, firstNode }: ListedFile): Manifest | undefined {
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
