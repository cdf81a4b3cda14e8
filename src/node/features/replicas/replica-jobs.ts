/**
 * Disk work on the replicas that this node holds: fetching, rehashing and repairing them.
 */

import type { PeerKey } from '../../../base/ports.ts'
import type { ReplicatedFile } from '../../../replicas/index.ts'
import type { RehashState } from '../../../wire/replica-message.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { sleep } from '../../timing/timers.ts'
import type {} from './ports.ts'
import type { ReplicaContext } from './replica-context.ts'
import type { ReplicaFiles } from './replica-storage.ts'
import type { FileWithReplica } from './replicated-files.ts'

/** Larger replicas are rehashed in a separate queue, so that small ones do not wait for them. */
const LARGE_BYTES = 256 * 1024 ** 2

export interface ReplicaJobsPorts extends ReplicaContext {
  disk: ReplicaFiles
  /** Called when the first fetch of a replica has failed permanently. */
  onUnfetchable(file: ReplicatedFile): void
}

interface Jobs {
  /** Aborts when the replica is removed. */
  ended: AbortController
  fetch?: Promise<void> | undefined
  /** The number of queued or running rehashes. */
  rehashes: number
  isRehashQueued: boolean
  /** Whether the latest fetch or rehash since the node started has verified every byte. */
  hasPassed: boolean
}

export class ReplicaJobs {
  readonly #ports: ReplicaJobsPorts
  readonly #jobs = new Map<ReplicatedFile, Jobs>()
  readonly #rehashes = new KeyedTaskQueue<'small' | 'large'>(1)
  /** A counter that increases whenever any fetch makes progress. */
  #progressCount = 0

  constructor(ports: ReplicaJobsPorts) {
    this.#ports = ports
  }

  get progressCount(): number {
    return this.#progressCount
  }

  async whenIdle(): Promise<void> {
    await this.#rehashes.whenIdle()
    await Promise.all(this.#jobs.values().map(({ fetch }) => fetch))
  }

  /** Cancels all work on a replica, and prevents new work until `remove` has finished. */
  async cancel(file: ReplicatedFile, remove: () => Promise<void>): Promise<void> {
    const { ended, fetch } = this.#jobsOf(file)
    ended.abort(new Error('the copy has ended'))
    await fetch
    await remove().finally(() => this.#jobs.delete(file))
  }

  /** Fetches the missing parts of a replica in the background. */
  fetch(file: FileWithReplica, sources: readonly PeerKey[] = sourcesOf(file)): void {
    const jobs = this.#jobsOf(file)
    jobs.fetch ??= this.#fetch(file, jobs, sources).finally(() => {
      jobs.fetch = undefined
    })
  }

  /** Starts a repair if files of a complete replica are missing or modified. */
  async repairIfDamaged(file: FileWithReplica): Promise<void> {
    if (file.copy.hasAll && !(await this.#ports.disk.has(file.order))) this.#repair(file)
  }

  rehashState(file: ReplicatedFile): RehashState {
    const jobs = this.#jobs.get(file)
    if (jobs !== undefined && jobs.rehashes > 0) return 'running'
    return jobs?.hasPassed === true ? 'passed' : 'none'
  }

  /** Verifies every byte of a complete replica, starting after this call, and repairs any damage. */
  rehash(file: FileWithReplica): void {
    const jobs = this.#jobsOf(file)
    if (!file.copy.hasAll || jobs.isRehashQueued) return
    jobs.isRehashQueued = true
    jobs.rehashes++
    const { uptime, signal, onError } = this.#ports
    const lane = file.order.size > LARGE_BYTES ? 'large' : 'small'
    const task = async (): Promise<void> => {
      const startedAt = uptime()
      await this.#rehash(file, jobs)
      // However often peers request a rehash, each rehash queue uses the disk at most half of the time.
      await sleep(this.#ports.clock, uptime() - startedAt, { signal })
    }
    this.#rehashes.run(lane, task).catch(onError)
  }

  #jobsOf(file: ReplicatedFile): Jobs {
    const jobs = this.#jobs.get(file) ?? {
      ended: new AbortController(),
      rehashes: 0,
      isRehashQueued: false,
      hasPassed: false
    }
    this.#jobs.set(file, jobs)
    return jobs
  }

  async #rehash(file: FileWithReplica, jobs: Jobs): Promise<void> {
    const signal = AbortSignal.any([jobs.ended.signal, this.#ports.signal])
    jobs.isRehashQueued = false
    jobs.hasPassed = false
    try {
      if (signal.aborted || !file.copy.hasAll) return
      jobs.hasPassed = await this.#ports.disk.verify(file.order, signal)
      signal.throwIfAborted()
      if (!jobs.hasPassed) return this.#repair(file)
      file.copy.rehashedAt = this.#ports.clock.now()
      this.#ports.files.markChanged(file)
    } catch (error) {
      if (signal.aborted) return
      this.#ports.onError(error)
      this.#repair(file)
    } finally {
      jobs.rehashes--
    }
  }

  #repair(file: FileWithReplica): void {
    const { files, onError } = this.#ports
    if (!files.isActive(file) || !file.copy.hasAll || this.#jobsOf(file).ended.signal.aborted) return
    onError(new Error(`the copy of ${file.order.cid} is damaged; repairing it`))
    Object.assign(file.copy, { hasAll: false, isRepair: true, bytes: 0, stillMs: 0 })
    files.markChanged(file)
    this.fetch(file)
  }

  async #fetch(file: FileWithReplica, jobs: Jobs, sources: readonly PeerKey[]): Promise<void> {
    const { disk, files, onError, onUnfetchable } = this.#ports
    const { copy, order, envelope } = file
    const signal = AbortSignal.any([jobs.ended.signal, this.#ports.signal])
    const onBytes = (bytes: number): void => {
      if (bytes <= copy.bytes) return
      Object.assign(copy, { bytes, stillMs: 0 })
      this.#progressCount++
    }
    try {
      signal.throwIfAborted()
      await disk.fetch(order, { envelope, sources, onBytes, signal })
      signal.throwIfAborted()
      Object.assign(copy, { hasAll: true, isRepair: undefined })
      jobs.hasPassed = true
      files.markChanged(file)
    } catch (error) {
      if (signal.aborted) return
      onError(error)
      if (copy.isRepair !== true) onUnfetchable(file)
    }
  }
}

/**
 * Returns a file's author and all holders of its replicas. Holders of damaged replicas are included, because
 * their damage is likely to be in other blocks.
 */
function sourcesOf({ order, holders }: ReplicatedFile): PeerKey[] {
  return [...holders.map(({ peer }) => peer), order.author]
}
