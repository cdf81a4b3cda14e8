/**
 * Runs the downloads whose turn it is, and retries those that wait for a disk or a source.
 */

import { dirname, join } from 'node:path'
import { problemOf } from '../../base/reasons.ts'
import { isDiskPause, NodeError, nodeStops } from '../api/errors.ts'
import { Gathering } from '../timing/gathering.ts'
import { DISK_CHECK_MS, DiskPause, diskAt } from './disk-pause.ts'
import type { DownloadItem } from './download-item.ts'
import type { DownloadList } from './download-list.ts'
import type { DownloadsOptions } from './download-ports.ts'
import { DownloadQueue, frontOf } from './download-queue.ts'
import type { DownloadRecord } from './download-record.ts'
import { exceedsOffer, isReceivedPrivately } from './download-record.ts'
import { finishDownload } from './finish-download.ts'
import { placedSoFar } from './finished-result.ts'
import { type JobPorts, localPorts } from './job-ports.ts'
import { SINGLE_FILE } from './placing/copies.ts'
import type { RemotePathResolver } from './remote-path-resolver.ts'
import { localContentFor, publicOnly, refuseBlocked } from './sources/usable-content.ts'

/** Queue polling interval, ms. */
const LOOK_MS = 1_000
/** Downloads without a source that are looked up in the catalog at each poll. */
const LOOKUPS_PER_POLL = 100
const ARRIVAL_GROUP = { size: 64, waitMs: 250 }

export class DownloadRunner {
  readonly #list: DownloadList
  readonly #options: DownloadsOptions
  readonly #resolver: RemotePathResolver
  readonly #queue: DownloadQueue
  readonly #arrivals: Gathering
  readonly #working = new Set<Promise<unknown>>()
  /** Downloads without a source that this round of lookups has not reached yet. */
  #toLookUp: DownloadItem[] = []
  /** Why the downloads folder cannot be used, while its disk is not mounted. */
  folderAway: string | undefined
  /** Aborted unless the node is running. */
  stopped = AbortSignal.abort(nodeStops())

  constructor(list: DownloadList, resolver: RemotePathResolver, options: DownloadsOptions) {
    this.#resolver = resolver
    this.#list = list
    this.#options = options
    this.#arrivals = new Gathering(options.clock, ARRIVAL_GROUP)
    this.#queue = new DownloadQueue(peer => (peer === options.self ? 0 : options.connectedAt?.(peer)))
  }

  async start(stopped: AbortSignal): Promise<void> {
    this.stopped = stopped
    this.folderAway = await this.#whyAway(this.#options.folder)
    this.startWaiting(this.#list.inOrder())
    // Also starts the next download when one has lost its sources.
    this.every(LOOK_MS, () => this.#retryMounts())
    this.every(LOOK_MS, () => this.#lookUpSources())
    this.every(LOOK_MS, () => this.#resolver.poll(stopped).then(() => this.startWaiting()))
    this.every(DISK_CHECK_MS, () => this.#retryDisks())
    // For throttled progress, and for states that depend on the queue.
    this.every(LOOK_MS, async () => {
      for (const item of this.#list.items()) this.#reportProgress(item)
    })
  }

  async stop(): Promise<void> {
    this.#arrivals.release()
    await Promise.all(this.#list.items().map(item => item.halt('stopped')))
    while (this.#working.size > 0) await Promise.all(this.#working)
  }

  /** `stop` waits for this work: a record that is not saved is a file that is fetched twice. */
  track(work: Promise<unknown>): void {
    const tracked = work
      .catch(error => this.#options.onError?.(error))
      .finally(() => this.#working.delete(tracked))
    this.#working.add(tracked)
  }

  every(ms: number, work: () => Promise<void>): void {
    if (this.stopped.aborted) return
    const cancelTimer = this.#options.clock.timers.every(ms, () => this.track(work()))
    this.stopped.addEventListener('abort', cancelTimer)
  }

  /** @param items - those to consider */
  startWaiting(items: readonly DownloadItem[] = frontOf(this.#list.inOrder())): void {
    if (this.stopped.aborted) return
    const now = this.#options.clock.steadyNow()
    const { start, suspend } = this.#queue.next(items, now)
    for (const item of suspend) if (!item.isHalted) this.track(item.halt('it has no source'))
    for (const item of start) {
      item.begin(now)
      item.work = this.#run(item)
      this.track(item.work)
    }
  }

  /** Removes a download and its part files. The files that it has placed stay. */
  async cancel(item: DownloadItem): Promise<void> {
    const { ledger, placed, onError } = this.#options
    const { record } = item
    await this.#list.remove(item, async () => {
      await item.halt('cancelled')
      if (record.state === 'done') return
      item.fail(new NodeError({ code: 'conflict', message: `download ${record.id} was cancelled` }))
      if (isReceivedPrivately(record))
        await ledger?.finish(record, placedSoFar(record, placed)).catch(onError)
      await this.#removeParts(record).catch(error => {
        if (problemOf(error).reason !== 'disk-not-responding') throw error
        onError?.(error)
      })
    })
    this.startWaiting()
  }

  async #removeParts({ id, copy = id, target, path, isFolder }: DownloadRecord): Promise<void> {
    const { files, placed } = this.#options
    if (isFolder) return await files.removeIn({ id, folder: path ?? target })
    const beside = placed.row(copy, SINGLE_FILE)?.savedAs
    await files.remove({ id, target: beside ? join(dirname(target), beside) : target })
  }

  /** Never rejects: what goes wrong is the download's state. */
  async #run(item: DownloadItem): Promise<void> {
    try {
      const { record } = item
      await this.#resolver.refresh(item)
      using _writing = this.#options.destinations.write(record.copy)
      // With nothing to update, it is an ordinary download.
      const isNew =
        record.update !== undefined &&
        record.path === null &&
        !this.#options.destinations.follows.has(record.target) &&
        (await this.#options.files.stat(record.target)) === undefined
      const { result, placement } = await item.run(await this.#portsFor(item))
      if (isNew) result.updated = undefined
      await this.#joinGroup(item)
      await finishDownload(item, { result, placement }, this.#options)
      this.#queue.onFinished(item)
      this.track(this.#list.prune(record))
      this.track(this.#retryDisks(result.path))
    } catch (error) {
      await this.#onFailure(item, error)
    }
    item.servingJob = undefined
    await this.#list.save(item)
    item.isRunning = false
    item.hasArrived = false
    this.startWaiting()
  }

  /** Small files are recorded and reshared in groups, which share their writes. Meanwhile, the next ones start. */
  async #joinGroup(item: DownloadItem): Promise<void> {
    if (!item.isSmallFile || item.isUrgent) return
    item.hasArrived = true
    this.startWaiting()
    const isComing = (other: DownloadItem): boolean =>
      other.isRunning && !other.hasArrived && !other.lacksSource && other.isSmallFile
    await this.#arrivals.join(this.#list.inOrder().some(isComing))
  }

  async #portsFor(item: DownloadItem): Promise<JobPorts> {
    const { files, client, limit } = this.#options
    refuseBlocked(item.record, this.#options)
    await files.checkMounted(item.record.target)
    const local = await localContentFor(item.record, this.#options)
    if (local.isPrivate) this.#onRestricted(item)
    await this.#withhold(item)
    const replaceable = new Set(item.record.update && item.record.replaces)
    return {
      ...this.#options,
      ...(await localPorts(item.record, local, { ...this.#options, replaceable }, item.halted)),
      client: { open: (peer, options) => client.open(peer, { ...options, isUrgent: item.isUrgent }) },
      ...(item.isReplica && { client: publicOnly(client), limit: limit?.background() }),
      onRestricted: () => this.#onRestricted(item),
      secret: item.secret,
      onChange: () => {
        if (!item.isHalted && exceedsOffer(item.record, item.job?.bytesDone)) this.track(this.cancel(item))
        item.notify()
        this.#reportProgress(item)
      }
    }
  }

  #reportProgress(item: DownloadItem): void {
    if (item.mayTell(this.#options.clock.steadyNow())) this.#list.report(item)
  }

  /** Remembered at once: another run may need no source any more. */
  #onRestricted(item: DownloadItem): void {
    if (!item.restrict()) return
    this.track(this.#list.save(item))
    this.track(this.#withhold(item))
  }

  async #withhold({ record }: DownloadItem): Promise<void> {
    if (isReceivedPrivately(record)) await this.#options.ledger?.begin(record)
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

  /** Goes on with those whose disk may take something by now. `written`: path of a download that its disk took just now. */
  async #retryDisks(written?: string): Promise<void> {
    const { clock, dataFolder } = this.#options
    let dataDisk: ReturnType<typeof diskAt> | undefined
    for (const item of this.#list.items()) {
      const { diskPause } = item
      if (diskPause === undefined || item.isDiskAway) continue
      const disk = await diskAt(written ?? item.record.target, this.#options)
      dataDisk ??= diskAt(dataFolder, this.#options)
      const isOver =
        diskPause.isOver(disk, clock.steadyNow(), written !== undefined) ||
        diskPause.isDataDiskFreed(await dataDisk)
      if (isOver && item.diskPause === diskPause) item.reopen()
    }
    if (dataDisk !== undefined) this.startWaiting()
  }

  /** Resumes the downloads whose disk is mounted again. */
  async #retryMounts(): Promise<void> {
    if (this.folderAway !== undefined) this.folderAway = await this.#whyAway(this.#options.folder)
    for (const item of this.#list.items()) {
      const { diskPause, isDiskAway, record } = item
      if (diskPause === undefined || !isDiskAway) continue
      const isBack = (await this.#whyAway(record.target)) === undefined
      if (isBack && item.diskPause === diskPause) item.reopen()
    }
    this.startWaiting(this.#list.inOrder())
  }

  #whyAway(path: string): Promise<string | undefined> {
    return this.#options.files.checkMounted(path).then(
      () => undefined,
      (error: Error) => error.message
    )
  }

  /** Notices new providers of downloads that are not searching. */
  async #lookUpSources(): Promise<void> {
    if (this.#toLookUp.length === 0)
      this.#toLookUp = [...this.#list.items()].filter(item => item.lacksSource && item.isQueued)
    for (const item of this.#toLookUp.splice(-LOOKUPS_PER_POLL))
      item.setCandidates(await this.#options.finder.known(item.record.cid))
  }
}
