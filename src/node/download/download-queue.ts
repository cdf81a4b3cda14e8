/**
 * Which downloads begin now, and which wait for others. Pure.
 */
import type { DownloadItem } from './download-item.ts'

/** Downloads that run at the same time. */
const MAX_RUNNING = 4
/** Those that somebody reads do not wait for others, up to this number. */
const MAX_RUNNING_READ = 8
/** One without a source for so long, ms, keeps no other from running: most answer within a second. */
const GIVE_WAY_MS = 3_000

/** @param items - in the order in which their turn comes */
export function beginning(items: readonly DownloadItem[], now: number): DownloadItem[] {
  const isActive = (item: DownloadItem): boolean =>
    item.isRunning && now - (item.job?.fedAt ?? now) < GIVE_WAY_MS
  const foreground = items.filter(item => !item.isReplica)
  let running = foreground.filter(isActive).length
  const first = foreground.filter(item => {
    const begins = item.isQueued && running < (item.isRead ? MAX_RUNNING_READ : MAX_RUNNING)
    if (begins) running++
    return begins
  })
  // Replicas never take a slot from the user, and keep one of their own.
  const replicas = items.filter(item => item.isReplica)
  const slots = Math.max(1, MAX_RUNNING - running) - replicas.filter(isActive).length
  return [...first, ...replicas.filter(item => item.isQueued).slice(0, Math.max(0, slots))]
}
