/**
 * One watch of the system on a folder: in this thread, or for a network disk in a worker of that disk.
 */
import { type FSWatcher, watch } from 'node:fs'
import { isAbsolute } from 'node:path'
import type { DiskGate } from '../../os/disk-gate.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'

/** An object, not a closure, because a node may watch a hundred thousand folders. */
export interface FolderListener {
  /** It receives no events of other names. */
  readonly only?: string | undefined
  /** @param name - in the folder; null when the system does not say which */
  onEvent(type: 'change' | 'rename', name: string | null): void
}
export type WatchEvent = [id: number, ...Parameters<FolderListener['onEvent']>]

/** Without `start`, it ends the watch. The answer is an error code, if any. */
export interface WatchCommand {
  id: number
  start?: [folder: string, recursive: boolean]
}

export interface SystemWatch {
  /** Set for a watch that does not start, or fail, at once. */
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
  const isGone = name != null && isAbsolute(String(name))
  if (isGone) this.close()
  this.listener.onEvent(type as 'change' | 'rename', name == null || isGone ? null : String(name))
}

/** The folder went, or the drive: whoever looks again will see it. */
function onError(this: { listener: FolderListener }): void {
  this.listener.onEvent('rename', null)
}

export function startWatchOn(
  gate: DiskGate,
  folder: string,
  recursive: boolean,
  listener: FolderListener
): SystemWatch {
  const { thread, listeners } = threads.get(gate) ?? addThread(gate)
  const id = ++lastId
  listeners.set(id, listener)
  return {
    started: thread.ask({ id, start: [folder, recursive] }, [], gate).then(code => {
      if (code !== undefined) throw Object.assign(new Error(`${code}: cannot watch ${folder}`), { code })
    }),
    close() {
      if (!listeners.delete(id)) return
      if (listeners.size === 0) threads.delete(gate)
      // It fails only if the worker has ended, and its watches with it.
      void Promise.allSettled([listeners.size === 0 ? thread.stop() : thread.ask({ id })])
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
