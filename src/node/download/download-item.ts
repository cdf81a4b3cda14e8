/**
 * One download as it is listed: its record, its run if it runs, and those who watch it.
 */

import { Bitset } from '../../base/bitset.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { asReason, type Problem, type Reason, withReason } from '../../base/reasons.ts'
import { blockCount, parseCid } from '../../content/index.ts'
import type { ServedFile } from '../../swarm/index.ts'
import type { Download, DownloadSource, GetEvent } from '../api/api.ts'
import { NodeError, noSource, onlyFiles } from '../api/errors.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { sleep } from '../timing/timers.ts'
import type { DiskPause } from './disk-pause.ts'
import type { DownloadResult } from './download-ports.ts'
import {
  type DownloadRecord,
  type DownloadRequest,
  identityOf,
  remotePathOf,
  updateOf
} from './download-record.ts'
import type { JobPorts } from './job-ports.ts'
import { DownloadJob } from './jobs/download-job.ts'
import { FolderJob } from './jobs/folder-job.ts'
import type { Job } from './jobs/job.ts'
import { RootJob } from './jobs/root-job.ts'
import { checkpointsOf, flaggedBytes } from './jobs/verified-blocks.ts'
import { piecesOf } from './pieces.ts'
import type { Placement } from './placing/placement.ts'
import { RecentRate } from './recent-rate.ts'
import { type FetchedFile, servedFrom } from './sources/fetched-file.ts'
import { SourcePool } from './sources/source-pool.ts'
import { hasEnded, isBanned, isRefusal, listedSource, stateOf } from './sources/source-state.ts'

/** Sources that are remembered of a download: those that gave most. */
const MAX_SOURCES = 64
/** Peers that a waiting download names. */
const MAX_AWAITED = 3
/** Pause between two progress events of one download, ms. */
const PROGRESS_MS = 250
/** Each event lists all sources, so in a crowd the pause is this long for each of them, ms. */
const PROGRESS_MS_PER_SOURCE = 50
/** How often it is looked whether it still gets anywhere when there is no news, ms. */
const LOOK_MS = 500
/** For another source to be found when there is no way to those that are known, ms. The download goes on looking. */
const CUT_OFF_MS = 3_000

export interface Finished {
  result: DownloadResult
  placement: Placement
}

/** A file or folder that other downloaders can fetch. */
export interface Offer {
  served: ServedFile
  /** Of a file that is complete. */
  path?: string | undefined
}

export class DownloadItem {
  readonly record: DownloadRecord
  job: Job | undefined
  /** Settles when what its last run came to is told. */
  work: Promise<void> = Promise.resolve()
  /** From when a run begins until what it came to is told. */
  isRunning = false
  /** Its run only has to record the result, and takes no place in the queue. */
  hasArrived = false
  /** When its last run began, by `steadyNow`. */
  startedAt = -Infinity
  /** Since when it waits only for peers at which other downloads have found no source. */
  strandedAt: number | undefined
  /** No connected peer is expected to have it. */
  lacksSource = false
  /** The peers that may have it. `key` is equal for equal peers. */
  candidates: { peers: readonly PeerKey[]; key: string } = { peers: [], key: '' }
  /** Those whose places it takes or waits for. */
  peers: readonly PeerKey[] = []
  /** When one of its sources was last seen delivering to another download, by `steadyNow`. */
  inLineAt = -Infinity
  /** When the owner of its place was last asked for it, by `steadyNow`. */
  askedAt = -Infinity
  /** Why that owner no longer has it. */
  remotePathProblem: Problem | undefined
  /** Its place has other content than its cid. */
  isOutdated = false
  /** It is finished, but was not at its path when that was last checked. */
  isMissing = false
  /** Callers that wait for its end. */
  watchers = 0
  /** Set while it waits for the disk. */
  diskPause: DiskPause | undefined
  /** Runs that the disk has ended since somebody resumed it last. */
  diskFaults = 0
  /** It goes on for readers only, and was on the list before they came. */
  isKept = false
  /** It does not resume by itself in this run. */
  isDormant = false
  /** The disk is not mounted, as opposed to full or broken. */
  isDiskAway = false
  /** Of a finished replica, until its owner takes it. */
  result: DownloadResult | undefined
  /** Why it failed, for those who watch. */
  failure: unknown
  /** As `job`, but it stays while the result is being recorded and reshared. */
  servingJob: DownloadJob | FolderJob | undefined
  #flags: Uint8Array | undefined
  /** Where somebody reads. */
  #readers = new Map<symbol, number>()
  #halt = new AbortController()
  readonly #secret = new AbortController()
  #running: Promise<unknown> = Promise.resolve()
  readonly changes = new ChangeSignal()
  #ended = Promise.withResolvers<void>()
  #lastFedAt = -Infinity
  #toldAt = 0
  #shownSources = 0
  readonly #recentRate = new RecentRate()
  readonly #nicknameOf: JobPorts['nicknameOf']

  constructor(record: DownloadRecord, flags: Uint8Array | undefined, nicknameOf?: JobPorts['nicknameOf']) {
    this.record = record
    this.#nicknameOf = nicknameOf
    this.#flags = flags
    this.setCandidates([])
    if (record.finish === 'keep-private') this.#secret.abort()
    if (record.state === 'done') this.#ended.resolve()
    // A run that was cut short left its flags, which are newer than its record.
    else if (flags !== undefined && record.size !== null && !record.isFolder) {
      record.bytesDone = savedBytes(flags, record.size)
    }
  }

  /** @param known - peers that offer it now, in addition to those of its record */
  setCandidates(known: readonly PeerKey[]): void {
    const { sourcePolicy: policy, peers: saved = [], sources } = this.record
    const useful = sources.flatMap(({ peerId, bytes }) => (bytes > 0 ? peerId : []))
    const peers =
      policy && 'only' in policy ? [policy.only] : [...new Set([...known, ...saved, ...useful])].sort()
    this.candidates = { peers, key: peers.join() }
    if (this.peers.length === 0) this.peers = peers
  }

  /** When its run last had a source, or began. */
  get fedAt(): number {
    return Math.max(this.job?.fedAt ?? Math.max(this.startedAt, this.#lastFedAt), this.inLineAt)
  }

  get isAwaited(): boolean {
    return this.watchers > 0 || this.isRead
  }

  /** Somebody reads it, or a sender waits. */
  get isUrgent(): boolean {
    return this.isRead || this.record.code !== undefined
  }

  get isSmallFile(): boolean {
    return this.record.owner === 'user' && !this.isUnresolved && parseCid(this.record.cid).codec === 'raw'
  }

  /** The owner of its place has not told its cid yet. */
  get isUnresolved(): boolean {
    return this.record.cid === ''
  }

  /** The sources of its run that have delivered, and are still there. */
  get usedPeers(): PeerKey[] {
    return (this.job?.sources ?? []).flatMap(({ peer, bytes, state }) =>
      bytes > 0 && !hasEnded(state) ? peer : []
    )
  }

  /** Ends its run, so that the next one fetches the current content of its place. */
  async restart(): Promise<void> {
    this.isOutdated = true
    this.askedAt = -Infinity
    await this.halt('its content has changed')
  }

  forgetBlocks(): void {
    this.#flags = undefined
  }

  /** Every source that its run has tried has left. */
  get hasLostSources(): boolean {
    const tried = this.job?.sources ?? []
    return tried.length > 0 && tried.every(({ state }) => state.status === 'left')
  }

  /** Its run has reached a source, and none has it. */
  get isRefused(): boolean {
    return this.hasLostSources && (this.job?.sources ?? []).some(({ state }) => isRefusal(state))
  }

  get isHalted(): boolean {
    return this.#halt.signal.aborted
  }

  /** Aborts when the current run is halted. */
  get halted(): AbortSignal {
    return this.#halt.signal
  }

  /** Aborts when it is known that only some may have it. */
  get secret(): AbortSignal {
    return this.#secret.signal
  }

  /** Somebody says that only some may have it. False: that was known. */
  restrict(): boolean {
    if (this.#secret.signal.aborted) return false
    if (this.record.finish === 'hold') this.record.finish = 'keep-private'
    this.#secret.abort()
    return true
  }

  /** An unfinished download was requested again. The new request decides its owner and sources. */
  async askedAgain(request: DownloadRequest): Promise<void> {
    const { target, owner = 'user', sources, onExists, code, update } = request
    const { record } = this
    this.isDormant = false
    record.owner = owner
    record.code = code
    if (target.cid !== '') record.place = remotePathOf(request)
    if (record.recovery) record.selection = request.selection
    record.onExists = update ? 'rename' : (onExists ?? record.onExists)
    const becomesUpdate = update === true && record.update === undefined
    if (update || onExists !== undefined) record.update = updateOf(request)
    record.copy = request.copy ?? record.copy
    if (target.restricted) this.restrict()
    // A new run retries its sources at once, instead of after their backoff.
    if (this.hasLostSources || becomesUpdate || (sources ?? record.sourcePolicy) !== undefined) {
      record.sourcePolicy = sources
      await this.halt('its sources have changed')
      await this.work
    }
    if (this.staysPausedFor(request)) return
    if (record.state === 'paused' || record.state === 'failed' || this.diskPause !== undefined) this.reopen()
  }

  /** A follow repeats its request without the user, who alone ends a pause. */
  staysPausedFor({ copy }: DownloadRequest): boolean {
    return copy !== undefined && this.record.state === 'paused' && this.record.update !== undefined
  }

  /** The unfinished update of a follow continues with a newer version, so that it keeps its part files. */
  async switchVersion({ copy, target }: DownloadRequest): Promise<void> {
    const { record } = this
    const isSameDestination = record.copy === copy && (record.path ?? record.target) === record.target
    const isSameAudience = this.secret.aborted === (target.restricted === true)
    if (record.cid === target.cid || !isSameDestination || !isSameAudience) return
    while (this.isRunning) {
      this.isDormant = true
      await this.halt('there is a newer version')
      await this.work
    }
    if (record.state === 'done') return
    Object.assign(record, { cid: target.cid, identity: identityOf(target), sources: [] })
    this.notify()
  }

  get isListed(): boolean {
    return this.record.owner === 'user' || this.record.owner === 'reader'
  }

  get isReplica(): boolean {
    return this.record.owner === 'replica'
  }

  get isRead(): boolean {
    return this.#readers.size > 0
  }

  /** It waits for its turn, since others run. */
  get isQueued(): boolean {
    const isHeld = this.isDormant || this.isUnresolved || this.diskPause !== undefined
    return !this.isRunning && !isHeld && this.record.state === 'unfinished'
  }

  /** Something is to be expected: blocks that a source was asked for, our turn at a busy one, or what is being verified. */
  get isMoving(): boolean {
    const { job } = this
    if (job === undefined) return false
    return (
      job.state === 'verifying' ||
      job.sources.some(({ state }) => state.status === 'active' || state.status === 'busy')
    )
  }

  /** What is known of a file that it fetches: of its own, or of one in its folder. */
  file(cid: string): FetchedFile | undefined {
    const { record } = this
    if (this.job instanceof FolderJob) return this.job.file(cid)
    if (record.isFolder || record.cid !== cid) return undefined
    return {
      cid,
      name: record.name,
      served: () => (this.job instanceof DownloadJob ? this.job.served() : undefined),
      placed: () => (record.state === 'done' ? { path: record.path ?? record.target } : undefined),
      readAt: (reader, block) => this.#readAt(reader, block),
      endReading: reader => this.#endReading(reader)
    }
  }

  offer(cid: string, files: JobPorts['files']): Offer | undefined {
    const job = this.servingJob
    if (job instanceof FolderJob) return offerIn(job, cid)
    if (this.record.cid !== cid) return undefined
    const [file] = job?.placement?.files() ?? []
    // A file that was already there may be private.
    const served = file && !file.wasThere ? servedFrom(this.record.name, file, files) : job?.served()
    return served && { served, path: file?.placed }
  }

  /** A run that is just ending is waited for: what it comes to is no answer to who asks now. */
  async notEnding(): Promise<void> {
    if ((this.job ?? this.servingJob)?.isEnding || this.job?.pool.isClosed) await this.work
  }

  /** Resolves when it is done or failed. */
  get ended(): Promise<void> {
    return this.#ended.promise
  }

  /** Why it waits for the disk. */
  get diskFault(): NodeError {
    return new NodeError({
      code: 'disk',
      message: this.record.error ?? 'cannot write to disk',
      ...withReason(this.#reason)
    })
  }

  /** Older versions clear the error of a record and keep its reason. */
  get #reason(): Reason | undefined {
    return this.record.error === null ? undefined : asReason(this.record.reason)
  }

  setError({ message, reason }: Problem): void {
    this.record.error = message
    this.record.reason = reason
  }

  /** Pause between two progress events, ms. */
  get progressMs(): number {
    return Math.max(PROGRESS_MS, PROGRESS_MS_PER_SOURCE * this.#shownSources)
  }

  /** Whether `progressMs` have passed since it last was true. */
  mayTell(now: number): boolean {
    if (now - this.#toldAt < this.progressMs) return false
    this.#toldAt = now
    const { state, bytesDone = 0, bytesPending = 0 } = this.job ?? {}
    this.#recentRate.sample(state === 'downloading' ? bytesDone + bytesPending : undefined, now)
    return true
  }

  notify(): void {
    this.changes.notify()
    if (this.record.state === 'done') this.#ended.resolve()
  }

  fail(error: unknown): void {
    this.failure = error
    this.#ended.resolve()
    this.notify()
  }

  /** It is to run once more. */
  reopen(): void {
    this.isDormant = false
    this.diskPause = undefined
    this.failure = undefined
    this.record.error = null
    this.record.reason = undefined
    this.record.state = 'unfinished'
    this.#ended = Promise.withResolvers()
    this.notify()
  }

  /** From now on a halt ends the run, also while it is being prepared. */
  begin(now: number): void {
    this.#halt = new AbortController()
    this.startedAt = now
    this.isRunning = true
    this.isOutdated = false
  }

  async run(ports: JobPorts): Promise<Finished> {
    this.halted.throwIfAborted()
    const running = this.#runJobs(ports)
    // Without the result, which has an entry for each file of a folder.
    this.#running = Promise.allSettled([running]).then(() => undefined)
    return await running
  }

  async #runJobs(ports: JobPorts): Promise<Finished> {
    const pool = new SourcePool(this.record, ports)
    try {
      const job = await this.#jobFor(pool, ports)
      this.job = job
      this.servingJob = job
      if (job instanceof DownloadJob) for (const [reader, block] of this.#readers) job.readAt(reader, block)
      const result = await job.run(this.halted)
      return { result, placement: job.placement as Placement }
    } finally {
      await pool.close()
      this.record.bytesDone = this.job?.bytesDone ?? this.record.bytesDone
      this.record.sources = this.#sources().map(({ position: _, ...source }) => ({ ...source, rate: 0 }))
      this.#flags = this.job?.flags ?? this.#flags
      this.#lastFedAt = this.fedAt
      this.job = undefined
    }
  }

  async #jobFor(pool: SourcePool, ports: JobPorts): Promise<DownloadJob | FolderJob> {
    const { record } = this
    const { cid, size, isFolder } = record
    const isKnown = isFolder || size !== null || parseCid(cid).codec === 'raw'
    const first = isKnown ? undefined : new RootJob(record, pool)
    this.job = first
    const root = await first?.run(ports, this.halted)
    if (root?.isFolder) {
      const { owner, finish } = record
      if (owner === 'reader' || owner === 'preview' || finish === 'decrypt') throw onlyFiles(cid)
      record.isFolder = true
    }
    if (record.isFolder) return new FolderJob(record, pool, ports)
    const checkpoints = checkpointsOf(record, ports.store)
    return new DownloadJob(record, pool, ports, { flags: this.#flags, checkpoints, ...root })
  }

  /** Ends its run, if it runs, and waits until it has ended. */
  async halt(reason: string): Promise<void> {
    this.#halt.abort(new Error(reason))
    await this.#running
  }

  /** Changes whenever `view` does. */
  get revision(): string {
    return `${this.changes.count} ${this.#state()}`
  }

  view(): Download {
    const { record, job } = this
    const bytesDone = record.state === 'done' ? (record.size ?? 0) : (job?.bytesDone ?? record.bytesDone)
    const rate = Math.round(job?.rate ?? 0)
    const left = record.size === null ? null : Math.max(0, record.size - bytesDone - (job?.bytesPending ?? 0))
    const flags = record.state === 'done' ? undefined : (job?.flags ?? this.#flags)
    const pieces = flags && record.size !== null ? piecesOf(flags, blockCount(record.size)) : undefined
    const sources = this.#sources()
    this.#shownSources = sources.length
    const average = (job && this.#recentRate.value) ?? rate
    const waitingFor = this.#waitingFor(sources)
    const problem = record.error === null && this.#state() === 'finding' ? this.remotePathProblem : undefined
    return {
      id: record.id,
      cid: record.cid,
      name: record.name,
      size: record.size,
      bytesDone,
      ...(job?.bytesPending ? { bytesPending: job.bytesPending } : {}),
      state: this.#state(),
      rate,
      etaS: left === null || average === 0 ? null : Math.ceil(left / average),
      sources,
      path: record.path ?? record.target,
      error: problem?.message ?? record.error,
      ...withReason(problem?.reason ?? this.#reason),
      ...(waitingFor.length > 0 && { waitingFor }),
      ...(record.state !== 'done' && { position: record.position }),
      ...(record.place && {
        place: {
          peerId: record.place.peer,
          path: record.place.path,
          isFolder: record.place.isFolder === true
        }
      }),
      ...(record.trash && { trash: record.trash }),
      ...(record.names && { names: record.names }),
      ...(record.changed && { changed: true }),
      ...(this.isMissing && { missing: true }),
      ...(pieces === undefined ? {} : { pieces }),
      ...(record.finish === 'decrypt' && { decrypted: true }),
      ...(record.renamed && { renamed: record.renamed }),
      ...(record.updated && { updated: record.updated }),
      ...(record.isFolder && { isFolder: true }),
      ...(record.filtered && { filtered: true }),
      ...(record.unmatched && { unmatched: record.unmatched }),
      ...(record.skipped && { skipped: record.skipped }),
      ...(record.finish === 'keep-private' ? { restricted: true } : {})
    }
  }

  #state(): Download['state'] {
    const { state } = this.record
    if (state !== 'unfinished') return state
    if (this.diskPause !== undefined) return 'paused'
    if (this.isUnresolved) return 'finding'
    if (this.#isInLine) return 'queued'
    return (
      (this.job ?? this.servingJob)?.state ?? (this.lacksSource && !this.isAwaited ? 'finding' : 'queued')
    )
  }

  /** It runs, but its first answer waits behind the blocks of other downloads. */
  get #isInLine(): boolean {
    const { job, inLineAt, lacksSource } = this
    return job?.state === 'finding' && !lacksSource && inLineAt > job.fedAt
  }

  /** Busy or offline peers, but not those that have refused it. */
  #waitingFor(sources: readonly DownloadSource[]): NonNullable<Download['waitingFor']> {
    const isWaiting =
      this.isQueued ||
      this.#state() === 'queued' ||
      (this.#state() === 'finding' && (this.lacksSource || this.isUnresolved))
    const refusing = sources.flatMap(each => (isRefusal(stateOf(each)) || isBanned(each) ? each.peerId : []))
    return (isWaiting ? this.peers : [])
      .filter(peer => !refusing.includes(peer))
      .slice(0, MAX_AWAITED)
      .map(peerId => ({ peerId, nickname: this.#nicknameOf?.(peerId) ?? '' }))
  }

  /** Those of earlier runs, too: who gave what, and who was banned for what. */
  #sources(): DownloadSource[] {
    const all = new Map(this.record.sources.map(source => [source.peerId, source]))
    for (const view of this.job?.sources ?? [])
      all.set(view.peer, listedSource({ ...view, bytes: (all.get(view.peer)?.bytes ?? 0) + view.bytes }))
    return [...all.values()].sort((a, b) => b.bytes - a.bytes).slice(0, MAX_SOURCES)
  }

  #readAt(reader: symbol, block: number): void {
    this.#readers.set(reader, block)
    if (this.job instanceof DownloadJob) this.job.readAt(reader, block)
  }

  #endReading(reader: symbol): void {
    this.#readers.delete(reader)
    if (this.job instanceof DownloadJob) this.job.endReading(reader)
  }
}

function offerIn(job: FolderJob, cid: string): Offer | undefined {
  const file = job.file(cid)
  const served = file?.served() ?? job.folder(cid)
  return served && { served, path: file?.placed()?.path }
}

/** Bytes of what is flagged; 0 when the flags are not those of a file of `size` bytes. */
function savedBytes(flags: Uint8Array, size: number): number {
  const blocks = blockCount(size)
  return flags.length === Math.ceil(blocks / 8) ? flaggedBytes(Bitset.fromBytes(flags, blocks), size) : 0
}

/**
 * Somebody waits for a download: hears how it goes on, and gives up when it gets nowhere. The download does not.
 *
 * @throws NodeError when it has failed, or when it got nothing for `timeoutMs`; or the reason of `signal`
 */
export async function* waitFor(
  item: DownloadItem,
  { timeoutMs, clock, signal }: { timeoutMs?: number; clock: Clock; signal: AbortSignal }
): AsyncGenerator<GetEvent> {
  const since = clock.steadyNow()
  for (let told: number | undefined; ; ) {
    signal.throwIfAborted()
    if (item.failure !== undefined) throw item.failure
    if (item.record.state === 'done') break
    if (item.changes.count !== told) {
      told = item.changes.count
      const isWaiting = item.job?.pool.awaitsPath === true && clock.steadyNow() - since >= CUT_OFF_MS
      const waiting = isWaiting ? `${item.job?.trouble.message}; retrying until the timeout` : undefined
      yield { type: 'progress', ...item.view(), ...(waiting !== undefined && { waiting }) }
      await Promise.race([item.ended, sleep(clock, item.progressMs)])
    } else if (timeoutMs === undefined) await item.changes.after(told, signal)
    else {
      // The timeout does not run while it waits for its turn, and thousands may wait.
      const waitsForTurn = item.isQueued && !item.lacksSource
      using limit = timeLimit(clock, waitsForTurn ? Math.max(LOOK_MS, timeoutMs) : LOOK_MS, signal)
      await item.changes.after(told, limit.signal)
    }
    if (timeoutMs === undefined) continue
    const patience = item.job?.pool.isCutOff === true ? Math.min(timeoutMs, CUT_OFF_MS) : timeoutMs
    const fedAt = item.isUnresolved ? since : item.job ? item.fedAt : (item.strandedAt ?? Infinity)
    const stuck = whyStuck(item, Math.max(since, fedAt) + patience <= clock.steadyNow())
    if (stuck !== undefined) throw stuck
  }
  yield { type: 'done', ...item.view() }
}

/** Before the first byte a person hears at once that the disk takes nothing; later there may be room again. */
function whyStuck(item: DownloadItem, isLate: boolean): NodeError | undefined {
  const { job, diskPause, record, diskFault, isDiskAway, isQueued } = item
  if (diskPause !== undefined) return record.bytesDone === 0 && !isDiskAway ? diskFault : undefined
  if (!isLate) return undefined
  if (item.isUnresolved) {
    const message = `${item.view().waitingFor?.[0]?.nickname || record.place?.peer} cannot be reached`
    return new NodeError({ code: 'unreachable', reason: 'peer-unreachable', message })
  }
  return isQueued ? noSource(record.name, 'unreachable', undefined) : job?.trouble
}
