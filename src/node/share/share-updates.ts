/**
 * Reports how shares look, a few times a second at most: a scan changes that with every file.
 */
import type { Clock } from '../../base/ports.ts'
import type { Share } from '../api/api.ts'
import { KEEP_ALIVE } from '../timing/timers.ts'

/** Between two reports, and from a change after a silence to its report, ms. */
const INTERVAL_MS = 100
const FIRST_MS = 20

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
      Math.max(FIRST_MS, this.#reportedAt + INTERVAL_MS - timers.uptime()),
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
