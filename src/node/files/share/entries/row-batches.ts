/**
 * Batches one share's row changes for the index, so that a thousand files hashed in quick succession become
 * one transaction.
 */
import type { Clock } from '../../../../base/ports.ts'
import type { FileIndex, NewRow, SectionKey } from '../../../network/library/ports.ts'
import { KEEP_ALIVE } from '../../../timing/timers.ts'

/**
 * How long row changes are collected before an index write, in ms: when idle, after a batch, and after a
 * large batch.
 */
const WAIT_MS = { first: 20, next: 100, large: 500 }
const LARGE_BATCH = 200
/**
 * The size at which a batch is written immediately. It is large because each commit rewrites much of the key
 * index.
 */
const FULL_BATCH = 2_500

export interface RowChange {
  /** The new index row, or undefined to remove the row at the path. */
  row: NewRow | undefined
  /** The real path of the file that the removed row, or its replacement, described. */
  removedFile?: string | undefined
  /** @param id - the id of the new row; undefined after a failure */
  done?(id: number | undefined, error?: unknown): void
}

export interface RowBatchPorts {
  index: FileIndex
  clock: Clock
  /** Called before a batch is written. Must not reject. */
  beforeWrite?: ((changes: ReadonlyMap<string, RowChange>) => Promise<void>) | undefined
  /** Called once per batch, after the `done` callbacks of its changes. */
  onWritten(changes: ReadonlyMap<string, RowChange>, error?: unknown): void
}

export class RowBatches {
  readonly #section: SectionKey
  readonly #ports: RowBatchPorts
  /** The queued changes, by path. A later change replaces an earlier one. */
  #queued = new Map<string, RowChange>()
  #writing: { changes: Map<string, RowChange>; ended: Promise<void> } | undefined
  #last = { at: -Infinity, size: 0 }
  #isDue = false
  #cancelTimer: (() => void) | undefined

  constructor(section: SectionKey, ports: RowBatchPorts) {
    this.#section = section
    this.#ports = ports
  }

  get isBusy(): boolean {
    return this.#writing !== undefined || this.#queued.size > 0
  }

  /**
   * Whether the next batch is full while another is being written. Await `waitForCapacity` before adding many
   * more changes.
   */
  get isFull(): boolean {
    return this.#queued.size >= FULL_BATCH
  }

  /** Whether the index row at a path is about to be replaced or removed. */
  has(path: string): boolean {
    return this.#queued.has(path) || this.#writing?.changes.has(path) === true
  }

  set(path: string, change: RowChange): void {
    this.#queued.set(path, change)
    if (this.isFull) this.flush()
    else this.#schedule()
  }

  /** Writes the queued changes as soon as possible. */
  flush(): void {
    this.#isDue = this.#queued.size > 0
    if (!this.#isDue || this.#writing !== undefined) return
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    this.#isDue = false
    const changes = this.#queued
    this.#queued = new Map()
    this.#last = { at: this.#ports.clock.timers.uptime(), size: changes.size }
    this.#writing = { changes, ended: this.#write(changes) }
  }

  async waitForCapacity(): Promise<void> {
    while (this.isFull) await this.#writing?.ended
  }

  /** Resolves when everything that was queued before the call is written. */
  async whenFlushed(): Promise<void> {
    const hasNext = this.#writing !== undefined && this.#queued.size > 0
    this.flush()
    await this.#writing?.ended
    if (hasNext) await this.#writing?.ended
  }

  async #write(changes: Map<string, RowChange>): Promise<void> {
    if (this.#ports.beforeWrite) await this.#ports.beforeWrite(changes)

    const added = [...changes.values()].flatMap(({ row }) => row ?? [])
    const removed = [...changes].flatMap(([path, { row }]) => (row === undefined ? path : []))
    const [result] = await Promise.allSettled([this.#ports.index.write(this.#section, added, removed)])
    const error = result.status === 'rejected' ? result.reason : undefined
    let id = result.status === 'fulfilled' ? result.value : undefined
    this.#writing = undefined
    for (const { row, done } of changes.values()) done?.(row && id !== undefined ? id++ : undefined, error)
    if (this.#isDue) this.flush()
    else this.#schedule()
    this.#ports.onWritten(changes, error)
  }

  #schedule(): void {
    if (this.#cancelTimer !== undefined || this.#writing !== undefined || this.#queued.size === 0) return
    const { timers } = this.#ports.clock
    const dueAt = this.#last.at + (this.#last.size > LARGE_BATCH ? WAIT_MS.large : WAIT_MS.next)
    this.#cancelTimer = timers.after(
      Math.max(WAIT_MS.first, dueAt - timers.uptime()),
      () => this.flush(),
      KEEP_ALIVE
    )
  }
}
