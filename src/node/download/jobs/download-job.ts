/**
 * One run of one download: from a cid to a verified file under its final name.
 *
 *   finding ──manifest──▶ verifying what is on disk ──▶ downloading ──last block──▶ finished
 *      ▲                                                     │
 *      └──────────────── every source gone ──────────────────┘
 */

import { abortable } from '../../../base/abort.ts'
import { Bitset } from '../../../base/bitset.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { buildManifest, type Manifest } from '../../../content/index.ts'
import type { ReaderId } from '../../../swarm/index.ts'
import { type ServedFile, Swarm } from '../../../swarm/index.ts'
import type { FileTraits } from '../../../wire/file-message.ts'
import { NodeError, noSource } from '../../api/errors.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'
import type { BlockResponse, DownloadedFile, PartFile } from '../download-ports.ts'
import type { FileTask } from '../download-record.ts'
import type { JobPorts } from '../job-ports.ts'
import type { Placement } from '../placing/placement.ts'
import { BlockFetcher } from '../sources/block-fetcher.ts'
import { PieceLog } from '../sources/piece-log.ts'
import type { SourcePool } from '../sources/source-pool.ts'
import { mergeTraits } from '../sources/source-requests.ts'
import type { SourceView } from '../sources/source-state.ts'
import type { Job } from './job.ts'
import { reuseBlocks } from './reused-blocks.ts'
import { type Checkpoints, VerifiedBlocks, verifyAgain } from './verified-blocks.ts'

/** How often the swarm is looked after when nothing comes. */
const TICK_MS = 250
/** One for all: of a thousand small files a stack each would show. */
const ENDED = new Error('the download has ended')

export interface JobOptions {
  /** Blocks that an earlier run may have left; they are verified again. */
  flags?: Uint8Array | undefined
  checkpoints?: Checkpoints
  /** If the first node had all of it. */
  manifest?: Manifest | undefined
  /** From the first node: a file that does not fit is refused before its manifest is fetched. */
  size?: number | undefined
  /** For a file of a folder. The folder's job has checked the destination, and syncs its names. */
  folder?: {
    /** Other downloaders may follow it from before the file's turn. */
    log: PieceLog | undefined
    /** The run fails after this long without a source. */
    patienceMs: number
    placement: Placement
  }
}

/** The list of blocks is known, and what an earlier run left of them is verified. */
interface Fetch {
  manifest: Manifest
  part: PartFile
  blocks: VerifiedBlocks
  swarm: Swarm
}

type Phase = { step: 'finding' } | { step: 'verifying' } | ({ step: 'fetching' } & Fetch)

/** All of the file is in the part file, or was at its destination already. */
type Complete = Pick<Fetch, 'manifest' | 'part'> | DownloadedFile

export class DownloadJob implements Job {
  readonly #task: Readonly<FileTask>
  readonly #ports: JobPorts
  readonly #ended = new AbortController()
  readonly #complete = Promise.withResolvers<Complete>()
  readonly #fetcher: BlockFetcher
  readonly pool: SourcePool
  readonly #options: JobOptions
  readonly #readers = new Map<ReaderId, number>()
  #phase: Phase = { step: 'finding' }
  #preparing: Promise<void> | undefined
  #log: PieceLog | undefined
  #opening: Promise<PartFile | undefined> | undefined
  #placement: Placement | undefined
  /** Where the file belongs: beside the requested path if an update finds a conflict. */
  #target: string
  #traits: FileTraits = {}
  #size: number | null
  #bytesDone: number
  #fedAt: number
  readonly #startedAt: number
  #firstBlockAt: number | undefined

  constructor(task: Readonly<FileTask>, pool: SourcePool, ports: JobPorts, options: JobOptions) {
    this.#task = task
    this.#options = options
    this.#ports = ports
    this.#placement = options.folder?.placement
    this.#target = task.target
    this.#size = task.size
    this.#bytesDone = task.bytesDone
    this.#startedAt = ports.clock.steadyNow()
    this.#fedAt = this.#startedAt
    this.#fetcher = new BlockFetcher(task.cid, pool, {
      ...ports,
      isInFolder: options.folder !== undefined,
      onSize: size => void this.#open(size).catch(this.#complete.reject),
      onManifest: verifier => this.#prepareOnce(verifier.size, verifier.manifest(verifier.size ?? 0)),
      onFault: this.#complete.reject
    })
    this.pool = pool
    this.#complete.promise.catch(() => undefined)
  }

  /** Flags as they were saved last, for the next run. */
  get flags(): Uint8Array | undefined {
    return this.#fetch?.blocks.flags.toBytes() ?? this.#options.flags
  }

  get state(): 'finding' | 'verifying' | 'downloading' {
    const phase = this.#phase
    if (phase.step !== 'fetching') return phase.step
    // The last source may be gone while the file is being put in its place.
    return this.isFed || phase.swarm.isDone ? 'downloading' : 'finding'
  }

  /** Once the run is planned. */
  get placement(): Placement | undefined {
    return this.#placement
  }

  /** How it ends is decided. */
  get isEnding(): boolean {
    return this.#ended.signal.aborted
  }

  get bytesDone(): number {
    return this.#bytesDone
  }

  get bytesPending(): number {
    return this.#fetcher.bytesPending
  }

  get rate(): number {
    return this.#fetcher.rate
  }

  get sources(): SourceView[] {
    return this.pool.views()
  }

  get hasSource(): boolean {
    return this.pool.count > 0 && this.#fetch?.swarm.canProgress !== false
  }

  /** It has a source with something to give, or needs none right now. */
  get isFed(): boolean {
    return this.#phase.step === 'verifying' || this.hasSource
  }

  get isBusy(): boolean {
    return (
      this.isEnding ||
      this.#phase.step === 'verifying' ||
      this.#readers.size > 0 ||
      this.#fetch?.swarm.isBusy === true
    )
  }

  /** It can do nothing until it gets a turn at one of its sources. */
  get isHeld(): boolean {
    return this.#fetcher.isHeld
  }

  usefulPeers(expected: readonly PeerKey[]): PeerKey[] {
    const remaining = this.pool.remaining(expected)
    return this.isEnding ? [] : (this.#fetch?.swarm.usefulPeers(remaining) ?? remaining)
  }

  /** When it last had a source, or began, by `steadyNow`. */
  get fedAt(): number {
    return this.#fedAt
  }

  /** How much longer it has been receiving blocks than it took to get the first one, ms. */
  get gainMs(): number {
    const first = this.#firstBlockAt
    return first === undefined ? 0 : this.#ports.clock.steadyNow() - first - (first - this.#startedAt)
  }

  /** Why it has none. */
  get trouble(): NodeError {
    return noSource(this.#task.name, this.pool.trouble, this.pool.owner)
  }

  /** Somebody reads from `block` on, until `endReading`: it is fetched before all else. */
  readAt(reader: ReaderId, block: number): void {
    this.#readers.set(reader, block)
    this.#fetch?.swarm.readAt(reader, block)
    this.#fetcher.pump()
  }

  endReading(reader: ReaderId): void {
    this.#readers.delete(reader)
    this.#fetch?.swarm.endReading(reader)
    this.#fetcher.pump()
  }

  /** Its verified blocks, for another downloader, which becomes a source in turn. */
  follow(follower: PeerKey): PieceLog | undefined {
    if (this.#log !== undefined) this.pool.joinGuest(follower, true)
    return this.#log
  }

  /** What is verified, for others to fetch. */
  served(): ServedFile | undefined {
    const [{ cid, name }, size] = [this.#task, this.#size]
    if (this.#fetch === undefined || size === null) return undefined
    const { manifest, blocks, part } = this.#fetch
    return {
      root: cid,
      name,
      size,
      blocks: manifest.blocks,
      has: block => blocks.flags.has(block),
      ...this.#traits,
      innerNodes: async () => manifest.innerNodes,
      read: block => part.read(block)
    }
  }

  /**
   * Runs until the file is in its place.
   *
   * @throws NodeError `no-source`, `bad-content`, `disk`, `conflict`; or the reason of `signal`
   */
  async run(signal: AbortSignal): Promise<DownloadedFile> {
    const cancelTimer = this.#ports.clock.timers.every(TICK_MS, () => this.#tick(), KEEP_ALIVE)
    const working = this.#work()
    try {
      const complete = await abortable(this.#complete.promise, signal)
      await this.#stop(working)
      const result = await this.#finish(complete)
      if (this.#options.folder !== undefined) return result
      await this.#placement?.finish()
      return { ...result, updated: this.#placement?.report() }
    } finally {
      cancelTimer()
      if (this.#options.folder === undefined) this.#log?.close()
      await this.#stop(working)
      await this.#opening?.then(part => part?.close()).catch(() => undefined)
    }
  }

  get #fetch(): Fetch | undefined {
    return this.#phase.step === 'fetching' ? this.#phase : undefined
  }

  #setSize(size: number): void {
    this.#size = size
    if (this.#options.folder === undefined) this.#ports.progress.note({ size })
  }

  async #work(): Promise<void> {
    const kept = this.#options.manifest ?? (await this.#options.checkpoints?.manifest())
    // What goes wrong with it ends the run by itself.
    if (kept !== undefined) await this.#prepareOnce(kept.size, kept).catch(() => undefined)
    else if (this.#options.size !== undefined)
      await this.#open(this.#options.size).catch(this.#complete.reject)
    if (!this.isEnding) this.#fetcher.start()
  }

  async #stop(working: Promise<void>): Promise<void> {
    this.#ended.abort(ENDED)
    await working
    await this.pool.close()
    await this.#preparing?.catch(() => undefined)
    await this.#fetch?.blocks.flush()
  }

  async #finish(complete: Complete): Promise<DownloadedFile> {
    const [{ id }, size] = [this.#task, this.#size]
    const { files } = this.#ports
    const [target, placement] = [this.#target, this.#placement as Placement]
    if ('outcome' in complete) {
      await files.remove({ id, target })
      return complete
    }
    const { manifest, part } = complete
    placement.announce([target])
    const how = await placement.makeWay(target, this.#traits)
    const { path, placed, stamp } = await part.finish(size ?? 0, how.onExists, how.traits)
    if (!placed) await files.remove({ id, target })
    const result: DownloadedFile = {
      path,
      stamp,
      manifest: manifest.blocks === 1 ? buildManifest(manifest.digests, size ?? 0) : manifest,
      outcome: placed ? 'written' : 'skipped'
    }
    if (this.#options.folder === undefined) placement.onPlaced(target, result)
    return result
  }

  #tick(): void {
    const now = this.#ports.clock.steadyNow()
    this.pool.retry()
    this.#fetcher.pump()
    // A rate that falls is news, too.
    if (this.state === 'downloading') this.#ports.onChange()
    this.#fetch?.blocks.tick(now)
    if (this.isFed) this.#fedAt = now
    else if (now - this.#fedAt >= (this.#options.folder?.patienceMs ?? Infinity))
      this.#complete.reject(this.trouble)
  }

  #prepareOnce(size: number | null, manifest: Manifest): Promise<void> {
    this.#preparing ??= this.#prepare(size, manifest)
    return this.#preparing
  }

  /** @param size - bytes of the file; of one with a single block they are known when that has come */
  async #prepare(size: number | null, manifest: Manifest): Promise<void> {
    try {
      const part = await this.#open(size)
      if (part === undefined) throw new Error('the file already exists')
      if (size !== null) this.#setSize(size)
      const flags = await this.#verifyPart(part, manifest)
      const { sequential } = this.#task
      const { random } = this.#ports
      const { checkpoints } = this.#options
      if (size !== null) await checkpoints?.saveManifest(manifest)
      const save = async (bytes: Uint8Array): Promise<void> => await checkpoints?.saveFlags(bytes)
      const blocks = new VerifiedBlocks(flags, save, this.#complete.reject)
      await this.#reuse({ manifest, part, blocks })
      const swarm = new Swarm({ blocks: manifest.blocks, done: flags, sequential }, random)
      for (const [reader, block] of this.#readers) swarm.readAt(reader, block)
      const fetch: Fetch = { manifest, part, blocks, swarm }
      this.#phase = { step: 'fetching', ...fetch }
      this.#log = this.#options.folder?.log ?? new PieceLog(manifest.blocks)
      for (let block = 0; block < flags.size; block++) if (flags.has(block)) this.#log.add(block)
      this.#fetcher.begin({
        swarm,
        blocks: manifest.blocks,
        size,
        keep: (block, answer) => this.#keep(fetch, block, answer)
      })
      this.#ports.onChange()
      if (swarm.isDone) this.#complete.resolve(fetch)
    } catch (error) {
      this.#complete.reject(error)
      throw error
    }
  }

  /** A complete local copy is a source instead. */
  async #reuse(fetch: Omit<Fetch, 'swarm'>): Promise<void> {
    const [{ cid }, target] = [this.#task, this.#target]
    const { manifest, blocks } = fetch
    if (manifest.blocks === 1 || (await this.#ports.own(cid)) !== undefined) return
    const keep = (block: number, bytes: Uint8Array<ArrayBuffer>): Promise<boolean> =>
      this.#keep(fetch, block, { kind: 'block', bytes })
    await this.#verifying(
      reuseBlocks({ manifest, target, done: blocks.flags }, { ...this.#ports, keep }, this.#ended.signal)
    )
  }

  /** Makes sure that there is room, and a file to write to; undefined when the file itself is in the place. */
  #open(size: number | null): Promise<PartFile | undefined> {
    this.#opening ??= this.#openOnce(size)
    return this.#opening
  }

  async #openOnce(size: number | null): Promise<PartFile | undefined> {
    const { id, key } = this.#task
    const { files } = this.#ports
    const isAlone = this.#options.folder === undefined
    const found = isAlone ? await this.#verifying(this.#plan(size)) : undefined
    if (found === undefined) {
      // The size of a single block is unknown, and the reserve covers it.
      if (isAlone) await this.#ports.reserve((size ?? 1) - this.#bytesDone)
      return await files.open({ id, target: this.#target, key, size: size ?? undefined })
    }
    this.#setSize(found.manifest.size)
    this.#bytesDone = found.manifest.size
    this.#complete.resolve(found)
    return undefined
  }

  /** @returns the result, if nothing has to be fetched */
  async #plan(size: number | null): Promise<DownloadedFile | undefined> {
    const { name, target, onExists } = this.#task
    // Better now than when all of it has come: waiting does not help.
    if (onExists === 'overwrite' && (await this.#ports.files.stat(target))?.isFolder) {
      const message = `${target} is a folder and cannot be overwritten by a file`
      throw new NodeError({ code: 'conflict', message })
    }
    const placement = await this.#ports.plan({ size })
    this.#placement = placement
    const [[missing], [there], [failure]] = [placement.missing(), placement.files(), placement.failures()]
    if (failure !== undefined) throw failure
    this.#target = missing?.target ?? target
    if (missing !== undefined) return undefined
    if (there !== undefined) return { path: there.placed, manifest: there.manifest, outcome: 'found' }
    throw new NodeError({
      code: 'conflict',
      message: `${name} is excluded from updates; use --on-exists instead of --update`
    })
  }

  /** Which blocks an earlier run left in the part file. */
  async #verifyPart(part: PartFile, manifest: Manifest): Promise<Bitset> {
    let verifiedBytes = 0
    const onBlock = (bytes: number): void => {
      if (manifest.blocks === 1) this.#setSize(bytes)
      verifiedBytes += bytes
      this.#ports.onChange()
    }
    const saved = this.#options.flags
    const flags =
      saved === undefined
        ? new Bitset(manifest.blocks)
        : await this.#verifying(verifyAgain(part, manifest, saved, onBlock, this.#ended.signal))
    // Until then it is told what the earlier run had.
    this.#bytesDone = verifiedBytes
    return flags
  }

  async #verifying<T>(work: Promise<T>): Promise<T> {
    this.#phase = { step: 'verifying' }
    this.#ports.onChange()
    try {
      return await work
    } finally {
      this.#phase = { step: 'finding' }
    }
  }

  /** Verifies a block and writes it. False: its bytes are wrong. */
  async #keep(
    { manifest, part, blocks }: Omit<Fetch, 'swarm'>,
    block: number,
    { bytes, traits: stated }: Extract<BlockResponse, { kind: 'block' }>
  ): Promise<boolean> {
    const { length } = bytes
    const traits = this.#task.key === undefined ? stated : { ...stated, private: true }
    if (traits?.private && !this.#traits.private) await part.makePrivate()
    if (!(await part.write(block, bytes, manifest.digest(block)))) return false
    if (blocks.flags.has(block)) return true
    this.#traits = mergeTraits(this.#traits, traits)
    if (manifest.blocks === 1) this.#setSize(length)
    const now = this.#ports.clock.steadyNow()
    this.#bytesDone += length
    this.#fedAt = now
    if (this.#fetch !== undefined) this.#firstBlockAt ??= now
    blocks.add(block, length, now)
    this.#log?.add(block)
    this.#ports.onChange()
    if (blocks.isComplete) this.#complete.resolve({ manifest, part })
    return true
  }
}
