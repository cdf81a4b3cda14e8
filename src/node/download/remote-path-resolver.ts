/**
 * A download by `PEER/PATH` or by a folder's row means whatever is there when its turn comes. This asks the owner.
 */
import type { PeerKey } from '../../base/ports.ts'
import { problemOf } from '../../base/reasons.ts'
import { hasFault } from '../api/errors.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import { parentsOf } from './destination.ts'
import type { DownloadItem } from './download-item.ts'
import type { DownloadList } from './download-list.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { DownloadRequest, DownloadTarget, RemotePath } from './download-record.ts'
import { freeDestination } from './owners.ts'

/** An answer is trusted for so long, and a download without a source asks again this often, ms. */
const FRESH_MS = 3_000
/** Between two dials to an owner who is offline, ms. */
const REDIAL_MS = 30_000

export class RemotePathResolver {
  readonly #list: DownloadList
  readonly #options: DownloadsOptions
  /** Requests for one entry of the downloads folder take turns, so that each sees the destinations of the others. */
  readonly #names = new TaskLanes(1)
  readonly #asking = new Set<PeerKey>()
  /** When the owner was last asked for each download, by `steadyNow`. */
  readonly #askedAt = new WeakMap<DownloadItem, number>()

  constructor(list: DownloadList, options: DownloadsOptions) {
    this.#list = list
    this.#options = options
  }

  inTurn<T>(request: DownloadRequest, work: () => Promise<T>): Promise<T> {
    const { name, cid } = request.target
    const [top = name ?? cid] = request.parents ? parentsOf(request) : []
    return this.#names.run(this.#options.files.safeName(top).toLowerCase(), work)
  }

  /** The request of a new download has just asked the owner. */
  onResolved(item: DownloadItem): void {
    this.#askedAt.set(item, this.#options.clock.steadyNow())
  }

  /** Ends a run, so that the next one fetches the current content. */
  async restart(item: DownloadItem): Promise<void> {
    this.#askedAt.delete(item)
    await item.restart()
  }

  /** Before a run. If the owner does not answer, it continues with the version that it knows. */
  async refresh(item: DownloadItem, halted: AbortSignal): Promise<void> {
    if (!this.#isDue(item)) return
    const target = await this.#ask(item, halted)
    halted.throwIfAborted()
    if (target !== undefined) await this.#adopt(item, target)
  }

  /** Asks about the downloads that have no cid yet, or no source. Each owner gets one request at a time. @returns whether there are any */
  async poll(signal: AbortSignal): Promise<boolean> {
    const now = this.#options.clock.steadyNow()
    const waiting = this.#list
      .items()
      .filter(item =>
        item.isUnresolved
          ? item.state.status === 'waiting'
          : item.job?.state === 'finding' && now - item.job.fedAt >= FRESH_MS && this.#isDue(item)
      )
    const byOwner = Map.groupBy(waiting, ({ record }) => (record.place as RemotePath).peer)
    await Promise.all(
      Array.from(byOwner, async ([peer, items]) => {
        const isOnline = this.#isConnected(peer)
        const mayDial = items.every(item => this.#ageOf(item) >= REDIAL_MS)
        if (this.#asking.has(peer) || !(isOnline || mayDial)) return
        this.#asking.add(peer)
        try {
          for (const item of isOnline ? items.filter(each => this.#isDue(each)) : items.slice(0, 1))
            await this.#check(item, signal)
        } finally {
          this.#asking.delete(peer)
        }
      })
    )
    return byOwner.size > 0
  }

  async #check(item: DownloadItem, signal: AbortSignal): Promise<void> {
    const { record } = item
    const target = await this.#ask(item, signal)
    if (target === undefined || !this.#list.has(item) || target.cid === record.cid) return
    await (item.isUnresolved ? this.#adopt(item, target) : this.restart(item))
  }

  /** Undefined if the owner does not have it, or does not answer. Never rejects. */
  async #ask(item: DownloadItem, signal: AbortSignal): Promise<DownloadTarget | undefined> {
    const { remotePaths, onError } = this.#options
    try {
      const target = await remotePaths?.resolve(item.record.place as RemotePath, signal)
      item.setRemoteProblem(undefined)
      return target
    } catch (error) {
      onError?.(error)
      if (signal.aborted || hasFault(error, 'unreachable') || hasFault(error, 'no-source')) return undefined
      if (item.isUnresolved) item.fail(error)
      // Another peer may still have the version that is known.
      else item.setRemoteProblem(problemOf(error))
      await this.#list.save(item)
      return undefined
    } finally {
      if (!signal.aborted) this.onResolved(item)
    }
  }

  /** The files that it has saved stay. The part file of another version is useless. */
  async #adopt(item: DownloadItem, target: DownloadTarget): Promise<void> {
    const { files, store, finder } = this.#options
    const { record } = item
    if (target.restricted) item.restrict()
    if (target.cid === record.cid) return
    const known = await finder.known(target.cid)
    if (!item.isUnresolved && !record.isFolder) {
      await files.remove(record)
      await store.removeData(record.id, ['have', 'hashes'])
    }
    const request: DownloadRequest = {
      target: { ...target, name: record.sourceName ?? record.name },
      parents: record.tree !== undefined,
      names: record.names
    }
    await this.inTurn(request, async () => {
      if (record.place?.isDefault && (item.isUnresolved || target.place?.isFolder))
        item.adoptDestination(await freeDestination(request, this.#list.records(), this.#options))
      item.adoptVersion(target, known)
    })
    await this.#list.save(item)
  }

  #isDue(item: DownloadItem): boolean {
    const { place, owner, update } = item.record
    // An update was checked against its version, and a reader has a part of it already.
    if (place === undefined || owner !== 'user' || update !== undefined || item.isRead) return false
    return this.#isConnected(place.peer) && this.#ageOf(item) >= FRESH_MS
  }

  #ageOf(item: DownloadItem): number {
    return this.#options.clock.steadyNow() - (this.#askedAt.get(item) ?? -Infinity)
  }

  #isConnected(peer: PeerKey): boolean {
    return this.#options.connectedAt?.(peer) !== undefined
  }
}
