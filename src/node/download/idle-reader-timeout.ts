/**
 * Winds down the downloads that have lost their last reader. A player that seeks reconnects, so that takes two steps.
 */

import type { Clock } from '../../base/ports.ts'
import type { DownloadItem } from './download-item.ts'

/** Until it stops fetching, ms. Short, because on a slow line a skipped track delays the next one. */
const FETCH_MS = 300
/** Until its run ends, ms. Another run would have to verify its part file again. */
const IDLE_READER_MS = 10_000

export class IdleReaderTimeout {
  readonly #clock: Clock
  readonly #onEnd: (item: DownloadItem) => void
  readonly #timers = new Map<DownloadItem, Array<() => void>>()

  /** @param onEnd - no reader has returned */
  constructor(clock: Clock, onEnd: (item: DownloadItem) => void) {
    this.#clock = clock
    this.#onEnd = onEnd
  }

  /** The last reader may have gone. */
  onLeft(item: DownloadItem): void {
    this.onBack(item)
    if (item.isRead || !item.isForReaders) return
    const end = (): void => {
      this.#timers.delete(item)
      if (!item.isRead && item.isForReaders && item.record.state !== 'done') this.#onEnd(item)
    }
    const { timers } = this.#clock
    this.#timers.set(item, [timers.after(FETCH_MS, () => item.abandon()), timers.after(IDLE_READER_MS, end)])
  }

  onBack(item: DownloadItem): void {
    for (const cancel of this.#timers.get(item) ?? []) cancel()
    this.#timers.delete(item)
  }

  stop(): void {
    for (const item of this.#timers.keys()) this.onBack(item)
  }
}
