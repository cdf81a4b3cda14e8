/**
 * Caches open file handles, because the next block is likely to be requested soon. Keeps only a few, and
 * briefly, because an open file cannot be deleted on Windows and prevents its disk from being ejected.
 */

import { basename, dirname, join } from 'node:path'
import { diskGateOfRealPath } from '../../os/disks.ts'
import { type FileHandle, open, realpath } from '../../os/user-fs.ts'
import type { OpenFiles } from '../common/open-files.ts'
import { READ_FLAGS } from '../common/read-flags.ts'

/**
 * The maximum number of idle handles. Handles in use are not limited here, because the upload slots bound
 * them.
 */
const MAX_IDLE = 64
/** The time after which an idle handle is closed. */
const IDLE_MS = 5_000
/**
 * The idle time for a handle on a network disk. It is short, because a file that is open on a hung disk can
 * keep the process from exiting.
 */
const NETWORK_IDLE_MS = 100

interface Slot {
  opening: Promise<FileHandle>
  users: number
  releasedAt: number
  idleTimer?: NodeJS.Timeout
  closed: PromiseWithResolvers<void>
}

export class HandleCache implements OpenFiles {
  /** The open handles by path, least recently released first. */
  readonly #slots = new Map<string, Slot>()
  /** Paths that must stay closed, until their promise resolves. */
  readonly #blockedPaths = new Map<string, Promise<void>>()
  #sweep: NodeJS.Timeout | undefined

  /**
   * Calls `read` with an open handle, which it must not retain. Errors from opening the file are propagated.
   */
  async use<Result>(path: string, read: (handle: FileHandle) => Promise<Result>): Promise<Result> {
    while (this.#blockedPaths.has(path)) await this.#blockedPaths.get(path)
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
      this.#blockedPaths.set(path, promise)
      this.drop(path)
      return slot?.closed.promise
    })
    try {
      await Promise.all(closing)
      return await work()
    } finally {
      for (const path of all) if (this.#blockedPaths.get(path) === promise) this.#blockedPaths.delete(path)
      resolve()
    }
  }

  /** The number of files that are open or being opened. */
  get size(): number {
    return this.#slots.size
  }

  /** Evicts a handle, because the path may now name another file. */
  drop(path: string): void {
    const slot = this.#slots.get(path)
    if (slot == null) return
    this.#slots.delete(path)
    if (slot.users === 0) void close(slot)
  }

  /** Closes all handles. A handle in use is closed when its reader has finished. */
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
    this.#sweep ??= setInterval(() => this.#closeIdle(), IDLE_MS / 2).unref()
    return slot
  }

  #release(path: string, slot: Slot): void {
    if (slot.users > 0) return
    if (this.#slots.get(path) !== slot) {
      void close(slot)
      return
    }
    slot.releasedAt = performance.now()
    if (diskGateOfRealPath(path)) slot.idleTimer = setTimeout(() => this.drop(path), NETWORK_IDLE_MS).unref()
    this.#slots.delete(path)
    this.#slots.set(path, slot)
    if (this.#slots.size <= MAX_IDLE) return
    const oldest = this.#slots.entries().find(([, { users }]) => users === 0)
    if (oldest != null) this.drop(oldest[0])
  }

  #closeIdle(): void {
    const before = performance.now() - IDLE_MS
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
    // The file was opened read-only, so a failed close loses no data.
  }
  slot.closed.resolve()
}

/**
 * Adds each path with its parent folder resolved, because shares use real paths, and downloads the path that
 * the user gave.
 */
async function withRealPaths(paths: readonly string[]): Promise<string[]> {
  const all = new Set(paths)
  for (const [folder, inside] of Map.groupBy(paths, path => dirname(path))) {
    // A folder that does not exist yet has no open files.
    const real = await realpath(folder).catch(() => folder)
    for (const path of inside) all.add(join(real, basename(path)))
  }
  return [...all]
}
