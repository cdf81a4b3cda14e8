/**
 * How changes in one share are noticed: by a watch, and by looking at everything now and then.
 */

import { type Problem, problemOf, withReason } from '../../../base/reasons.ts'
import type { Share } from '../../api/api.ts'
import type { ShareWatch, ShareWatcher } from '../share-ports.ts'

/** Pause between two looks at everything while the system does not tell of all changes, ms. */
const POLL_MS = 60_000
/** The pause is at least this multiple of the last scan's duration: 1 % of the time with a watch, and a fifth without one. */
const PAUSE_PER_LOOK = { watched: 100, polled: 4 }
/** Longest pause for that reason, ms: the machine may have slept during the look. */
const MAX_SLOW_PAUSE_MS = 60 * 60_000

export class ShareWatching {
  readonly #watcher: ShareWatcher
  readonly #changed: (inside: string[] | undefined) => void
  #watch: ShareWatch | undefined
  #failure: Problem | undefined
  /** When the last look at everything ended, and how long it took. */
  #lookedAt = 0
  #lookMs = 0

  constructor(watcher: ShareWatcher, changed: (inside: string[] | undefined) => void) {
    this.#watcher = watcher
    this.#changed = changed
  }

  /** All is watched that can be. */
  get isWhole(): boolean {
    return this.#watch?.isPartial() === false
  }

  /** Why some changes will be noticed late; undefined when all is well. */
  get warning(): Problem | undefined {
    const warning = this.#failure ?? this.#watch?.warning()
    return warning === undefined ? undefined : problemOf(warning)
  }

  get notes(): Pick<Share, 'warning' | 'reason'> {
    return { warning: this.warning?.message ?? null, ...withReason(this.warning?.reason) }
  }

  /** Everything was looked at. Times in ms, of the clock that `isLookDue` is given. */
  onLooked(begunAt: number, now: number): void {
    this.#lookedAt = now
    this.#lookMs = now - begunAt
  }

  /** @param rescanMs - pause between two looks while the system tells of all changes */
  isLookDue(now: number, rescanMs: number): boolean {
    const pauseMs = this.warning == null ? rescanMs : Math.min(rescanMs, POLL_MS)
    const factor = PAUSE_PER_LOOK[this.warning == null ? 'watched' : 'polled']
    const slowPauseMs = Math.min(factor * this.#lookMs, MAX_SLOW_PAUSE_MS)
    return now - this.#lookedAt >= Math.max(pauseMs, slowPauseMs)
  }

  /** Watches a folder or file, and nothing else any more. */
  async turnTo(real: string): Promise<void> {
    await this.close()
    this.#failure = undefined
    try {
      this.#watch = await this.#watcher.watch(real, this.#changed)
    } catch (error) {
      const { message, reason } = problemOf(error)
      this.#failure = {
        reason,
        message: `it cannot be watched (${message}): changes are noticed within a minute`
      }
    }
  }

  async close(): Promise<void> {
    await this.#watch?.close()
    this.#watch = undefined
  }
}
