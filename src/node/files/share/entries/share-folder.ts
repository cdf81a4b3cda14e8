/**
 * Builds the folder cids of a share once all its files are hashed, and reports each new root cid.
 */

import type { Clock } from '../../../../base/ports.ts'
import type { FileIndex, SectionKey } from '../../../network/library/ports.ts'
import { KEEP_ALIVE } from '../../../timing/timers.ts'

/** Changes within this time are coalesced into one rebuild, in ms. */
const COALESCE_MS = 50
/** The delay after a rebuild, as a multiple of its duration. This limits rebuilds to a tenth of a core. */
const COOLDOWN_FACTOR = 9
const MAX_COOLDOWN_MS = 1_000

export interface FolderPorts {
  index: FileIndex
  clock: Clock
  /** Called when the folder cids have been computed. */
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
  #cooldownUntil = 0

  constructor(section: SectionKey, ports: FolderPorts) {
    this.#section = section
    this.#ports = ports
  }

  /** The root cid from the last complete build since the node started. Undefined before the first build. */
  get cid(): string | undefined {
    return this.#cid
  }

  /** Whether `cid` matches the rows in the index. */
  get isCurrent(): boolean {
    return this.#cid !== undefined && this.#cid === this.#ports.index.section(this.#section.id)?.cid
  }

  /**
   * Schedules a rebuild if the folder has changed. Call it when all known files are hashed. The first build
   * starts immediately.
   */
  scheduleBuild(): void {
    if (this.#closed || this.#building || this.isCurrent || this.#cancelTimer !== undefined) return
    const { timers } = this.#ports.clock
    const waitMs = this.#cid === undefined ? 0 : Math.max(COALESCE_MS, this.#cooldownUntil - timers.uptime())
    this.#cancelTimer = timers.after(waitMs, () => this.#start(), KEEP_ALIVE)
  }

  /** Cancels the scheduled rebuild until the next `scheduleBuild`, because more unhashed files were found. */
  cancelScheduledBuild(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  close(): void {
    this.#closed = true
    this.cancelScheduledBuild()
  }

  async whenIdle(): Promise<void> {
    await this.#building
  }

  /**
   * Builds the folder cids now. A caller that changes no index row during the build can use this method
   * instead of `scheduleBuild`.
   *
   * @param beforeDone - runs once the cids are built
   */
  async build(beforeDone?: (cid: string | undefined) => Promise<void>): Promise<void> {
    const { index, clock, onBuilt } = this.#ports
    const start = clock.timers.uptime()
    await index.buildFolders(this.#section)
    const end = clock.timers.uptime()
    if (this.#cid !== undefined)
      this.#cooldownUntil = end + Math.min(MAX_COOLDOWN_MS, COOLDOWN_FACTOR * (end - start))
    await beforeDone?.(index.section(this.#section.id)?.cid)
    this.#building = undefined
    const cid = index.section(this.#section.id)?.cid
    if (this.#closed) return
    // The folder changed during the build.
    if (cid === undefined) return this.scheduleBuild()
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
