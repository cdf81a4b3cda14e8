/**
 * Throttles reports of share state to a few per second, because a scan changes the state with every file.
 */
import type { Clock } from '../../../base/ports.ts'
import type { Share } from '../../api/api.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'

/**
 * The minimum interval between two reports, and the delay before the first report after an idle period, in
 * ms.
 */
const INTERVAL_MS = 100
const FIRST_DELAY_MS = 20

export class ShareUpdates {
  readonly #clock: Clock
  readonly #report: (share: Share) => void
  readonly #views = new Map<string, () => Share>()
  #cancelTimer: (() => void) | undefined
  #reportedAt = -Infinity

  constructor(clock: Clock, report: (share: Share) => void) {
    this.#clock = clock
    this.#report = report
  }

  update(id: string, view: () => Share): void {
    const { timers } = this.#clock
    this.#views.set(id, view)
    this.#cancelTimer ??= timers.after(
      Math.max(FIRST_DELAY_MS, this.#reportedAt + INTERVAL_MS - timers.uptime()),
      () => this.flush(),
      KEEP_ALIVE
    )
  }

  drop(id: string): void {
    this.#views.delete(id)
  }

  flush(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    this.#reportedAt = this.#clock.timers.uptime()
    const views = [...this.#views.values()]
    this.#views.clear()
    for (const view of views) this.#report(view())
  }
}
