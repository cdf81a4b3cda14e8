/**
 * Downloads: what was asked for, a few at a time, kept across restarts until each is where it should be.
 *
 *   queued ──▶ finding ⇄ downloading ──▶ done
 *     ▲            │ pause, disk full     │
 *     └── paused ◀─┘                      └─▶ failed (it cannot be what was asked for; can be resumed)
 *
 * Whoever waits for one may give up; the download goes on until it is there or somebody ends it.
 */

import { dirname, join } from 'node:path'
import type { PeerKey } from '../../base/ports.ts'
import { problemOf, type Warning } from '../../base/reasons.ts'
import type { BlockSource, ServedFile } from '../../swarm/index.ts'
import type { Download, GetEvent } from '../api/api.ts'
import { blockedContent, hasFault, isDiskPause, NodeError, nodeStops, onlyFiles } from '../api/errors.ts'
import type { Copy } from '../placed/placed-index.ts'
import type { Reshared } from '../share/finished-downloads.ts'
import { isInside } from '../share/share-refusals.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import { steadyNow } from '../timing/timers.ts'
import { destinationOf, fileToSkip } from './destination.ts'
import { DISK_CHECK_MS, DiskPause } from './disk-pause.ts'
import { DownloadItem, type Finished, waitFor } from './download-item.ts'
import type { DownloadResult, DownloadsOptions, JobPorts } from './download-ports.ts'
import { DownloadQueue } from './download-queue.ts'
import { DownloadReading } from './download-reading.ts'
import {
  adoptCode,
  answers,
  copyOf,
  type Destination,
  type DownloadRecord,
  type DownloadRequest,
  isOutdatedBy,
  newRecord,
  type Target
} from './download-record.ts'
import { earlierVersions } from './earlier-versions.ts'
import { deviationsOf, filesOf, placedSoFar, resharedOf } from './finished-result.ts'
import { IdleReaderTimeout } from './idle-reader-timeout.ts'
import { localPorts } from './job-ports.ts'
import { FolderJob } from './jobs/folder-job.ts'
import { followed, freeDestination } from './owners.ts'
import { dropUnused, SINGLE_FILE } from './placing/copies.ts'
import { isUnchanged } from './placing/local-changes.ts'
import { migrate } from './placing/migration.ts'
import type { FollowedDownloads, PieceLog } from './sources/piece-log.ts'
import { localContentFor, publicOnly } from './sources/usable-content.ts'

/** Finished downloads that are remembered. The oldest goes. */
const MAX_FINISHED = 1_000
/** Known providers saved with a record: as many as a link can name. */
const MAX_PEERS = 16
/** Queue polling interval, ms. */
const LOOK_MS = 1_000
/** Downloads without a source that are looked up in the catalog at each poll. */
const LOOKUPS_PER_POLL = 100
const PRUNE_TRASH_MS = 24 * 60 * 60_000
/** How long a `get` waits for a source when it does not say, ms. */
const DEFAULT_TIMEOUT_MS = 30_000

export class Downloads implements BlockSource, FollowedDownloads {
  readonly #options: DownloadsOptions
  readonly #items = new Map<string, DownloadItem>()
  readonly #queue: DownloadQueue
  /** Downloads without a source that this round of lookups has not reached yet. */
  #toLookUp: DownloadItem[] = []
  readonly #idleReaders: IdleReaderTimeout
  /** Identical requests take turns, so that they share one download. */
  readonly #requests = new TaskLanes(1)
  readonly #working = new Set<Promise<void>>()
  /** Why the downloads folder cannot be used, while its disk is not mounted. */
  #folderAway: string | undefined
  #timers: NodeJS.Timeout[] = []
  #stopped: AbortController | undefined

  constructor(options: DownloadsOptions) {
    this.#options = options
    this.#queue = new DownloadQueue(peer => (peer === options.self ? 0 : options.connectedAt?.(peer)))
    this.#idleReaders = new IdleReaderTimeout(options.idleReaderMs, item => {
      // Whatever cannot be ended now ends with the node.
      void this.#endUnread(item).catch(() => undefined)
    })
  }

  /** Loads the downloads of earlier runs; the unfinished ones go on. */
  async start(signal: AbortSignal): Promise<void> {
    const stopped = new AbortController()
    this.#stopped = stopped
    signal.addEventListener('abort', () => stopped.abort(signal.reason), { signal: stopped.signal })
    const stored = await this.#options.store.load()
    for (const { record, have } of stored.sort((a, b) => a.record.createdAt - b.record.createdAt)) {
      // Readers and replicas request their downloads again.
      if (record.owner !== 'user' && record.state === 'unfinished') record.state = 'paused'
      if (record.copy === undefined)
        await migrate(record, this.#options).catch(error => this.#options.onError?.(error))
      const item = new DownloadItem(record, have)
      // A follow requests its update again, if it still wants that version.
      const isFollows = record.update !== undefined && this.#options.isFollowed?.(record.target) === true
      item.isDormant = isFollows || (this.#options.temporary === true && record.code === undefined)
      this.#items.set(record.id, item)
    }
    this.#dropUnused()
    this.#folderAway = await this.#whyAway(this.#options.folder)
    this.#track(this.#removeStrays(stopped.signal))
    this.#track(this.#pruneTrash())
    this.#startWaiting()
    const { diskRetryMs = DISK_CHECK_MS } = this.#options
    this.#timers = [
      // Also starts the next download when one has lost its sources.
      setInterval(() => this.#track(this.#retryMounts()), LOOK_MS).unref(),
      setInterval(
        () => this.#track(this.#lookUpSources().catch(error => this.#options.onError?.(error))),
        LOOK_MS
      ).unref(),
      setInterval(() => this.#track(this.#retryDisks()), diskRetryMs).unref(),
      setInterval(() => this.#track(this.#pruneTrash()), PRUNE_TRASH_MS).unref()
    ]
  }

  /** Stops all runs and saves what they have. */
  async stop(): Promise<void> {
    this.#stopped?.abort(nodeStops())
    for (const timer of this.#timers) clearInterval(timer)
    this.#idleReaders.stop()
    await Promise.all([...this.#items.values()].map(item => item.halt('stopped')))
    while (this.#working.size > 0) await Promise.all(this.#working)
  }

  async *get(request: DownloadRequest, options: { signal: AbortSignal }): AsyncGenerator<GetEvent> {
    const item = await this.#itemFor(request)
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = request
    try {
      yield* this.#waitFor(item, options.signal, timeoutMs)
    } catch (error) {
      // The link may be an old one. Left waiting, it would roll the folder back whenever a source appears.
      const isUnstarted =
        item.record.update !== undefined && item.record.size === null && hasFault(error, 'no-source')
      if (isUnstarted && this.#items.has(item.record.id)) await this.cancel(item.record.id)
      throw error
    }
  }

  /** Queues a download, or finds the one that answers the request. @returns its id */
  async add(request: DownloadRequest): Promise<string> {
    const { record } = await this.#itemFor(request)
    this.#startWaiting()
    return record.id
  }

  /** Follows a download until it is done, however long it lacks a source. @throws NodeError when it fails or is cancelled */
  async *watch(id: string, signal: AbortSignal): AsyncGenerator<GetEvent> {
    yield* this.#waitFor(this.#item(id), signal)
  }

  async *#waitFor(item: DownloadItem, signal: AbortSignal, timeoutMs?: number): AsyncGenerator<GetEvent> {
    item.watchers++
    try {
      this.#startWaiting()
      yield* waitFor(item, { timeoutMs, clock: this.#options.clock, signal: this.#untilStopped(signal) })
    } finally {
      item.watchers--
    }
  }

  /** What a replica's download wrote, if it finished in this run. */
  resultOf(id: string): DownloadResult | undefined {
    return this.#items.get(id)?.result
  }

  /** Whether a download that is meant to run has had nothing from its sources for `ms`. */
  isStalled(id: string, ms: number): boolean {
    const { job, isQueued = false, diskPause } = this.#items.get(id) ?? {}
    return job === undefined ? isQueued || diskPause !== undefined : this.starvedMs(id) >= ms
  }

  /** How long a running download has received nothing from its sources; 0 if it is not running. */
  starvedMs(id: string): number {
    const job = this.#items.get(id)?.job
    return job === undefined || job.isEnding ? 0 : steadyNow(this.#options.clock) - job.fedAt
  }

  /** Whether an update is writing at or around a path. */
  isUpdating(path: string): boolean {
    return this.#items
      .values()
      .some(
        ({ isRunning, record }) =>
          isRunning && record.state === 'unfinished' && record.update && isInside(record.target, path)
      )
  }

  /** The listed downloads to a path. */
  recordsAt(target: string): Array<Readonly<DownloadRecord>> {
    return [...this.#items.values()].flatMap(({ record, isListed }) =>
      isListed && record.target === target ? record : []
    )
  }

  async cancelUnfinished(target: string): Promise<void> {
    for (const { record } of [...this.#items.values()])
      if (record.target === target && record.update !== undefined && record.state !== 'done')
        await this.cancel(record.id)
  }

  /** Whether a finished download is still on disk as it was written. */
  async isIntact(id: string): Promise<boolean> {
    const item = this.#items.get(id)
    return item !== undefined && (await this.#isIntact(item.record))
  }

  /** A finished download, and its files in the index. @throws NodeError `not-found` */
  written(id: string): { record: Readonly<DownloadRecord>; copy: Copy | undefined } {
    const { record, isListed } = this.#item(id)
    if (!isListed || record.state !== 'done' || record.path === null)
      throw new NodeError({ code: 'not-found', message: `download ${id} has not finished` })
    return { record, copy: this.#options.placed.copy(record.copy ?? id) }
  }

  /** Cancels or forgets the replica downloads of a cid into a folder. */
  async cancelReplicas(cid: string, folder: string): Promise<void> {
    for (const { isReplica, record } of this.#items.values())
      if (isReplica && record.cid === cid && dirname(record.target) === folder) await this.cancel(record.id)
  }

  /**
   * A reader of a file: of the download that there is, or of a new one, which goes on for as long as it has readers.
   *
   * @param options.id - read from this download
   * @throws NodeError as `get`; `busy` when too many others are read; `bad-input` for a folder
   */
  async read(
    of: Target,
    options: { id?: string; timeoutMs?: number | undefined; signal: AbortSignal }
  ): Promise<DownloadReading> {
    const { files, store, clock } = this.#options
    this.#refuseBlocked(of)
    const folder = this.#items
      .values()
      .find(({ job, isListed }) => isListed && job instanceof FolderJob && job.file(of.cid))
    const item = options.id === undefined ? (folder ?? (await this.#itemToRead(of))) : this.#item(options.id)
    this.#idleReaders.onBack(item)
    const stopped = this.#stopped?.signal ?? AbortSignal.abort(nodeStops())
    const opening = DownloadReading.open(
      item,
      of.cid,
      { files, store, clock, stopped, onClose: () => this.#idleReaders.onLeft(item) },
      { timeoutMs: options.timeoutMs ?? DEFAULT_TIMEOUT_MS, signal: options.signal }
    )
    this.#startWaiting()
    return await opening
  }

  /** Restarts the downloads that contain a cid, so that they fail on it. */
  onBlocked(cid: string): void {
    for (const item of this.#items.values())
      if (item.isRunning && (item.record.cid === cid || item.file(cid))) this.#track(item.halt('blocked'))
  }

  warnings(): Warning[] {
    if (this.#folderAway === undefined) return []
    return [{ reason: 'downloads-on-hold', message: `downloads are on hold: ${this.#folderAway}` }]
  }

  /** The downloads whose sender may still expect a receipt. */
  withCode(): Array<Readonly<DownloadRecord>> {
    return this.#records().filter(({ code }) => code !== undefined)
  }

  /** Forgets the code of a send that is over. An unfinished download fails with `error`, and keeps its blocks for a new code. */
  async endSend(id: string, code: string, error: NodeError): Promise<void> {
    const item = this.#items.get(id)
    if (item?.record.code !== code) return
    const { record } = item
    if (record.state !== 'done') {
      item.isDormant = true
      await item.halt('its send has ended')
      await item.work
    }
    if (record.code !== code) return
    record.code = undefined
    if (record.state !== 'done') {
      record.state = 'failed'
      item.diskPause = undefined
      item.setError(problemOf(error))
      item.fail(error)
    }
    await this.#changed(item)
  }

  list(): Download[] {
    return [...this.#items.values()].flatMap(item => (item.isListed ? item.view() : []))
  }

  previews(): Download[] {
    return [...this.#items.values()].flatMap(item => (item.record.owner === 'preview' ? item.view() : []))
  }

  /** @throws NodeError `not-found`, or `conflict` when it has ended */
  async pause(id: string): Promise<Download> {
    const item = this.#unfinished(id)
    item.diskPause = undefined
    item.record.state = 'paused'
    await item.halt('paused')
    await this.#changed(item)
    return item.view()
  }

  /** Also for failed ones. @throws as `pause` */
  async resume(id: string): Promise<Download> {
    const item = this.#unfinished(id)
    item.diskFaults = 0
    item.reopen()
    this.#startWaiting()
    await this.#options.store.save(item.record)
    return item.view()
  }

  /** @throws NodeError `not-found` */
  async cancel(id: string): Promise<Download> {
    const { update, target, state, copy } = this.#item(id).record
    if (state === 'done' && update !== undefined && this.#options.isFollowed?.(target))
      throw followed(target, 'leave its last update in the list')
    const download = await this.#cancel(id)
    this.#dropUnused([copy])
    return download
  }

  async #cancel(id: string): Promise<Download> {
    const { store } = this.#options
    const item = this.#item(id)
    this.#items.delete(id)
    await item.halt('cancelled')
    if (item.record.state !== 'done') {
      item.fail(new NodeError({ code: 'conflict', message: `download ${id} was cancelled` }))
      const { target, path, isFolder } = item.record
      const { files, placed } = this.#options
      if (item.record.finish !== 'hold')
        await this.#options.ledger
          ?.finish(item.record, placedSoFar(item.record, placed))
          .catch(error => this.#options.onError?.(error))
      const unlessHung = (error: unknown): void => {
        if (problemOf(error).reason !== 'disk-not-responding') throw error
        this.#options.onError?.(error)
      }
      if (isFolder) await files.removeIn({ id, folder: path ?? target }).catch(unlessHung)
      else {
        const beside = placed.row(item.record.copy ?? id, SINGLE_FILE)?.savedAs
        await files.remove({ id, target: beside ? join(dirname(target), beside) : target }).catch(unlessHung)
      }
    }
    await store.remove(id)
    this.#startWaiting()
    return item.view()
  }

  /** What running downloads have of a file, as far as it is for all. */
  async find(root: string, _asker: PeerKey): Promise<ServedFile | undefined> {
    const { files, onError } = this.#options
    for (const item of this.#offered()) {
      const offer = item.offer(root)
      if (offer === undefined) continue
      const facts = offer.path === undefined ? undefined : await files.stat(offer.path).catch(onError)
      return { ...offer.served, ...facts?.traits }
    }
    return undefined
  }

  follow(root: string, follower: PeerKey): PieceLog | undefined {
    for (const item of this.#offered()) {
      const { job, record } = item
      const log =
        job instanceof FolderJob ? job.follow(root, follower) : record.cid === root && job?.follow(follower)
      if (!log) continue
      item.hasFollowers = true
      return log
    }
    return undefined
  }

  /** Peers from which a file is being fetched. */
  sourcesOf(root: string): PeerKey[] {
    return [...this.#items.values()]
      .flatMap(({ record, job }) => (record.cid === root ? (job?.sources ?? []) : []))
      .flatMap(({ peer, bytes }) => (bytes > 0 ? [peer] : []))
  }

  /** Downloads that other peers may fetch from. */
  #offered(): Iterable<DownloadItem> {
    const { reshare } = this.#options
    return this.#items
      .values()
      .filter(
        ({ job, handover, record, isListed, isReplica }) =>
          (job ?? handover) && record.finish === 'hold' && (isListed ? reshare !== false : isReplica)
      )
  }

  #refuseBlocked({ cid, name = cid }: Pick<Target, 'cid' | 'name'>): void {
    if (this.#options.isBlocked?.(cid)) throw blockedContent(name)
  }

  #untilStopped(signal: AbortSignal): AbortSignal {
    return this.#stopped === undefined ? signal : AbortSignal.any([signal, this.#stopped.signal])
  }

  #item(id: string): DownloadItem {
    const item = this.#items.get(id)
    if (item !== undefined) return item
    throw new NodeError({
      code: 'not-found',
      message: `there is no download ${id}; \`p2pnode downloads\` lists them`
    })
  }

  #unfinished(id: string): DownloadItem {
    const item = this.#item(id)
    if (item.record.state !== 'done') return item
    throw new NodeError({ code: 'conflict', message: `download ${id} has already finished` })
  }

  /** The download that a request starts, joins or finds finished. */
  async #itemFor(request: DownloadRequest): Promise<DownloadItem> {
    const destination = await freeDestination(request, this.#records(), this.#options)
    return await this.#requests.run(`${request.target.cid} ${destination.target}`, () =>
      this.#joinOrCreate(request, destination)
    )
  }

  async #joinOrCreate(request: DownloadRequest, destination: Destination): Promise<DownloadItem> {
    const same = this.#items
      .values()
      .filter(({ record }) => record.cid === request.target.cid && record.target === destination.target)
    for (const item of [...same].reverse()) {
      await item.notEnding()
      if (!answers(item.record, request)) continue
      if (item.record.state !== 'done') {
        if (request.update)
          item.record.replaces ??= (await this.#earlierVersions(request, destination))?.map(copyOf)
        await item.askedAgain(request)
        adoptCode(item.record, request, this.#options.clock.now())
        await this.#keep(item)
        return item
      }
      if (item.isReplica || !(await this.#isIntact(item.record))) continue
      adoptCode(item.record, request, this.#options.clock.now())
      if (request.code !== undefined) await this.#changed(item)
      return item
    }
    return await this.#create(request, destination)
  }

  async #isIntact({ id, copy: copyId = id, cid, skipped }: DownloadRecord): Promise<boolean> {
    try {
      const copy = this.#options.placed.copy(copyId)
      const signal = this.#stopped?.signal ?? AbortSignal.abort(nodeStops())
      return copy?.cid === cid && skipped === undefined && (await isUnchanged(copy, this.#options, signal))
    } catch (error) {
      this.#options.onError?.(error)
      return false
    }
  }

  /** Unfinished downloads of other versions would write over an update. The index keeps the files that they delivered. */
  async #supersede({ target, replaces }: DownloadRecord): Promise<void> {
    for (const record of this.recordsAt(target))
      if (record.state !== 'done' && replaces?.includes(copyOf(record)) !== false)
        await this.#cancel(record.id)
  }

  /** Undefined for a follow, which owns its destination. */
  async #earlierVersions(
    request: DownloadRequest,
    { target }: Destination
  ): Promise<DownloadRecord[] | undefined> {
    if (request.copy !== undefined) return undefined
    const records = this.recordsAt(target).filter(({ finish }) => finish !== 'decrypt')
    return await earlierVersions(request, records, this.#options)
  }

  #records(): DownloadRecord[] {
    return [...this.#items.values()].map(({ record }) => record)
  }

  /** @param ids - of the copies to consider; all by default */
  #dropUnused(ids?: ReadonlyArray<string | undefined>): void {
    const { placed, onError } = this.#options
    try {
      const copies = ids?.flatMap(id => placed.copy(id ?? '') ?? []) ?? placed.copies()
      dropUnused(copies, this.#records(), this.#options)
    } catch (error) {
      onError?.(error)
    }
  }

  async #itemToRead(of: Target): Promise<DownloadItem> {
    const request: DownloadRequest = { target: of, owner: 'reader' }
    const destination = await destinationOf(request, this.#options)
    const items = [...this.#items.values()].filter(
      ({ record, isListed }) => isListed && record.cid === of.cid && record.finish !== 'decrypt'
    )
    await Promise.all(items.map(item => item.notEnding()))
    for (const item of items)
      if (item.record.state === 'done' && (await this.#isIntact(item.record))) return item
    const item = items.find(({ job }) => job !== undefined) ?? items.find(it => it.record.state !== 'done')
    if (item === undefined) return await this.#create(request, destination)
    if (item.record.isFolder) throw onlyFiles(of.cid)
    item.isDormant = false
    if (item.record.state !== 'unfinished') {
      // It is resumed for them only, and stays on the list when they have gone.
      item.isKept = item.record.owner === 'user'
      item.record.owner = 'reader'
      item.reopen()
    }
    return item
  }

  async #create(request: DownloadRequest, destination: Destination): Promise<DownloadItem> {
    this.#refuseBlocked(request.target)
    const { target } = destination
    const skipped = await fileToSkip(target, request.onExists, this.#options.files)
    const { clock, random, self } = this.#options
    const now = clock.now()
    // Several nodes may put their downloads into one folder, and each knows its own by this.
    const id = `${Buffer.from(random.bytes(6)).toString('hex')}_${self.slice(-4)}`
    const record = newRecord(id, request, destination, now)
    const item = new DownloadItem(record, undefined)
    if (skipped !== undefined) {
      const { size, mtimeMs } = skipped
      Object.assign(record, {
        path: target,
        size,
        state: 'done',
        finishedAt: now,
        mtimeMs,
        skipped: [target]
      })
      // It is the answer, but it was never compared with the cid, so it is not remembered as a download.
      return item
    }
    if (record.update !== undefined) {
      const earlier = await this.#earlierVersions(request, destination)
      record.replaces = earlier?.map(copyOf)
      record.copy = request.copy ?? earlier?.[0]?.copy ?? id
      record.places ??= earlier?.[0]?.places
      // The folder of an ended follow is the user's to update.
      if (request.copy === undefined && this.#options.placed.copy(record.copy)?.follow !== undefined)
        this.#options.placed.write(record.copy, { copy: { follow: undefined } })
      await this.#supersede(record)
    }
    this.#items.set(record.id, item)
    this.#emit(item)
    try {
      await this.#keep(item)
    } catch (error) {
      this.#items.delete(record.id)
      await item.halt('not kept')
      item.fail(error)
      throw error
    }
    return item
  }

  /** Whoever is told of a download can rely on it: it goes on also when this process is killed now. */
  async #keep(item: DownloadItem): Promise<void> {
    const { record } = item
    const known = await this.#options.finder.known(record.cid)
    record.peers = [...new Set([...known, ...(record.peers ?? [])])].slice(0, MAX_PEERS)
    item.setCandidates(known)
    await this.#options.store.save(record)
  }

  /** What is verified is kept for the next reader; what is nothing leaves the list. */
  async #endUnread(item: DownloadItem): Promise<void> {
    const { record, job, isKept } = item
    const isEmpty = (job?.bytesDone ?? record.bytesDone) === 0
    if (isKept) record.owner = 'user'
    item.isKept = false
    // A file that has all its bytes only needs its name.
    if (job !== undefined && !isEmpty && job.bytesDone === record.size) return
    await (isEmpty && !isKept ? this.cancel(record.id) : this.pause(record.id))
  }

  /** Goes on with those whose disk may take something by now. `written`: path of a download that its disk took just now. */
  async #retryDisks(written?: string): Promise<void> {
    const { files, clock } = this.#options
    for (const item of this.#items.values()) {
      const { diskPause } = item
      if (diskPause === undefined || item.isDiskAway) continue
      const disk = await files.diskOf(written ?? item.record.target).catch(() => undefined)
      const isOver = diskPause.isOver(disk, steadyNow(clock), written !== undefined)
      if (isOver && item.diskPause === diskPause) item.reopen()
    }
    this.#startWaiting()
  }

  /** Resumes the downloads whose disk is mounted again. */
  async #retryMounts(): Promise<void> {
    if (this.#folderAway !== undefined) this.#folderAway = await this.#whyAway(this.#options.folder)
    for (const item of this.#items.values()) {
      const { diskPause, isDiskAway, record } = item
      if (diskPause === undefined || !isDiskAway) continue
      const isBack = (await this.#whyAway(record.target)) === undefined
      if (isBack && item.diskPause === diskPause) item.reopen()
    }
    this.#startWaiting()
  }

  #whyAway(path: string): Promise<string | undefined> {
    return this.#options.files.checkMounted(path).then(
      () => undefined,
      (error: Error) => error.message
    )
  }

  /** Deletes part files whose record was damaged or never written. */
  async #removeStrays(signal: AbortSignal): Promise<void> {
    const { files, self } = this.#options
    const ids = (): string[] =>
      [...this.#items].flatMap(([id, { record }]) => (record.state === 'done' ? [] : id))
    const folders = this.#items.values().map(({ record }) => dirname(record.path ?? record.target))
    for (const folder of new Set([this.#options.folder, ...folders]))
      if (!signal.aborted) await files.removeStrays({ folder, self, ids })
  }

  async #pruneTrash(): Promise<void> {
    const { files, clock, onError } = this.#options
    const trashes = new Set(
      this.#items.values().flatMap(({ record }) => (record.updated ? [record.updated.trash] : []))
    )
    for (const trash of trashes)
      await files.trash.prune(dirname(trash), clock.now(), clock.now() - PRUNE_TRASH_MS).catch(onError)
  }

  /** Notices new providers of downloads that are not searching. */
  async #lookUpSources(): Promise<void> {
    if (this.#toLookUp.length === 0)
      this.#toLookUp = [...this.#items.values()].filter(item => item.lacksSource && item.isQueued)
    for (const item of this.#toLookUp.splice(-LOOKUPS_PER_POLL))
      item.setCandidates(await this.#options.finder.known(item.record.cid))
  }

  #startWaiting(): void {
    if (this.#stopped === undefined || this.#stopped.signal.aborted) return
    const now = steadyNow(this.#options.clock)
    const { start, suspend } = this.#queue.next([...this.#items.values()], now)
    for (const item of suspend) if (!item.isHalted) this.#track(item.halt('it has no source'))
    for (const item of start) {
      item.startedAt = now
      item.isRunning = true
      item.work = this.#run(item)
      this.#track(item.work)
    }
  }

  /** What is begun is ended before the node stops: a record that is not saved is a file that is fetched twice. */
  #track(work: Promise<void>): void {
    this.#working.add(work)
    void work.finally(() => this.#working.delete(work))
  }

  /** Never rejects: what goes wrong is the download's state. */
  async #run(item: DownloadItem): Promise<void> {
    try {
      const { record } = item
      // With nothing to update, it is an ordinary download.
      const isNew =
        record.update !== undefined &&
        record.path === null &&
        !this.#options.isFollowed?.(record.target) &&
        (await this.#options.files.stat(record.target)) === undefined
      const { result, placement } = await item.run(() => this.#portsFor(item))
      await this.#finish(item, { result: isNew ? { ...result, updated: undefined } : result, placement })
    } catch (error) {
      await this.#onFailure(item, error)
    }
    const { handover } = item
    void item.shared.then(() => {
      if (item.handover === handover) item.handover = undefined
    })
    await this.#changed(item)
    item.isRunning = false
    this.#startWaiting()
  }

  async #portsFor(item: DownloadItem): Promise<JobPorts> {
    const { files, client, limit, clock } = this.#options
    this.#refuseBlocked(item.record)
    await files.checkMounted(item.record.target)
    const local = await localContentFor(item.record, this.#options)
    if (local.isPrivate) this.#onRestricted(item)
    await this.#withhold(item)
    const replaceable = new Set(item.record.update && item.record.replaces)
    return {
      ...this.#options,
      ...(await localPorts(item.record, local, { ...this.#options, replaceable }, item.halted)),
      ...(item.isReplica && { client: publicOnly(client), limit: limit?.background() }),
      onRestricted: () => this.#onRestricted(item),
      secret: item.secret,
      onChange: () => {
        item.notify()
        if (item.mayTell(steadyNow(clock))) this.#emit(item)
      }
    }
  }

  /** Remembered at once: another run may need no source any more. */
  #onRestricted(item: DownloadItem): void {
    if (!item.restrict()) return
    this.#track(this.#changed(item))
    this.#track(this.#withhold(item).catch(error => this.#options.onError?.(error)))
  }

  async #withhold({ record }: DownloadItem): Promise<void> {
    if (record.finish !== 'hold') await this.#options.ledger?.begin(record)
  }

  async #finish(item: DownloadItem, { result, placement }: Finished): Promise<void> {
    const { files, placed, clock } = this.#options
    const { record } = item
    // In this order: a file that the index has settled is not part of a later result.
    if (record.finish !== 'hold')
      await this.#options.ledger?.finish(record, await filesOf(record, result, files, item.halted))
    await placement.record()
    // A file that was already there may be private.
    const isFetched = 'files' in result || result.outcome === 'written'
    const isHeld = item.isListed && record.finish === 'hold' && isFetched
    const reshared = isHeld ? resharedOf(record, result, placement, placed) : undefined
    if ('files' in result && result.failure !== undefined) {
      if (reshared !== undefined) this.#hold(item, result, reshared)
      throw result.failure
    }
    const facts = await files.stat(result.path)
    if (item.isReplica) item.result = result
    Object.assign(record, deviationsOf(record, result), {
      state: 'done',
      path: result.path,
      size: record.size ?? ('manifest' in result ? result.manifest.size : 0),
      key: undefined,
      finishedAt: clock.now(),
      mtimeMs: facts?.mtimeMs ?? 0
    })
    this.#queue.onFinished(item)
    this.#pruneFinished(record)
    if (reshared !== undefined) this.#hold(item, result, reshared)
    this.#track(this.#retryDisks(result.path))
  }

  #hold(item: DownloadItem, result: DownloadResult, reshared: Reshared): void {
    const { hold, scanned } = this.#options
    const holding = hold(result, reshared).catch(async error => {
      const { message, reason } = problemOf(error)
      item.setError({ message: `finished, but not shared: ${message}`, reason })
      await this.#changed(item)
      return undefined
    })
    this.#track(holding.then(() => undefined))
    // Not tracked: stopping the node must not wait for a scan.
    item.shared = holding.then(share => share && scanned?.(share.id))
  }

  #emit(item: DownloadItem): void {
    if (item.isListed) this.#options.onUpdated?.(item.view())
  }

  async #onFailure(item: DownloadItem, error: unknown): Promise<void> {
    if (item.isHalted) return
    const { record } = item
    item.setError(problemOf(error))
    if (isDiskPause(error)) {
      const pause = await DiskPause.begin(record, ++item.diskFaults, this.#options)
      item.isDiskAway = 'isAway' in (error as NodeError).fault
      if (!item.isHalted) item.diskPause = pause
      return
    }
    record.state = 'failed'
    item.fail(error)
  }

  async #changed(item: DownloadItem): Promise<void> {
    item.notify()
    if (!this.#items.has(item.record.id)) return
    this.#emit(item)
    try {
      await this.#options.store.save(item.record)
    } catch (error) {
      // What the record would have said is still true here; the next change is saved again.
      if (item.record.error === null) item.setError(problemOf(error))
    }
  }

  #pruneFinished(latest: DownloadRecord): void {
    const finished = [...this.#items.values()].filter(item => item.isListed && item.record.state === 'done')
    const outdated = finished.filter(({ record }) => isOutdatedBy(record, latest))
    const oldest = finished
      .slice(0, Math.max(0, finished.length - outdated.length - MAX_FINISHED))
      .filter(({ record }) => !this.#options.isFollowed?.(record.target))
    for (const { record } of [...outdated, ...oldest]) {
      this.#items.delete(record.id)
      this.#track(this.#options.store.remove(record.id).catch(error => this.#options.onError?.(error)))
    }
    if (oldest.length > 0) this.#dropUnused(oldest.map(({ record }) => record.copy))
  }
}
