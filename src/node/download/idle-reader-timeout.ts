/**
 * Stops the downloads that have lost their last reader. A player that seeks reconnects, so they continue for a moment.
 */

import type { Clock } from '../../base/ports.ts'
import type { DownloadItem } from './download-item.ts'

/** Short, because on a slow line a skipped track delays the next one. */
const IDLE_READER_MS = 500

export class IdleReaderTimeout {
  readonly #clock: Clock
  readonly #onEnd: (item: DownloadItem) => void
  readonly #timers = new Map<DownloadItem, () => void>()

  /** @param onEnd - nobody came back */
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
    this.#timers.set(item, this.#clock.timers.after(IDLE_READER_MS, end))
  }

  onBack(item: DownloadItem): void {
    this.#timers.get(item)?.()
    this.#timers.delete(item)
  }

  stop(): void {
    for (const cancel of this.#timers.values()) cancel()
    this.#timers.clear()
  }
}
