/**
 * A download by `PEER/PATH` or by a folder's row means whatever is there when its turn comes. This asks the owner.
 */
import type { PeerKey } from '../../base/ports.ts'
import { problemOf } from '../../base/reasons.ts'
import { hasFault } from '../api/errors.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import type { DownloadItem } from './download-item.ts'
import type { DownloadList } from './download-list.ts'
import type { DownloadsOptions } from './download-ports.ts'
import { type DownloadRequest, identityOf, type RemotePath, type Target } from './download-record.ts'
import { freeDestination } from './owners.ts'
import { isBanned } from './sources/source-state.ts'

/** An answer is trusted for so long, and a download without a source asks again this often, ms. */
const FRESH_MS = 3_000
/** Between two dials to an owner who is offline, ms. */
const REDIAL_MS = 30_000

export class RemotePathResolver {
  readonly #list: DownloadList
  readonly #options: DownloadsOptions
  /** Requests for one name take turns, so that each sees the destinations of the others. */
  readonly #names = new TaskLanes(1)
  readonly #asking = new Set<PeerKey>()

  constructor(list: DownloadList, options: DownloadsOptions) {
    this.#list = list
    this.#options = options
  }

  inTurn<T>({ name, cid }: Target, work: () => Promise<T>): Promise<T> {
    return this.#names.run(this.#options.files.safeName(name ?? cid).toLowerCase(), work)
  }

  /** Before a run. If the owner does not answer, it continues with the version that it knows. */
  async refresh(item: DownloadItem): Promise<void> {
    if (!this.#isDue(item)) return
    const target = await this.#ask(item, item.halted)
    item.halted.throwIfAborted()
    if (target !== undefined) await this.#adopt(item, target)
  }

  /** Asks about the downloads that have no cid yet, or no source. Each owner gets one request at a time. */
  async poll(signal: AbortSignal): Promise<void> {
    const now = this.#options.clock.steadyNow()
    const waiting = this.#list
      .items()
      .filter(item =>
        item.isUnresolved
          ? item.record.state === 'unfinished' && !item.isDormant
          : item.job?.state === 'finding' && now - item.job.fedAt >= FRESH_MS && this.#isDue(item)
      )
    await Promise.all(
      Array.from(
        Map.groupBy(waiting, ({ record }) => (record.place as RemotePath).peer),
        async ([peer, items]) => {
          const isOnline = this.#isConnected(peer)
          const mayDial = items.every(({ askedAt }) => now - askedAt >= REDIAL_MS)
          if (this.#asking.has(peer) || !(isOnline || mayDial)) return
          this.#asking.add(peer)
          try {
            for (const item of isOnline ? items.filter(each => this.#isDue(each)) : items.slice(0, 1))
              await this.#check(item, signal)
          } finally {
            this.#asking.delete(peer)
          }
        }
      )
    )
  }

  async #check(item: DownloadItem, signal: AbortSignal): Promise<void> {
    const { record } = item
    const target = await this.#ask(item, signal)
    if (target === undefined || !this.#list.has(item) || target.cid === record.cid) return
    if (!item.isUnresolved) return await item.restart()
    await this.inTurn(record, async () => {
      if (record.place?.isDefault) {
        const request: DownloadRequest = {
          target: { ...target, name: record.sourceName ?? record.name },
          parents: record.tree !== undefined
        }
        Object.assign(record, await freeDestination(request, this.#list.records(), this.#options))
      }
      await this.#adopt(item, target)
    })
  }

  /** Undefined if the owner does not have it, or does not answer. Never rejects. */
  async #ask(item: DownloadItem, signal: AbortSignal): Promise<Target | undefined> {
    const { clock, remotePaths, onError } = this.#options
    try {
      const target = await remotePaths?.resolve(item.record.place as RemotePath, signal)
      item.remotePathProblem = undefined
      return target
    } catch (error) {
      onError?.(error)
      if (signal.aborted || hasFault(error, 'unreachable') || hasFault(error, 'no-source')) return undefined
      // Another peer may still have the version that is known.
      item.remotePathProblem = item.isUnresolved ? undefined : problemOf(error)
      if (item.isUnresolved) {
        item.setError(problemOf(error))
        item.record.state = 'failed'
        item.fail(error)
      }
      await this.#list.save(item)
      return undefined
    } finally {
      item.askedAt = clock.steadyNow()
    }
  }

  /** The files that it has saved stay. The part file of another version is useless. */
  async #adopt(item: DownloadItem, target: Target): Promise<void> {
    const { files, store, finder } = this.#options
    const { record } = item
    if (target.restricted) item.restrict()
    if (target.cid === record.cid) return
    const known = await finder.known(target.cid)
    if (!item.isUnresolved) record.changed = true
    if (record.changed && !record.isFolder) {
      await files.remove(record)
      await store.removeData(record.id, ['have', 'hashes'])
      item.forgetBlocks()
    }
    const place = { ...record.place, ...target.place } as RemotePath
    Object.assign(record, {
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
    item.setCandidates(known)
    await this.#list.save(item)
  }

  #isDue({ record, askedAt, isRead }: DownloadItem): boolean {
    const { place, owner, update } = record
    // An update was checked against its version, and a reader has a part of it already.
    if (place === undefined || owner !== 'user' || update !== undefined || isRead) return false
    return this.#isConnected(place.peer) && this.#options.clock.steadyNow() - askedAt >= FRESH_MS
  }

  #isConnected(peer: PeerKey): boolean {
    return this.#options.connectedAt?.(peer) !== undefined
  }
}
