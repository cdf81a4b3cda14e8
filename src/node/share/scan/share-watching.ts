/**
 * How changes in one share are noticed: by a watch, and by looking at everything now and then.
 */

import { type Problem, problemOf, withReason } from '../../../base/reasons.ts'
import type { Share } from '../../api/api.ts'
import type { ShareWatch, ShareWatcher } from '../share-ports.ts'

/** Pause between two scans of what is not watched, ms. */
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
  /** The last scan of the unwatched folders. */
  #poll: { begunAt: number; tookMs?: number } = { begunAt: 0, tookMs: 0 }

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

  /** Everything was looked at. Times in ms, of the clock that `takeDue` is given. */
  onLooked(begunAt: number, now: number): void {
    this.#lookedAt = now
    this.#lookMs = now - begunAt
    this.#poll = { begunAt: now, tookMs: 0 }
  }

  /**
   * The paths inside to scan now; the empty path is everything. Call it regularly, but not during a scan.
   *
   * @param rescanMs - pause between two scans of what is watched
   */
  takeDue(now: number, rescanMs: number): string[] {
    const unwatched = this.warning === undefined ? [] : this.#watch?.unwatched?.()
    const isDue = (since: number, tookMs: number, how: keyof typeof PAUSE_PER_LOOK): boolean => {
      const pauseMs = how === 'watched' ? rescanMs : Math.min(rescanMs, POLL_MS)
      return now - since >= Math.max(pauseMs, Math.min(PAUSE_PER_LOOK[how] * tookMs, MAX_SLOW_PAUSE_MS))
    }
    if (isDue(this.#lookedAt, this.#lookMs, unwatched === undefined ? 'polled' : 'watched')) return ['']
    this.#poll.tookMs ??= now - this.#poll.begunAt
    const { begunAt, tookMs } = this.#poll
    if (unwatched === undefined || !isDue(begunAt + tookMs, tookMs, 'polled')) return []
    this.#poll = { begunAt: now }
    return unwatched
  }

  /** Watches a folder or file, and nothing else any more. */
  async turnTo(real: string, isSelective = false): Promise<void> {
    await this.close()
    this.#failure = undefined
    try {
      this.#watch = await this.#watcher.watch(real, this.#changed, isSelective)
    } catch (error) {
      const { message, reason } = problemOf(error)
      this.#failure = {
        reason,
        message: `it cannot be watched (${message}), so changes may take up to a minute to be detected`
      }
    }
  }

  /** See `ShareWatch.include`. */
  async include(name: string): Promise<void> {
    await this.#watch?.include?.(name)
  }

  async close(): Promise<void> {
    await this.#watch?.close()
    this.#watch = undefined
  }
}
