/**
 * The operating system's watches on individual folders. All listeners of a folder share one watch.
 */

import { MultiMap } from '../../../base/multi-map.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { limitHeapGrowth } from '../../os/heap.ts'
import { errorCode } from '../common/disk-error.ts'
import { type FolderListener, type SystemWatch, startGatedWatch, startWatch } from './system-watch.ts'

/**
 * The number of watch events in one event-loop tick above which some events may have been lost: Linux queues
 * 16,384 per process (see fs.inotify.max_queued_events), and Node does not report an overflow. Some queued
 * events belong to folders that are no longer watched.
 */
const MANY_EVENTS = 8_192
const MANY_FOLDERS = 10_000

type OnWatchEvent = (watch: FolderWatch, name: string | null) => void

/** The watch on one folder. */
class SharedWatch implements FolderListener {
  readonly key: string
  readonly watcher: SystemWatch
  readonly #onWatchEvent: OnWatchEvent
  listeners: FolderListener[] = []
  /** Listeners for a single file, by file name. A folder of downloads has one for each of its files. */
  named: MultiMap<string, FolderListener> | undefined

  constructor(key: string, onWatchEvent: OnWatchEvent, start: (listener: FolderListener) => SystemWatch) {
    this.key = key
    this.#onWatchEvent = onWatchEvent
    this.watcher = start(this)
  }

  onEvent(type: 'change' | 'rename', name: string | null): void {
    this.#onWatchEvent(this, name)
    this.notify(type, name)
  }

  notify(type: 'change' | 'rename', name: string | null): void {
    const named = name === null ? this.named?.values() : this.named?.get(name)
    for (const listener of [...this.listeners, ...(named ?? [])]) listener.onEvent(type, name)
  }
}

export type FolderWatch = Pick<SharedWatch, 'key' | 'watcher' | 'listeners' | 'named'>

export class FolderWatches {
  readonly #watched = new Map<string, SharedWatch>()
  /** The number of events in the current event-loop tick. */
  #eventCount = 0
  #heapLimit: Disposable | undefined

  /** The number of watched folders. */
  get size(): number {
    return this.#watched.size
  }

  /**
   * Watches the direct children of a folder. With `recursive`, which only macOS and Windows support well,
   * also watches its subfolders.
   *
   * @throws if the folder does not exist, or the system has run out of watches (ENOSPC, EMFILE)
   */
  add(folder: string, recursive: boolean, gate: DiskGate | undefined, listener: FolderListener): FolderWatch {
    const key = recursive ? `${folder}\0recursive` : folder
    const watched =
      this.#watched.get(key) ??
      new SharedWatch(key, this.#onWatchEvent, own =>
        gate ? startGatedWatch(gate, folder, recursive, own) : startWatch(folder, recursive, own)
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
  async waitUntilStarted(watch: FolderWatch, listener: FolderListener): Promise<void> {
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

  readonly #onWatchEvent: OnWatchEvent = (watch, name) => {
    // An event without a file name may mean that the folder was deleted and its watch ended, so later
    // listeners get a new watch.
    if (name === null && this.#watched.get(watch.key) === watch) this.#watched.delete(watch.key)
    if (this.#eventCount++ === 0) setImmediate(() => this.#checkForOverflow())
  }

  #checkForOverflow(): void {
    const eventCount = this.#eventCount
    this.#eventCount = 0
    if (eventCount < MANY_EVENTS) return
    for (const watched of [...this.#watched.values()]) watched.notify('rename', null)
  }
}

/** Whether the system has run out of watches, so that changes will be detected only by polling. */
export function isOutOfWatches(error: unknown): boolean {
  return ['ENOSPC', 'EMFILE', 'ENFILE'].includes(errorCode(error) ?? '')
}
