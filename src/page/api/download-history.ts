/**
 * Remembers when this browser tab saw downloads start and finish, to update rows that were listed earlier.
 * Clearing the download list does not affect it. Pure.
 */
import { folderOf, remoteFolderPath } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'
import { targetsOfDownload } from './download-targets.ts'

interface ListedRow {
  cid?: string | undefined
  place: string
  path: string
  listedAt: number
}

export class DownloadHistory {
  readonly #startTimes = new Map<string, number>()
  /**
   * For each target of a finished download, the time before which a row must have been listed to be covered
   * by it.
   */
  readonly #coveredUntil = new Map<string, number>()

  recordStart({ id }: Download, now: number): void {
    this.#startTimes.set(id, now)
  }

  recordFinish(download: Download, now: number): void {
    if (download.missing || download.incomplete) return

    // The content at a path may have changed since the download started.
    for (const target of targetsOfDownload(download))
      this.#coveredUntil.set(target, target === download.cid ? now : this.#startOf(download))
  }

  /** Whether a finished download has delivered a row's content since the row was listed. */
  hasDelivered({ cid = '', place, path, listedAt }: ListedRow): boolean {
    const targets = [cid]
    for (let at = path; at !== ''; at = folderOf(at)) targets.push(remoteFolderPath(place, at))
    return targets.some(target => (this.#coveredUntil.get(target) ?? 0) > listedAt)
  }

  /** Whether a download of a row's path has content that was replaced before the row was listed. */
  isOutdated(download: Download, { cid, listedAt }: ListedRow): boolean {
    if (!cid || !download.cid || download.names !== undefined) return false
    return download.cid !== cid && this.#startOf(download) <= listedAt
  }

  #startOf({ id }: Download): number {
    return this.#startTimes.get(id) ?? 0
  }
}
