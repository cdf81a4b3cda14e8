/**
 * Records the files recently received by this node: downloads, updates of followed folders, and uploads from
 * browsers.
 */
import { basename, dirname } from 'node:path'
import type { Clock } from '../../base/ports.ts'
import type { Arrival, Download, Follow, NodeEvent, ReceiveEvent } from '../api/api.ts'
import { DelayedTask } from '../timing/delayed-task.ts'

export const MAX_ARRIVALS = 50
/** Files received in the same folder less than this far apart are merged into one arrival. */
export const ARRIVAL_MERGE_WINDOW_MS = 10 * 60_000
const SAVE_MS = 1_000

export interface ArrivalLogPorts {
  store: { load(): Promise<Arrival[]>; save(arrivals: Arrival[]): Promise<void> }
  follows(): Follow[]
  clock: Clock
  onChange(): void
  onError(error: unknown): void
}

export class ArrivalLog {
  readonly #ports: ArrivalLogPorts
  readonly #saving: DelayedTask
  #all: Arrival[] = []
  /**
   * The ids of downloads that were seen unfinished. Needed because a finished download can be reported more
   * than once.
   */
  readonly #running = new Set<string>()
  /** The files that an arrival has counted, so that a corrected file counts once. */
  readonly #counted = new WeakMap<Arrival, Set<string>>()
  #isSaved = true

  constructor(ports: ArrivalLogPorts) {
    this.#ports = ports
    this.#saving = new DelayedTask(ports.clock, () => this.#save(), ports.onError)
  }

  async start(): Promise<void> {
    const saved = await this.#ports.store.load().catch(this.#ports.onError)
    this.#all = [...this.#all, ...(saved ?? [])].slice(0, MAX_ARRIVALS)
  }

  async stop(): Promise<void> {
    await this.#saving.cancel()
    await this.#save().catch(this.#ports.onError)
  }

  /** Returns the arrivals, newest first. */
  list(): Arrival[] {
    return [...this.#all]
  }

  onEvent(event: NodeEvent): void {
    if (event.type !== 'download:updated') return
    const { id, state } = event.download
    if (event.removed) {
      this.#running.delete(id)
      const rest = this.#all.filter(each => each.kind !== 'download' || each.id !== id)
      if (rest.length < this.#all.length) this.#setArrivals(rest)
    } else if (state !== 'done') this.#running.add(id)
    else if (this.#running.delete(id)) this.#onDone(event.download)
  }

  /** Forwards the events of an upload page, and records the received files. */
  async *recordUploads(events: AsyncIterable<ReceiveEvent>): AsyncGenerator<ReceiveEvent> {
    let folder: string | undefined
    for await (const event of events) {
      if (event.type === 'ready') folder = event.folder
      if (event.type === 'received' && !event.duplicate)
        this.#addArrival({
          kind: 'upload',
          name: basename(event.path),
          path: folder ?? dirname(event.path),
          files: 1
        })
      yield event
    }
  }

  #onDone({ id, name, path, isFolder, updated }: Download): void {
    const changed = updated && updated.added + updated.replaced.length + (updated.newConflicts ?? 0)
    const files = changed ?? (isFolder ? null : 1)
    if (files === 0) return
    const follow = this.#ports.follows().find(each => each.path === path)
    const conflicts = updated?.conflicts.slice(0, updated.newConflicts ?? 0).map(({ path }) => path) ?? []
    const paths = [...(updated?.addedPaths ?? []), ...(updated?.replaced ?? []), ...conflicts]
    const source =
      follow && ({ kind: 'follow', id: follow.id, name: follow.name, author: follow.author } as const)
    this.#addArrival({ kind: 'download', id, name, path, files, ...source }, paths)
  }

  #addArrival(added: Omit<Arrival, 'at'>, paths: readonly string[] = []): void {
    const at = this.#ports.clock.now()
    const earlier = this.#all.find(
      each =>
        each.kind === added.kind &&
        each.path === added.path &&
        each.id === added.id &&
        Math.abs(at - each.at) < ARRIVAL_MERGE_WINDOW_MS
    )
    const before = earlier === undefined ? 0 : earlier.files
    const counted = (earlier && this.#counted.get(earlier)) ?? new Set()
    const repeated = paths.filter(path => counted.has(path)).length
    const files = before === null || added.files === null ? null : before + added.files - repeated

    const arrival = { ...added, at, files }
    this.#counted.set(arrival, counted.union(new Set(paths)))
    this.#setArrivals([arrival, ...this.#all.filter(each => each !== earlier)].slice(0, MAX_ARRIVALS))
  }

  #setArrivals(all: Arrival[]): void {
    this.#all = all
    this.#isSaved = false
    this.#saving.scheduleWithin(SAVE_MS)
    this.#ports.onChange()
  }

  async #save(): Promise<void> {
    if (this.#isSaved) return
    this.#isSaved = true
    await this.#ports.store.save(this.#all)
  }
}
