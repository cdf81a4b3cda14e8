/**
 * Downloads for readers that nobody reads just now: they go on for a while, because a player that jumps hangs up and
 * asks again.
 */

import type { Clock } from '../../base/ports.ts'
import type { DownloadItem } from './download-item.ts'

/** How long, ms. */
const IDLE_READER_MS = 10_000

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
    if (item.isRead || item.record.owner !== 'reader') return
    const end = (): void => {
      this.#timers.delete(item)
      if (!item.isRead && item.record.owner === 'reader' && item.record.state !== 'done') this.#onEnd(item)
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
