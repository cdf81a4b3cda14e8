/**
 * Stops downloads whose last reader has left. Fetching stops first and the run ends later, because a player
 * reconnects when it seeks.
 *
 * The download stays in the list, paused. A cache that evicted its data instead would fetch that data twice.
 */

import type { Clock } from '../../../base/ports.ts'
import type { DownloadItem } from './download-item.ts'

/**
 * The delay before a download without readers stops fetching, in ms. Short, because on a slow connection a
 * skipped track delays the next one.
 */
const STOP_FETCHING_MS = 300
/**
 * The delay before the run of a readerless download ends, in ms. Long, because a new run would verify the
 * part file again.
 */
const IDLE_READER_MS = 10_000

export class IdleReaderTimeout {
  readonly #clock: Clock
  readonly #onEnd: (item: DownloadItem) => void
  readonly #timers = new Map<DownloadItem, Array<() => void>>()

  /** @param onEnd - called if no reader has returned within the timeout */
  constructor(clock: Clock, onEnd: (item: DownloadItem) => void) {
    this.#clock = clock
    this.#onEnd = onEnd
  }

  /** Called when a reader closes. Starts the timers if it was the last reader. */
  onReaderClosed(item: DownloadItem): void {
    this.cancelTimers(item)
    if (item.hasReaders || !item.runsOnlyForReaders) return

    const end = (): void => {
      this.cancelTimers(item)
      if (!item.hasReaders && item.runsOnlyForReaders && item.record.state !== 'done') this.#onEnd(item)
    }

    const { timers } = this.#clock
    this.#timers.set(item, [
      timers.after(STOP_FETCHING_MS, () => item.abandon()),
      timers.after(IDLE_READER_MS, end)
    ])
  }

  cancelTimers(item: DownloadItem): void {
    for (const cancel of this.#timers.get(item) ?? []) cancel()
    this.#timers.delete(item)
  }

  stop(): void {
    for (const item of this.#timers.keys()) this.cancelTimers(item)
  }
}
