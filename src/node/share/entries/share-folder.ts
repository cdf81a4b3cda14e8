/**
 * A share as one folder: has its cids built when all files are hashed, and says when it is another one than before.
 */

import type { Clock } from '../../../base/ports.ts'
import type { FileIndex, SectionKey } from '../../library/ports.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'

/** Changes within this time make one new folder, ms. */
const COALESCE_MS = 50
/** The pause after a rebuild, as a multiple of its duration: a tenth of a core at most. */
const PAUSE_FACTOR = 9
const MAX_PAUSE_MS = 1_000

export interface FolderPorts {
  index: FileIndex
  clock: Clock
  /** The folder is complete again. */
  onBuilt(): void
  onError(error: unknown): void
}

export class ShareFolder {
  readonly #section: SectionKey
  readonly #ports: FolderPorts
  #cid: string | undefined
  #cancelTimer: (() => void) | undefined
  #building: Promise<void> | undefined
  #closed = false
  #pausedUntil = 0

  constructor(section: SectionKey, ports: FolderPorts) {
    this.#section = section
    this.#ports = ports
  }

  /** Cid of the last complete folder in this run; undefined before the first. */
  get cid(): string | undefined {
    return this.#cid
  }

  /** Whether `cid` is that of the rows in the index. */
  get isCurrent(): boolean {
    return this.#cid !== undefined && this.#cid === this.#ports.index.section(this.#section.id)?.cid
  }

  /** All that is known is hashed: the folder is built soon, if it has changed. The first time at once. */
  settle(): void {
    if (this.#closed || this.#building || this.isCurrent || this.#cancelTimer !== undefined) return
    const { timers } = this.#ports.clock
    const waitMs = this.#cid === undefined ? 0 : Math.max(COALESCE_MS, this.#pausedUntil - timers.uptime())
    this.#cancelTimer = timers.after(waitMs, () => this.#start(), KEEP_ALIVE)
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

  async idle(): Promise<void> {
    await this.#building
  }

  /** Instead of `settle`, for an owner that changes nothing meanwhile. @param beforeDone - runs once the cids are built */
  async build(beforeDone?: (cid: string | undefined) => Promise<void>): Promise<void> {
    const { index, clock, onBuilt } = this.#ports
    const start = clock.timers.uptime()
    await index.buildFolders(this.#section)
    const end = clock.timers.uptime()
    if (this.#cid !== undefined)
      this.#pausedUntil = end + Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * (end - start))
    await beforeDone?.(index.section(this.#section.id)?.cid)
    this.#building = undefined
    const cid = index.section(this.#section.id)?.cid
    if (this.#closed) return
    // It changed while it was built.
    if (cid === undefined) return this.settle()
    this.#cid = cid
    onBuilt()
  }

  #start(): void {
    this.#cancelTimer = undefined
    this.#building = this.build().catch(error => {
      this.#building = undefined
      this.#ports.onError(error)
    })
  }
}
