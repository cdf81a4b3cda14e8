/**
 * Detects changes in one share, with a file system watch and periodic full scans.
 */

import { type Problem, problemOf, withReason } from '../../../../base/reasons.ts'
import type { Share } from '../../../api/api.ts'
import type { ShareWatch, ShareWatcher } from '../share-ports.ts'

/** The interval between two scans of unwatched paths, in ms. */
const POLL_MS = 60_000
/**
 * The minimum interval between rescans, as a multiple of the last scan's duration. Rescans then take at most
 * 1 % of the time for paths with a file system watch, and 20 % for paths without one.
 */
const INTERVAL_FACTOR = { watched: 100, polled: 4 }
/**
 * The cap on the interval that is derived from a scan's duration, in ms, because the machine may have slept
 * during the scan.
 */
const MAX_SCALED_INTERVAL_MS = 60 * 60_000

export class ShareChangeDetector {
  readonly #watcher: ShareWatcher
  readonly #changed: (inside: string[] | undefined) => void
  #watch: ShareWatch | undefined
  #failure: Problem | undefined
  /** The end time and the duration of the last full scan. */
  #fullScanAt = 0
  #fullScanMs = 0
  /** The last scan of the unwatched folders. */
  #poll: { begunAt: number; tookMs?: number } = { begunAt: 0, tookMs: 0 }

  constructor(watcher: ShareWatcher, changed: (inside: string[] | undefined) => void) {
    this.#watcher = watcher
    this.#changed = changed
  }

  /** Whether a watch is active and is not limited by a shortage of system watches. */
  get isFullyWatched(): boolean {
    return this.#watch?.isPartial() === false
  }

  /** The reason why some changes will be detected late. Undefined if the watch works fully. */
  get warning(): Problem | undefined {
    const warning = this.#failure ?? this.#watch?.warning()
    return warning === undefined ? undefined : problemOf(warning)
  }

  get notes(): Pick<Share, 'warning' | 'reason'> {
    return { warning: this.warning?.message ?? null, ...withReason(this.warning?.reason) }
  }

  /** Records a full scan. The times are in ms, on the same clock as for `takePathsToRescan`. */
  onFullScan(begunAt: number, now: number): void {
    this.#fullScanAt = now
    this.#fullScanMs = now - begunAt
    this.#poll = { begunAt: now, tookMs: 0 }
  }

  /**
   * Returns the paths that are due for a scan, where the empty path means the whole share. Call it regularly,
   * but not during a scan.
   *
   * @param rescanMs - the interval between two scans of the watched paths
   */
  takePathsToRescan(now: number, rescanMs: number): string[] {
    const unwatched = this.warning === undefined ? [] : this.#watch?.unwatchedPaths?.()
    const isDue = (since: number, tookMs: number, mode: keyof typeof INTERVAL_FACTOR): boolean => {
      const intervalMs = mode === 'watched' ? rescanMs : Math.min(rescanMs, POLL_MS)
      return (
        now - since >= Math.max(intervalMs, Math.min(INTERVAL_FACTOR[mode] * tookMs, MAX_SCALED_INTERVAL_MS))
      )
    }
    if (isDue(this.#fullScanAt, this.#fullScanMs, unwatched === undefined ? 'polled' : 'watched')) return ['']
    this.#poll.tookMs ??= now - this.#poll.begunAt
    const { begunAt, tookMs } = this.#poll
    if (unwatched === undefined || !isDue(begunAt + tookMs, tookMs, 'polled')) return []
    this.#poll = { begunAt: now }
    return unwatched
  }

  /** Replaces the current watch with a watch of this folder or file. */
  async switchTo(real: string, isSelective = false): Promise<void> {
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
