/**
 * The files that this node has put, keeps for others, or refuses to keep again. Every change is stored and reported from here.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import {
  keyOf,
  type OwnReplica,
  type PutVersion,
  type ReplicatedFile,
  versionsOf
} from '../../replicas/index.ts'
import type { OrderKey } from '../../wire/replica-order.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import { DelayedTask } from '../timing/delayed-task.ts'
import type { ErrorReporter, ReplicatedFileStore } from './ports.ts'

/** Delay before storing what a poll could find out again, ms. */
const SAVE_MS = 2_000
/** Changes of one file within this time make one event, ms. */
const REPORT_MS = 250

export type FileWithReplica = ReplicatedFile & { copy: OwnReplica }

export interface ReplicatedFilesPorts extends Pick<ErrorReporter, 'onError'> {
  clock: Clock
  self: PeerKey
  store: ReplicatedFileStore
  onUpdated(cid: string): void
}

export class ReplicatedFiles {
  /** Notified when any file changes. */
  readonly changes = new ChangeSignal()
  readonly #ports: ReplicatedFilesPorts
  readonly #files = new Map<string, ReplicatedFile>()
  /** By author and path id: when each cid was put from that path. */
  readonly #versions = new Map<string, Map<string, number>>()
  readonly #signals = new WeakMap<ReplicatedFile, ChangeSignal>()
  readonly #unsaved = new Set<string>()
  readonly #unreported = new Set<string>()
  readonly #saving: DelayedTask
  readonly #reporting: DelayedTask
  #lastWrite: Promise<unknown> = Promise.resolve()
  /** The next write, until it begins. */
  #nextWrite: Promise<void> | undefined

  constructor(ports: ReplicatedFilesPorts) {
    this.#ports = ports
    this.#saving = new DelayedTask(ports.clock, () => this.save(), ports.onError)
    this.#reporting = new DelayedTask(ports.clock, () => this.#report(), ports.onError)
  }

  async load(): Promise<void> {
    for (const file of await this.#ports.store.load()) {
      // A holder counts again once it has answered in this run.
      for (const holder of file.holders) holder.awayMs ||= 1
      this.#add(file)
    }
  }

  async close(): Promise<void> {
    await this.#reporting.cancel()
    await this.#saving.cancel()
    await this.save()
    await this.#ports.store.compact()
  }

  get(key: OrderKey): ReplicatedFile | undefined {
    return this.#files.get(keyOf(key))
  }

  /** Whether a file is still put by this node, or kept by it. */
  isActive(file: ReplicatedFile): boolean {
    return this.get(file.order) === file && !this.#isRefused(file)
  }

  active(): ReplicatedFile[] {
    return [...this.#files.values()].filter(file => !this.#isRefused(file))
  }

  /** Copies that this node keeps for others. */
  copies(): FileWithReplica[] {
    return [...this.#files.values()].filter((file): file is FileWithReplica => file.copy !== undefined)
  }

  /** Copies that the owner of this node has dropped, oldest first. */
  refused(): ReplicatedFile[] {
    return [...this.#files.values()].filter(file => this.#isRefused(file))
  }

  versionsOf(file: ReplicatedFile): PutVersion[] {
    return versionsOf(file, pathId => this.newestPut(file.order.author, pathId))
  }

  /** When a path was last put; 0 for never. */
  newestPut(author: PeerKey, pathId: string): number {
    return Math.max(0, ...(this.#versions.get(`${author} ${pathId}`)?.values() ?? []))
  }

  /** Adds a file, or replaces the order of a known one. */
  setOrder({ order, envelope }: Pick<ReplicatedFile, 'order' | 'envelope'>, now: number): ReplicatedFile {
    const file = this.get(order) ?? { order, envelope, holders: [], authorAwayMs: 0, authorHeardAt: now }
    this.#forgetVersions(file)
    this.#add(Object.assign(file, { order, envelope }))
    this.changed(file)
    return file
  }

  delete(file: ReplicatedFile): void {
    if (this.get(file.order) !== file) return
    this.#files.delete(keyOf(file.order))
    this.#forgetVersions(file)
    file.holders = []
    this.changed(file)
  }

  /** Reports a change, and stores it soon. */
  changed(file: ReplicatedFile): void {
    this.#unsaved.add(keyOf(file.order))
    this.#saving.within(SAVE_MS)
    this.progressed(file)
  }

  /** Reports a change that is not worth storing. */
  progressed(file: ReplicatedFile): void {
    this.#unreported.add(file.order.cid)
    this.#reporting.within(REPORT_MS)
    this.notify(file)
  }

  /** Wakes whatever waits for a file, without an event. */
  notify(file: ReplicatedFile): void {
    this.#signals.get(file)?.notify()
    this.changes.notify()
  }

  changesOf(file: ReplicatedFile): ChangeSignal {
    const changes = this.#signals.get(file) ?? new ChangeSignal()
    this.#signals.set(file, changes)
    return changes
  }

  /** Stores all changes so far. Concurrent calls share one write. @throws NodeError `disk` */
  save(): Promise<void> {
    if (this.#nextWrite === undefined) {
      this.#nextWrite = this.#lastWrite.then(() => this.#write())
      this.#lastWrite = Promise.allSettled([this.#nextWrite])
    }
    return this.#nextWrite
  }

  async #write(): Promise<void> {
    this.#nextWrite = undefined
    const keys = [...this.#unsaved]
    if (keys.length === 0) return
    this.#unsaved.clear()
    try {
      await this.#ports.store.update(
        keys.flatMap(key => this.#files.get(key) ?? []),
        keys.filter(key => !this.#files.has(key))
      )
    } catch (error) {
      for (const key of keys) this.#unsaved.add(key)
      throw error
    }
  }

  #report(): void {
    for (const cid of this.#unreported) this.#ports.onUpdated(cid)
    this.#unreported.clear()
  }

  #isRefused({ order, copy }: ReplicatedFile): boolean {
    return copy === undefined && order.author !== this.#ports.self
  }

  #add(file: ReplicatedFile): void {
    const { cid, author, origins = [] } = file.order
    this.#files.set(keyOf(file.order), file)
    for (const { pathId, putAt } of origins) {
      const path = `${author} ${pathId}`
      this.#versions.set(path, (this.#versions.get(path) ?? new Map()).set(cid, putAt))
    }
  }

  #forgetVersions({ order: { cid, author, origins = [] } }: ReplicatedFile): void {
    for (const { pathId } of origins) {
      const path = `${author} ${pathId}`
      this.#versions.get(path)?.delete(cid)
      if (this.#versions.get(path)?.size === 0) this.#versions.delete(path)
    }
  }
}
