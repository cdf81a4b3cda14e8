/**
 * Open files, kept for a moment because the next block is likely to be asked for soon; few, and not for long, because
 * an open file cannot be deleted on Windows and keeps its disk from being ejected.
 */

import { basename, dirname, join } from 'node:path'
import { gateOfReal } from '../../os/disks.ts'
import { type FileHandle, open, realpath } from '../../os/user-fs.ts'
import type { OpenFiles } from '../common/open-files.ts'
import { READ_FLAGS } from '../common/read-flags.ts'

export interface HandleCacheOptions {
  /** Open files that nobody reads from. Those in use are not counted: the upload slots bound them. */
  maxIdle: number
  /** After which an open file that nobody reads from is closed. */
  idleMs: number
}

const DEFAULTS: Readonly<HandleCacheOptions> = { maxIdle: 64, idleMs: 5_000 }
/** A file that is open on a hung disk can keep the process from exiting. */
const NETWORK_IDLE_MS = 100

interface Slot {
  opening: Promise<FileHandle>
  users: number
  releasedAt: number
  idleTimer?: NodeJS.Timeout
  closed: PromiseWithResolvers<void>
}

export class HandleCache implements OpenFiles {
  readonly #options: HandleCacheOptions
  /** By path; the one released longest ago first. */
  readonly #slots = new Map<string, Slot>()
  /** Paths that must stay closed, until their promise resolves. */
  readonly #barred = new Map<string, Promise<void>>()
  #sweep: NodeJS.Timeout | undefined

  constructor(options: Partial<HandleCacheOptions> = {}) {
    this.#options = { ...DEFAULTS, ...options }
  }

  /** Calls `read` with an open handle, which must not be kept. Errors of opening pass through. */
  async use<Result>(path: string, read: (handle: FileHandle) => Promise<Result>): Promise<Result> {
    while (this.#barred.has(path)) await this.#barred.get(path)
    const slot = this.#slots.get(path) ?? this.#open(path)
    slot.users++
    clearTimeout(slot.idleTimer)
    try {
      return await read(await slot.opening)
    } finally {
      slot.users--
      this.#release(path, slot)
    }
  }

  async whileClosed<Result>(paths: readonly string[], work: () => Promise<Result>): Promise<Result> {
    if (paths.length === 0) return await work()
    const all = await withRealPaths(paths)
    const { promise, resolve } = Promise.withResolvers<void>()
    const closing = all.map(path => {
      const slot = this.#slots.get(path)
      this.#barred.set(path, promise)
      this.drop(path)
      return slot?.closed.promise
    })
    try {
      await Promise.all(closing)
      return await work()
    } finally {
      for (const path of all) if (this.#barred.get(path) === promise) this.#barred.delete(path)
      resolve()
    }
  }

  /** Files that are open or being opened. */
  get size(): number {
    return this.#slots.size
  }

  /** Forgets a handle: the path may name another file now. */
  drop(path: string): void {
    const slot = this.#slots.get(path)
    if (slot == null) return
    this.#slots.delete(path)
    if (slot.users === 0) void close(slot)
  }

  /** Closes all; those in use when their reader is done. */
  async close(): Promise<void> {
    clearInterval(this.#sweep)
    this.#sweep = undefined
    const slots = [...this.#slots.values()]
    this.#slots.clear()
    await Promise.all(slots.filter(slot => slot.users === 0).map(close))
  }

  #open(path: string): Slot {
    const slot: Slot = {
      opening: open(path, READ_FLAGS),
      users: 0,
      releasedAt: 0,
      closed: Promise.withResolvers()
    }
    this.#slots.set(path, slot)
    slot.opening.catch(() => {
      if (this.#slots.get(path) === slot) this.#slots.delete(path)
    })
    this.#sweep ??= setInterval(() => this.#closeIdle(), this.#options.idleMs / 2).unref()
    return slot
  }

  #release(path: string, slot: Slot): void {
    if (slot.users > 0) return
    if (this.#slots.get(path) !== slot) {
      void close(slot)
      return
    }
    slot.releasedAt = performance.now()
    if (gateOfReal(path)) slot.idleTimer = setTimeout(() => this.drop(path), NETWORK_IDLE_MS).unref()
    this.#slots.delete(path)
    this.#slots.set(path, slot)
    if (this.#slots.size <= this.#options.maxIdle) return
    const oldest = this.#slots.entries().find(([, { users }]) => users === 0)
    if (oldest != null) this.drop(oldest[0])
  }

  #closeIdle(): void {
    const before = performance.now() - this.#options.idleMs
    for (const [path, slot] of this.#slots) {
      if (slot.users === 0 && slot.releasedAt <= before) this.drop(path)
    }
    if (this.#slots.size > 0) return
    clearInterval(this.#sweep)
    this.#sweep = undefined
  }
}

async function close(slot: Slot): Promise<void> {
  try {
    await (await slot.opening).close()
  } catch {
    // It was opened for reading only: nothing can be lost by it.
  }
  slot.closed.resolve()
}

/** Shares know a file by its real path, and downloads by the one that the user gave. */
async function withRealPaths(paths: readonly string[]): Promise<string[]> {
  const all = new Set(paths)
  for (const [folder, inside] of Map.groupBy(paths, path => dirname(path))) {
    // A folder that does not exist yet has no open files.
    const real = await realpath(folder).catch(() => folder)
    for (const path of inside) all.add(join(real, basename(path)))
  }
  return [...all]
}
