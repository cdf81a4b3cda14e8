/**
 * The system's watches on single folders, each taken once however many want it.
 */

import type { DiskGate } from '../../os/disk-gate.ts'
import { errorCode } from '../common/disk-error.ts'
import { type FolderListener, type SystemWatch, startWatch, startWatchOn } from './system-watch.ts'

/**
 * Events in one turn of the event loop after which others may have been lost: Linux keeps 16,384 for a process (see
 * fs.inotify.max_queued_events) and Node does not say that there were more. Some are of folders that nobody wants any more.
 */
const MANY_EVENTS = 8_192

interface Watched {
  watcher: SystemWatch
  listeners: Set<FolderListener>
}

export class FolderWatches {
  readonly #watched = new Map<string, Watched>()
  /** Events in this turn of the event loop. */
  #heard = 0

  /** Folders that are watched. */
  get size(): number {
    return this.#watched.size
  }

  /**
   * Watches what happens in a folder, not below it; with `recursive`, which only macOS and Windows do well, also below.
   *
   * @throws when the folder is not there, or the system has no more watches (ENOSPC, EMFILE)
   */
  add(folder: string, recursive: boolean, gate: DiskGate | undefined, listener: FolderListener): SystemWatch {
    const key = recursive ? `${folder}\0recursive` : folder
    const watched = this.#watched.get(key) ?? this.#start(key, folder, recursive, gate)
    watched.listeners.add(listener)
    const close = (): void => {
      watched.listeners.delete(listener)
      if (watched.listeners.size > 0) return
      if (this.#watched.get(key) === watched) this.#watched.delete(key)
      watched.watcher.close()
    }
    const started = watched.watcher.started?.catch(error => {
      close()
      throw error
    })
    return { started, close }
  }

  #start(key: string, folder: string, recursive: boolean, gate: DiskGate | undefined): Watched {
    const tell: FolderListener = (type, name) => {
      if (this.#heard++ === 0) setImmediate(() => this.#onTurn())
      tellAll(watched, type, name)
    }
    const watcher = gate ? startWatchOn(gate, folder, recursive, tell) : startWatch(folder, recursive, tell)
    const watched: Watched = { watcher, listeners: new Set() }
    this.#watched.set(key, watched)
    return watched
  }

  #onTurn(): void {
    const heard = this.#heard
    this.#heard = 0
    if (heard < MANY_EVENTS) return
    for (const watched of [...this.#watched.values()]) tellAll(watched, 'rename', null)
  }
}

function tellAll({ listeners }: Watched, ...event: Parameters<FolderListener>): void {
  for (const listener of [...listeners]) listener(...event)
}

/** Whether the system has no watches left, so that changes will be noticed by looking only. */
export function isOutOfWatches(error: unknown): boolean {
  return ['ENOSPC', 'EMFILE', 'ENFILE'].includes(errorCode(error) ?? '')
}
