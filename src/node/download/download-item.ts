/**
 * One download. It alone changes its record and its state.
 *
 *   dormant ──▶ waiting ⇄ searching ⇄ running ──▶ finishing ──▶ done
 *                  ▲          │          │
 *                  └─ reopen ─┴──────────┴──▶ paused, disk-fault, failed
 *
 * The scheduler moves it between `waiting`, `searching` and `running`. Leaving the last two halts its run, which ends a moment later.
 */

import { resolve } from 'node:path'
import type { PeerKey } from '../../base/ports.ts'
import { asReason, type Problem, problemOf } from '../../base/reasons.ts'
import { parseCid } from '../../content/index.ts'
import type { ReaderId } from '../../swarm/index.ts'
import { BLOCK_BYTES } from '../../wire/limits.ts'
import type { DownloadSource } from '../api/api.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import type { DiskPause } from './disk-pause.ts'
import type { DownloadResult, DownloadsOptions } from './download-ports.ts'
import {
  type Destination,
  type DownloadRecord,
  type DownloadRequest,
  type DownloadTarget,
  identityOf,
  type RecordFields,
  type RemotePath,
  remotePathOf,
  updateOf
} from './download-record.ts'
import { DownloadRun, type FinishedRun } from './download-run.ts'
import type { DiscoveredFields, JobPorts } from './job-ports.ts'
import { DownloadJob } from './jobs/download-job.ts'
import { FolderJob } from './jobs/folder-job.ts'
import type { Job } from './jobs/job.ts'
import { ListingCache } from './jobs/listing-cache.ts'
import { savedBytes } from './jobs/verified-blocks.ts'
import type {
  Decision,
  DiskClaim,
  DownloadKind,
  DownloadSnapshot,
  WaitReason
} from './scheduling/scheduler-types.ts'
import type { FetchedFile } from './sources/fetched-file.ts'
import { type ConnectionOf, SourceCandidates } from './sources/source-candidates.ts'
import { isBanned, listedSource } from './sources/source-state.ts'

/** Sources that are remembered of a download: those that gave most. */
const MAX_SOURCES = 64
/** Known providers saved with a record: as many as a link can name. */
const MAX_PEERS = 16

export interface Wait {
  reason: WaitReason
  /** Its sources, or without any the offline peers that have it. */
  peers: readonly PeerKey[]
  /** When it began to wait for this reason, by `steadyNow`. */
  since: number
  /** Equal for downloads that wait for the same thing. */
  line: string
  /** Of a wait for the disk. */
  problem?: Problem | undefined
}

/** A finished download is not at its path, or some of its files were removed or changed. */
type Lack = 'missing' | 'incomplete' | undefined

export type RunState =
  /** It does not run until it is requested again. */
  | { status: 'dormant' }
  /** Without `wait` until the scheduler has seen it. */
  | { status: 'waiting'; wait?: Wait }
  | { status: 'searching'; wait: Wait }
  /** `isBehindReader`: its sources serve the reader of another download first. */
  | { status: 'running'; turns: readonly PeerKey[]; isBehindReader: boolean }
  /** Its files have arrived, and the result is being recorded. */
  | { status: 'finishing' }
  | { status: 'paused' }
  /** `isAway`: the disk is not mounted, as opposed to full or broken. */
  | { status: 'disk-fault'; pause: DiskPause; isAway: boolean }
  /** Without `error` if it failed before the node started. */
  | { status: 'failed'; error?: unknown }
  /** `result`: of a replica, for its owner. `lack`: what the last check has found. */
  | { status: 'done'; wasThere?: boolean; result?: DownloadResult | undefined; lack?: Lack }

interface Circumstances {
  connectionOf: ConnectionOf
  now: number
  /** Describes a wait for the disk. */
  problem: Problem | undefined
  isBehindReader: boolean
}

type Ports = Pick<DownloadsOptions, 'self' | 'destinations' | 'finder' | 'holdings'>

export class DownloadItem {
  readonly changes = new ChangeSignal()
  readonly #record: RecordFields
  readonly #ports: Ports
  readonly #secret = new AbortController()
  /** Where each reader is. */
  readonly #readers = new Map<ReaderId, number>()
  #state: RunState
  #run: DownloadRun | undefined
  #ended = Promise.withResolvers<void>()
  #candidates = new SourceCandidates()
  #listing: ListingCache | undefined
  #flags: Uint8Array | undefined
  /** Bytes of what it has to fetch, before any of it had arrived. Undefined until it is listed. */
  #listedBytes: number | undefined
  /** It lacked at most one block when its run began. */
  #isSmall = false
  #disk: DiskClaim | undefined
  #startedAt = -Infinity
  /** Callers that wait for it with a timeout. */
  #callers = 0
  #diskFaults = 0
  /** It was paused in the user's list before its readers came. */
  #isBorrowed = false
  #hasLostReaders = false
  #remoteProblem: Problem | undefined

  /** An unfinished download is dormant until it is queued. @param flags - its verified blocks, as they were saved last */
  constructor(record: DownloadRecord, flags: Uint8Array | undefined, ports: Ports) {
    this.#record = { ...record }
    this.#ports = ports
    this.#flags = flags
    this.#state = { status: record.state === 'unfinished' ? 'dormant' : record.state }
    this.#candidates.update(record, [])
    if (record.finish === 'keep-private') this.#secret.abort()
    if (record.state === 'done') this.#ended.resolve()
    // A run that was cut short left its flags, which are newer than its record.
    else if (flags !== undefined && record.size !== null && !record.isFolder)
      this.#record.bytesDone = savedBytes(flags, record.size)
    this.#sizeUp()
  }

  get record(): DownloadRecord {
    return this.#record
  }

  get state(): Readonly<RunState> {
    return this.#state
  }

  /** Its current run, or the one that is still ending. */
  get run(): DownloadRun | undefined {
    return this.#run
  }

  get job(): Job | undefined {
    return this.#run?.job
  }

  get wait(): Readonly<Wait> | undefined {
    return 'wait' in this.#state ? this.#state.wait : undefined
  }

  /** Resolves when it is done or has failed. */
  get ended(): Promise<void> {
    return this.#ended.promise
  }

  /** Aborts when it is known that only some peers may have it. */
  get secret(): AbortSignal {
    return this.#secret.signal
  }

  get candidates(): Pick<SourceCandidates, 'peers' | 'files' | 'holders' | 'mayHave' | 'promising'> {
    return this.#candidates
  }

  get flags(): Uint8Array | undefined {
    return this.job?.flags ?? this.#flags
  }

  get bytesDone(): number {
    return this.job?.bytesDone ?? this.#record.bytesDone
  }

  /** Those of earlier runs too: who gave what, and who was banned for what. */
  get sources(): DownloadSource[] {
    const all = new Map(this.#record.sources.map(source => [source.peerId, source]))
    for (const view of this.job?.sources ?? [])
      all.set(view.peer, listedSource({ ...view, bytes: (all.get(view.peer)?.bytes ?? 0) + view.bytes }))
    return [...all.values()].sort((a, b) => b.bytes - a.bytes).slice(0, MAX_SOURCES)
  }

  /** What keeps it from finishing, or went wrong on the way. */
  get problem(): Problem | undefined {
    // Older versions clear the error of a record and keep its reason.
    const { error, reason } = this.#record
    return this.wait?.problem ?? (error === null ? undefined : { message: error, reason: asReason(reason) })
  }

  /** Why the owner of its remote path no longer has it. */
  get remoteProblem(): Problem | undefined {
    return this.#remoteProblem
  }

  /** Runs that a disk has ended since the user last resumed it. */
  get diskFaults(): number {
    return this.#diskFaults
  }

  /** Of the disk on which it has claimed space. */
  get diskId(): number | undefined {
    return this.#disk?.id
  }

  get isListed(): boolean {
    return this.#record.owner === 'user' || this.#record.owner === 'reader'
  }

  get isReplica(): boolean {
    return this.#record.owner === 'replica'
  }

  /** It runs only while it has a reader. */
  get isForReaders(): boolean {
    return this.#record.owner === 'reader' || this.#record.owner === 'preview'
  }

  get isRead(): boolean {
    return this.#readers.size > 0
  }

  /** It requests nothing until a reader returns. */
  get isAbandoned(): boolean {
    return this.#hasLostReaders && this.isForReaders
  }

  /** The owner of its remote path has not told its cid yet. */
  get isUnresolved(): boolean {
    return this.#record.cid === ''
  }

  get isSmall(): boolean {
    return this.#isSmall
  }

  get isWaitingForDisk(): boolean {
    return this.#state.status === 'disk-fault' || this.wait?.reason === 'disk'
  }

  get hasSearched(): boolean {
    return this.#startedAt > -Infinity
  }

  /** Whether the scheduler has to know of it. */
  get isScheduled(): boolean {
    return this.#run !== undefined || (this.#state.status === 'waiting' && !this.isUnresolved)
  }

  get kind(): DownloadKind {
    const { code, isFolder, place } = this.#record
    if (this.isReplica) return 'replica'
    if ((this.isForReaders && !this.isAbandoned) || this.isRead || code !== undefined) return 'urgent'
    if (this.#isFollow) return 'follow'
    return (isFolder ?? place?.isFolder) && !this.#isSmall ? 'folder' : 'file'
  }

  /** Follows and replicas place what fits, so they claim no space beforehand. */
  get claimsDisk(): boolean {
    return !this.isReplica && !this.#isFollow
  }

  get #isUnderWay(): boolean {
    return ['searching', 'running', 'finishing'].includes(this.#state.status)
  }

  get #isFollow(): boolean {
    const { update, recovery, target } = this.#record
    return recovery !== undefined || (update !== undefined && this.#ports.destinations.follows.has(target))
  }

  // Requests

  /** A dormant download waits for its turn from now on. */
  queue(): void {
    if (this.#state.status === 'dormant') this.#enter({ status: 'waiting' })
  }

  /** @param offering - the peers that offer it now */
  addPeers(offering: readonly PeerKey[]): void {
    this.#record.peers = [...new Set([...offering, ...(this.#record.peers ?? [])])].slice(0, MAX_PEERS)
    this.#candidates.update(this.#record, offering)
  }

  /** An unfinished download was requested again. The new request decides its owner and sources. */
  async onRequested(request: DownloadRequest, replaces?: string[]): Promise<void> {
    const { target, owner = 'user', sources, onExists, code, update } = request
    const record = this.#record
    record.owner = owner
    record.code = code
    record.replaces ??= replaces
    if (target.cid !== '') record.place = remotePathOf(request)
    if (record.recovery) record.selection = request.selection
    record.onExists = update ? 'rename' : (onExists ?? record.onExists)
    const becomesUpdate = update === true && record.update === undefined
    if (update || onExists !== undefined) record.update = updateOf(request)
    record.copy = request.copy ?? record.copy
    if (target.restricted) this.restrict()
    // A new run retries its sources at once, instead of after their backoff.
    if (this.#run?.hasLostSources || becomesUpdate || (sources ?? record.sourcePolicy) !== undefined) {
      record.sourcePolicy = sources
      await this.interrupt('its sources have changed')
      await this.#run?.ended.promise
    }
    if (!this.staysPausedFor(request)) this.reopen()
  }

  /** A finished download answers a request. @returns whether its record has to be saved */
  onReused(): boolean {
    const isNews =
      this.#record.isCleared === true || (this.#state.status === 'done' && this.#state.lack === 'missing')
    this.#record.isCleared = undefined
    this.setLack(undefined)
    return isNews
  }

  /** A request with a code may join the download of an earlier send, which then reports to the new sender. */
  adoptCode({ code, rendezvous, sources, offer }: DownloadRequest, now: number): void {
    if (code !== undefined)
      Object.assign(this.#record, { code, rendezvous, offer, sourcePolicy: sources, codeAt: now })
  }

  /** Forgets the code of a send that is over. An unfinished download fails with `error`, and keeps its blocks for a new code. */
  async endSend(code: string, error: unknown): Promise<void> {
    // The sender of an offer stops because of a full disk here, so that remains the cause.
    const cause = this.#record.offer !== undefined && this.isWaitingForDisk ? this.problem : undefined
    await this.#sleep('its send has ended')
    if (this.#record.code !== code) return this.queue()
    this.#record.code = undefined
    if (this.#state.status !== 'done') this.fail(error, cause)
  }

  /** A follow repeats its request without the user, who alone ends a pause. */
  staysPausedFor({ copy }: DownloadRequest): boolean {
    return copy !== undefined && this.#state.status === 'paused' && this.#record.update !== undefined
  }

  /** The unfinished update of a follow continues with a newer version, so that it keeps its part files. */
  async switchVersion({ copy, target }: DownloadRequest): Promise<void> {
    const record = this.#record
    const isSameDestination = record.copy === copy && (record.path ?? record.target) === record.target
    const isSameAudience = this.secret.aborted === (target.restricted === true)
    if (record.cid === target.cid || !isSameDestination || !isSameAudience) return
    await this.#sleep('there is a newer version')
    if (record.state === 'done') return
    Object.assign(record, { cid: target.cid, identity: identityOf(target), sources: [] })
    this.#forgetVersion()
  }

  /** It fetches what its remote path holds now. The files that it has saved stay. */
  adoptVersion(target: DownloadTarget, offering: readonly PeerKey[]): void {
    const record = this.#record
    const place = { ...record.place, ...target.place } as RemotePath
    Object.assign(record, {
      ...(!this.isUnresolved && { changed: true }),
      cid: target.cid,
      place,
      places: [{ peer: place.peer, path: place.path }],
      identity: identityOf(target),
      isFolder: record.path === null ? undefined : record.isFolder,
      size: null,
      bytesDone: 0,
      peers: [place.peer],
      sources: record.sources.filter(isBanned)
    })
    this.#forgetVersion()
    this.#candidates.update(record, offering)
  }

  /** An unresolved download gets its directory when its owner has answered. Any other keeps it, and only separates new subfolders. */
  adoptDestination(destination: Destination): void {
    const record = this.#record
    if (this.isUnresolved) Object.assign(record, destination)
    else if (destination.target === record.target && destination.apart)
      record.apart = { ...destination.apart, ...record.apart }
  }

  setRemoteProblem(problem: Problem | undefined): void {
    this.#remoteProblem = problem
  }

  /** A source says that only some peers may have it. False: that was known. */
  restrict(): boolean {
    if (this.#secret.signal.aborted) return false
    if (this.#record.finish === 'hold') this.#record.finish = 'keep-private'
    this.#secret.abort()
    this.#candidates.setFiles([])
    this.#candidates.lookUpFiles(() => [])
    return true
  }

  // The user

  async pause(): Promise<void> {
    this.#enter({ status: 'paused' })
    await this.#run?.halt('paused')
  }

  resume(): void {
    this.#diskFaults = 0
    this.reopen()
  }

  /** An unfinished download tries again, with all its sources and a new plan. */
  reopen(): void {
    const { status } = this.#state
    if (status === 'done') return
    this.#record.error = null
    this.#record.reason = undefined
    if (status === 'failed') this.#ended = Promise.withResolvers()
    this.changes.notify()
    if (this.#isUnderWay) return
    this.#disk = undefined
    this.#candidates.forgetMisses()
    this.#enter({ status: 'waiting' })
  }

  /** It has left the list. Its record keeps its last state. */
  cancel(error: unknown): void {
    this.#state = { status: 'failed', error }
    this.#ended.resolve()
    this.changes.notify()
  }

  /** @param problem - what the list shows, if not `error` */
  fail(error: unknown, problem = problemOf(error)): void {
    this.setError(problem)
    this.#enter({ status: 'failed', error })
  }

  setError({ message, reason }: Problem): void {
    this.#record.error = message
    this.#record.reason = reason
  }

  moveTo(position: number): void {
    this.#record.position = position
  }

  /** Hides a finished download from the list. */
  clear(): void {
    this.#record.isCleared = true
  }

  /** @returns whether that is news */
  setLack(lack: Lack): boolean {
    if (this.#state.status !== 'done' || this.#state.lack === lack) return false
    this.#enter({ ...this.#state, lack })
    return true
  }

  /** A caller waits for it with a timeout, until the result is disposed. */
  awaited(): Disposable {
    this.#callers++
    return { [Symbol.dispose]: () => void this.#callers-- }
  }

  // Readers

  /** A paused or failed download resumes for its readers only. */
  resumeForReader(): void {
    const { status } = this.#state
    this.#hasLostReaders = false
    this.queue()
    if (status !== 'paused' && status !== 'failed') return
    this.#isBorrowed ||= this.#record.owner === 'user'
    if (this.#record.owner === 'user') this.#record.owner = 'reader'
    this.reopen()
  }

  abandon(): void {
    this.#hasLostReaders = true
  }

  /** No reader has returned. @returns whether it was in the user's list before */
  returnFromReaders(): boolean {
    const wasBorrowed = this.#isBorrowed
    if (wasBorrowed) this.#record.owner = 'user'
    this.#isBorrowed = false
    return wasBorrowed
  }

  /** What is known of a file that it fetches: of its own, or of one in its folder. */
  file(cid: string): FetchedFile | undefined {
    const record = this.#record
    if (this.job instanceof FolderJob) return this.job.file(cid)
    if (record.isFolder || record.cid !== cid) return undefined
    const job = (): DownloadJob | undefined => (this.job instanceof DownloadJob ? this.job : undefined)
    return {
      cid,
      name: record.name,
      served: () => job()?.served(),
      placed: () => (record.state === 'done' ? { path: record.path ?? record.target } : undefined),
      readAt: (reader, block) => {
        this.#readers.set(reader, block)
        job()?.readAt(reader, block)
      },
      endReading: reader => {
        this.#readers.delete(reader)
        job()?.endReading(reader)
      }
    }
  }

  // The scheduler

  /** Looks up in the catalog who has it, or some of its files. @param offering - the peers that offer all of it now */
  updateCandidates(offering?: readonly PeerKey[]): void {
    const { finder, holdings, self } = this.#ports
    if (offering !== undefined) this.#candidates.update(this.#record, offering)
    this.#candidates.lookUpFiles(cid => [
      ...(finder.announced?.(cid) ?? []),
      ...(holdings.isPublic?.(cid) ? [self] : [])
    ])
  }

  /** Notes which peers have answered its run, and which have failed to. @returns those that answer again after a silence */
  observe(connectionOf: ConnectionOf, now: number): PeerKey[] {
    const [run, { status }] = [this.#run, this.#state]
    if (run === undefined || (status !== 'searching' && status !== 'running')) return []
    const recovered = this.#candidates.onAnswered(run.answering)
    const expected = this.#candidates.promising(connectionOf)
    if (run.expect(expected, now)) void this.interrupt('a source has connected')
    else if (run.isStarved(now)) {
      this.#candidates.onMissed(expected, connectionOf, { wasSilent: !run.isRefused })
      run.expect([], now)
    }
    return recovered
  }

  onRecovered(peers: readonly PeerKey[]): void {
    this.#candidates.onRecovered(peers)
  }

  /** Lowers its claim by what it has written since the last call. @returns that */
  settleDisk(): Omit<DiskClaim, 'isPromised'> | undefined {
    const [claim, { size }] = [this.#disk, this.#record]
    if (claim === undefined || size === null) return undefined
    const bytes = Math.max(0, Math.min(claim.bytes, size - this.bytesDone))
    this.#disk = { ...claim, bytes }
    return { id: claim.id, bytes: claim.bytes - bytes }
  }

  facts(connectionOf: ConnectionOf, now: number): DownloadSnapshot {
    const { id, account = '', position = 0, path, target } = this.#record
    const [state, run, job, { self }] = [this.#state, this.#run, this.job, this.#ports]
    const isActive = state.status === 'searching' || state.status === 'running'
    const isRunning = state.status === 'running'
    const expected = this.#candidates.promising(connectionOf)
    const useful = job && (isRunning || job.hasSource) ? job.usefulPeers(expected) : expected
    const { kind } = this
    // Only a folder makes way as soon as it has requested its last blocks.
    const used = kind === 'folder' ? useful : [...new Set([...useful, ...(run?.active ?? [])])]
    return {
      id,
      account,
      isFirst: position < 0,
      kind,
      status: isActive
        ? state.status
        : run === undefined
          ? 'waiting'
          : state.status === 'waiting' && !state.wait
            ? 'restarting'
            : 'ending',
      isListed: this.#listedBytes !== undefined || kind === 'follow',
      hasSource: expected.length > 0 || job?.hasSource === true || (isRunning && !run?.isStarved(now)),
      sources: (this.isAbandoned ? [] : used).filter(
        peer => peer !== self && connectionOf(peer) !== undefined
      ),
      needsTurn: !(job?.isBusy || useful.includes(self)),
      turns: isRunning ? state.turns : [],
      // Many disks ignore the case of a name.
      path: this.isForReaders
        ? undefined
        : resolve(path ?? target)
            .normalize()
            .toLowerCase(),
      disk: this.#disk,
      group: this.#candidates.key,
      isAwaited: this.#callers > 0 || this.isForReaders || this.isRead,
      startedAt: Math.max(this.#startedAt, job?.fedAt ?? -Infinity)
    }
  }

  /** Carries out a decision. @returns the run that the caller has to perform, if one begins */
  obey(
    decision: Decision,
    { kind, account, group, sources, hasSource }: DownloadSnapshot,
    { connectionOf, now, problem, isBehindReader }: Circumstances
  ): DownloadRun | undefined {
    const [earlier, { status }] = [this.#run, this.#state]
    if (decision.action !== 'wait') {
      this.#run ??= new DownloadRun(this.#candidates.promising(connectionOf), now)
      if (earlier === undefined || (status === 'running' && decision.action === 'search'))
        this.#startedAt = now
    }
    if (decision.action === 'run') {
      for (const peer of decision.turns) this.#run?.turns.add(peer)
      if (this.#disk) this.#disk = { ...this.#disk, isPromised: true }
      this.#enter({ status: 'running', turns: decision.turns, isBehindReader })
    } else {
      const { action, reason } = decision
      // These peers have nothing more for it, so a free turn there must not start it again.
      if (reason === 'source-busy' && status === 'running' && action === 'wait') {
        const used = [...(earlier?.turns ?? []), this.#ports.self]
        this.#candidates.onMissed(
          used.filter(peer => !sources.includes(peer)),
          connectionOf
        )
      }
      // The other download may save some of its files.
      if (reason === 'same-path') this.#disk = undefined
      const peers = hasSource
        ? sources
        : this.#candidates.peers.filter(peer => connectionOf(peer) === undefined)
      const since = this.wait?.reason === reason ? this.wait.since : now
      const wait = { reason, peers, since, line: `${reason} ${kind} ${account} ${group}`, problem }
      this.#enter({ status: action === 'wait' ? 'waiting' : 'searching', wait })
      if (action === 'wait') void this.#run?.halt('it has to wait')
    }
    return earlier === undefined ? this.#run : undefined
  }

  // Its run

  /** Halts its run, and waits for its jobs. The scheduler starts another. */
  async interrupt(reason: string): Promise<void> {
    if (this.#isUnderWay) this.#enter({ status: 'waiting' })
    await this.#run?.halt(reason)
  }

  /** Its remote path has other content, for which earlier misses say nothing. */
  async restart(): Promise<void> {
    this.#candidates.forgetMisses()
    await this.interrupt('its content has changed')
  }

  /** A run that is just ending is waited for: its outcome is no answer to a new request. */
  async notEnding(): Promise<void> {
    const run = this.#run
    if ((run?.job ?? run?.servingJob)?.isEnding || run?.job?.pool.isClosed) await run?.ended.promise
  }

  /** Runs the jobs of its run. */
  async fetch(run: DownloadRun, ports: Omit<JobPorts, 'listed'>): Promise<FinishedRun> {
    // Without another holder the listing is fetched again, so that nothing is planned that its provider has withdrawn.
    const { holders } = this.#candidates
    const hasHolder = ports
      .expected()
      .some(peer => holders.includes(peer) && !this.#record.peers?.includes(peer))
    const listed = (hasHolder && this.#listing) || new ListingCache()
    this.#listing ??= listed
    const onJobEnded = (): void => {
      this.#flags = this.flags
      this.note({ bytesDone: this.bytesDone })
      this.#record.sources = this.sources.map(({ position: _, ...source }) => ({ ...source, rate: 0 }))
    }
    const finished = await run.fetch(
      this.#record,
      { ...ports, listed },
      { flags: this.#flags, readers: this.#readers, onJobEnded }
    )
    if (!run.halted.aborted) this.#enter({ status: 'finishing' })
    return finished
  }

  note(findings: DiscoveredFields): void {
    const { isFolder, update, bytesDone } = this.#record
    Object.assign(this.#record, findings)
    // Its earlier directory was moved or deleted.
    if (findings.madeFolder) {
      this.#record.bytesDone = 0
      this.#sizeUp()
    }
    // A resumed folder counts a part file only once it has verified that again.
    else if (isFolder && update === undefined)
      this.#record.bytesDone = Math.max(bytesDone, this.#record.bytesDone)
  }

  /** @param files - the cids of a folder's files */
  onListed(bytes: number, files?: readonly string[]): void {
    const record = this.#record
    // For the list, until the plan has the exact size.
    if (record.update === undefined && this.claimsDisk) record.size ??= bytes
    this.#listedBytes = bytes
    this.#sizeUp()
    if (files !== undefined) this.expectFiles(files)
  }

  /** Whoever has some of these cids becomes a candidate. */
  expectFiles(files: readonly string[]): void {
    if (this.secret.aborted || this.#record.sourcePolicy !== undefined) return
    this.#candidates.setFiles(files)
    this.updateCandidates()
  }

  claimDisk(id: number, bytes: number): void {
    this.#disk = { id, bytes, isPromised: false }
  }

  onDiskFault(problem: Problem, pause: DiskPause, isAway: boolean): void {
    this.#diskFaults++
    this.setError(problem)
    this.#enter({ status: 'disk-fault', pause, isAway })
  }

  finish(fields: Partial<DownloadRecord>, { result, wasThere }: FinishedRun): void {
    Object.assign(this.#record, fields, { key: undefined })
    this.#enter({ status: 'done', wasThere, result: this.isReplica ? result : undefined })
  }

  /** The outcome of its run is recorded. */
  onRunEnded(): void {
    this.#run?.ended.resolve()
    this.#run = undefined
    this.#sizeUp()
    this.changes.notify()
  }

  /** Ends its run, and keeps the scheduler from starting another. */
  async #sleep(reason: string): Promise<void> {
    while (this.#run !== undefined) {
      const { status } = this.#state
      if (status !== 'paused' && status !== 'failed' && status !== 'done') this.#enter({ status: 'dormant' })
      await Promise.all([status === 'done' || this.#run.halt(reason), this.#run.ended.promise])
    }
  }

  #forgetVersion(): void {
    this.#candidates = new SourceCandidates()
    this.#candidates.update(this.#record, [])
    this.#flags = undefined
    this.#listing = undefined
    this.#listedBytes = undefined
    this.#disk = undefined
    this.#sizeUp()
    this.changes.notify()
  }

  #sizeUp(): void {
    const { cid, size, isFolder, update, bytesDone, state } = this.#record
    if (state === 'done') return
    if (!isFolder && cid !== '') this.#listedBytes ??= size ?? (parseCid(cid).codec === 'raw' ? 0 : undefined)
    // The listing of an update has only the changed files.
    this.#isSmall = (this.#listedBytes ?? Infinity) - (update ? 0 : bytesDone) <= BLOCK_BYTES
  }

  #enter(state: RunState): void {
    const [{ status }, before, waited] = [state, this.#state.status, this.wait]
    this.#state = state
    this.#record.state =
      status === 'paused' || status === 'failed' || status === 'done' ? status : 'unfinished'
    if (status === 'failed' || status === 'done') this.#ended.resolve()
    if (this.#record.state !== 'unfinished') this.#listing = undefined
    if (status === 'done') this.#candidates = new SourceCandidates()
    const isSame =
      status === before && waited?.line === this.wait?.line && `${waited?.peers}` === `${this.wait?.peers}`
    if (!isSame || this.#record.state !== 'unfinished') this.changes.notify()
  }
}
