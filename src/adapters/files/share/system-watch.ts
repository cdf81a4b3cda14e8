/**
 * One operating system watch on a folder. It runs in this thread, or in a per-disk worker if the folder is on
 * a network disk.
 */
import { type FSWatcher, watch } from 'node:fs'
import { isAbsolute } from 'node:path'
import type { DiskGate } from '../../os/disk-gate.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'

/**
 * Receives the events of a folder. It is an object rather than a closure, because a node may watch a hundred
 * thousand folders.
 */
export interface FolderListener {
  /** If set, the listener receives events only for this file name. */
  readonly only?: string | undefined
  /** @param name - the name of the changed entry; null if the system does not report it */
  onEvent(type: 'change' | 'rename', name: string | null): void
}
export type WatchEvent = [id: number, ...Parameters<FolderListener['onEvent']>]

/**
 * A request to the watch worker. Without `start`, it closes the watch. The response is an error code, if any.
 */
export interface WatchCommand {
  id: number
  start?: [folder: string, recursive: boolean]
}

export interface SystemWatch {
  /** Set if the watch starts asynchronously; settles when it has started or failed. */
  started?: Promise<void> | undefined
  close(): void
}

interface WatchThread {
  thread: RequestThread<WatchCommand, string | undefined, WatchEvent>
  listeners: Map<number, FolderListener>
}

const threads = new Map<DiskGate, WatchThread>()
let lastId = 0

export function startWatch(folder: string, recursive: boolean, listener: FolderListener): FSWatcher {
  const watcher = Object.assign(watch(folder, { recursive, persistent: false }), { listener })
  return watcher.on('change', onChange).on('error', onError)
}

function onChange(
  this: FSWatcher & { listener: FolderListener },
  type: string,
  name: string | Buffer | null
): void {
  // On Windows, libuv repeats an event with the absolute path of a deleted folder until the watch is closed.
  const isDeleted = name != null && isAbsolute(String(name))
  if (isDeleted) this.close()
  this.listener.onEvent(type as 'change' | 'rename', name == null || isDeleted ? null : String(name))
}

/**
 * Handles the loss of a watched folder or its drive by emitting an event without a file name, so that the
 * listener rescans.
 */
function onError(this: { listener: FolderListener }): void {
  this.listener.onEvent('rename', null)
}

export function startGatedWatch(
  gate: DiskGate,
  folder: string,
  recursive: boolean,
  listener: FolderListener
): SystemWatch {
  const { thread, listeners } = threads.get(gate) ?? addThread(gate)
  const id = ++lastId
  listeners.set(id, listener)
  return {
    started: thread.request({ id, start: [folder, recursive] }, [], gate).then(code => {
      if (code !== undefined) throw Object.assign(new Error(`${code}: cannot watch ${folder}`), { code })
    }),
    close() {
      if (!listeners.delete(id)) return
      if (listeners.size === 0) threads.delete(gate)
      // The request fails only if the worker has exited, which also closes its watches.
      void Promise.allSettled([listeners.size === 0 ? thread.stop() : thread.request({ id })])
    }
  }
}

function addThread(gate: DiskGate): WatchThread {
  const listeners: WatchThread['listeners'] = new Map()
  const onEvent = ([id, ...event]: WatchEvent): void => listeners.get(id)?.onEvent(...event)
  const added: WatchThread = {
    listeners,
    thread: new RequestThread(workerScript('watch-worker', import.meta), Infinity, onEvent)
  }
  threads.set(gate, added)
  return added
}
