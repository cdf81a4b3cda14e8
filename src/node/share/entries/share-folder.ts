/**
 * A share as one folder: builds its tree when all files are hashed, and says when it is another one than before.
 */

import type { Clock } from '../../../base/ports.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'
import type { FolderTree } from './folder-tree.ts'

/** Changes within this time make one new folder, ms; */
const COALESCE_MS = 50
/** and large folders are built less often: pause after one in times of what it took. A tenth of a core at most. */
const PAUSE_FACTOR = 9

export class ShareFolder {
  readonly #clock: Clock
  /** What is known of it, while it changes, too. */
  readonly tree: FolderTree
  readonly #onBuilt: (cid: string) => void
  readonly #onError: (error: unknown) => void
  #cid: string | undefined
  #cancelTimer: (() => void) | undefined
  #building = false
  #closed = false
  #tookMs = 0
  #builtAt = 0

  /** @param onBuilt - the folder is complete again and not the one that it was */
  constructor(
    clock: Clock,
    tree: FolderTree,
    onBuilt: (cid: string) => void,
    onError: (error: unknown) => void
  ) {
    this.#clock = clock
    this.tree = tree
    this.#onBuilt = onBuilt
    this.#onError = onError
  }

  /** Cid of the last complete folder; undefined before the first. */
  get cid(): string | undefined {
    return this.#cid
  }

  /** Whether `cid` is that of what is there now. */
  get isCurrent(): boolean {
    return this.tree.cid !== undefined && this.tree.cid === this.#cid
  }

  /** All that is known is hashed: the folder is built soon, if it has changed. The first time at once. */
  settle(): void {
    if (this.#closed || this.#building || this.isCurrent || this.#cancelTimer !== undefined) return
    const sinceMs = this.#clock.timers.uptime() - this.#builtAt
    const waitMs = this.#cid === undefined ? 0 : Math.max(COALESCE_MS, PAUSE_FACTOR * this.#tookMs - sinceMs)
    this.#cancelTimer = this.#clock.timers.after(waitMs, () => void this.#tryBuild(), KEEP_ALIVE)
  }

  /** More files came that are not hashed: wait for `settle`. */
  unsettle(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  close(): void {
    this.#closed = true
    this.unsettle()
  }

  async #tryBuild(): Promise<void> {
    this.#cancelTimer = undefined
    this.#building = true
    try {
      await this.build()
    } catch (error) {
      this.#building = false
      this.#onError(error)
    }
  }

  /** Instead of `settle`, for an owner that changes nothing meanwhile. */
  async build(): Promise<void> {
    const start = this.#clock.timers.uptime()
    await runInSlices(this.#steps())
    if (this.#closed) return
    this.#building = false
    this.#builtAt = this.#clock.timers.uptime()
    this.#tookMs = this.#builtAt - start
    const { cid } = this.tree
    // It changed while it was built.
    if (cid === undefined) return this.settle()
    this.#cid = cid
    this.#onBuilt(cid)
  }

  *#steps(): Generator<void, void> {
    for (const _ of this.tree.build()) {
      yield
      if (this.#closed) return
    }
  }
}
