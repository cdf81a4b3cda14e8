/**
 * The system's watches on single folders, each taken once however many want it.
 */

import { MultiMap } from '../../../base/multi-map.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { limitHeapGrowth } from '../../os/heap.ts'
import { errorCode } from '../common/disk-error.ts'
import { type FolderListener, type SystemWatch, startWatch, startWatchOn } from './system-watch.ts'

/**
 * Events in one turn of the event loop after which others may have been lost: Linux keeps 16,384 for a process (see
 * fs.inotify.max_queued_events) and Node does not say that there were more. Some are of folders that nobody wants any more.
 */
const MANY_EVENTS = 8_192
const MANY_FOLDERS = 10_000

type OnHeard = (watch: FolderWatch, name: string | null) => void

/** The watch on one folder. */
class Watched implements FolderListener {
  readonly key: string
  readonly watcher: SystemWatch
  readonly #onHeard: OnHeard
  listeners: FolderListener[] = []
  /** A folder of downloads has a listener for each of its files. */
  named: MultiMap<string, FolderListener> | undefined

  constructor(key: string, onHeard: OnHeard, start: (listener: FolderListener) => SystemWatch) {
    this.key = key
    this.#onHeard = onHeard
    this.watcher = start(this)
  }

  onEvent(type: 'change' | 'rename', name: string | null): void {
    this.#onHeard(this, name)
    this.tell(type, name)
  }

  tell(type: 'change' | 'rename', name: string | null): void {
    const named = name === null ? this.named?.values() : this.named?.get(name)
    for (const listener of [...this.listeners, ...(named ?? [])]) listener.onEvent(type, name)
  }
}

export type FolderWatch = Pick<Watched, 'key' | 'watcher' | 'listeners' | 'named'>

export class FolderWatches {
  readonly #watched = new Map<string, Watched>()
  /** Events in this turn of the event loop. */
  #heard = 0
  #heapLimit: Disposable | undefined

  /** Folders that are watched. */
  get size(): number {
    return this.#watched.size
  }

  /**
   * Watches what happens in a folder, not below it; with `recursive`, which only macOS and Windows do well, also below.
   *
   * @throws when the folder is not there, or the system has no more watches (ENOSPC, EMFILE)
   */
  add(folder: string, recursive: boolean, gate: DiskGate | undefined, listener: FolderListener): FolderWatch {
    const key = recursive ? `${folder}\0recursive` : folder
    const watched =
      this.#watched.get(key) ??
      new Watched(key, this.#onHeard, own =>
        gate ? startWatchOn(gate, folder, recursive, own) : startWatch(folder, recursive, own)
      )
    if (this.#watched.set(key, watched).size === MANY_FOLDERS) this.#heapLimit ??= limitHeapGrowth()
    if (listener.only === undefined) watched.listeners = watched.listeners.concat(listener)
    else {
      watched.named ??= new MultiMap()
      watched.named.add(listener.only, listener)
    }
    return watched
  }

  /** Resolves when the watch has started. If it cannot start, the listener is removed. */
  async started(watch: FolderWatch, listener: FolderListener): Promise<void> {
    await watch.watcher.started?.catch(error => {
      this.remove(watch, listener)
      throw error
    })
  }

  remove(watch: FolderWatch, listener: FolderListener): void {
    watch.listeners = watch.listeners.filter(each => each !== listener)
    watch.named?.delete(listener.only ?? '', listener)
    if (watch.listeners.length > 0 || watch.named?.size) return
    if (this.#watched.get(watch.key) === watch) this.#watched.delete(watch.key)
    watch.watcher.close()
    if (this.#watched.size > 0) return
    this.#heapLimit?.[Symbol.dispose]()
    this.#heapLimit = undefined
  }

  readonly #onHeard: OnHeard = (watch, name) => {
    // The watch may have ended with its folder, so later listeners get a new one.
    if (name === null && this.#watched.get(watch.key) === watch) this.#watched.delete(watch.key)
    if (this.#heard++ === 0) setImmediate(() => this.#onTurn())
  }

  #onTurn(): void {
    const heard = this.#heard
    this.#heard = 0
    if (heard < MANY_EVENTS) return
    for (const watched of [...this.#watched.values()]) watched.tell('rename', null)
  }
}

/** Whether the system has no watches left, so that changes will be noticed by looking only. */
export function isOutOfWatches(error: unknown): boolean {
  return ['ENOSPC', 'EMFILE', 'ENFILE'].includes(errorCode(error) ?? '')
}
