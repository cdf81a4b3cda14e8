/**
 * Finds the downloads of the file or folder in a list row.
 */
import { computed } from '@preact/signals'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'
import { targetsOfDownload } from '../api/download-targets.ts'
import { allDownloads } from '../api/live.ts'
import { ancestorFolders, type FileListRow } from '../files/rows.ts'

const latest = computed(
  () =>
    new Map<string, Download>(
      allDownloads.value.flatMap(download =>
        targetsOfDownload(download).map(name => [name, download] as const)
      )
    )
)

/**
 * Returns the download of the row's own file or folder, or of a selection that includes it. A pending
 * download takes precedence.
 */
export function downloadOf(row: FileListRow): Download | undefined {
  const found = [row.cid ?? '', row.target ?? '', remoteFolderPath(row.place, row.path)]
    .flatMap(name => latest.value.get(name) ?? [])
    .filter(
      download =>
        isPending(download) || !row.cid || !download.cid || download.names || download.cid === row.cid
    )
  return found.find(isPending) ?? found[0]
}

/** Returns the pending download that fetches the row's item or one of its ancestor folders. */
export function pendingDownloadOf(row: FileListRow): Download | undefined {
  return [downloadOf(row), ...ancestorFolders(row).map(folder => latest.value.get(folder))].find(isPending)
}

export function isPending(download: Download | undefined): boolean {
  return download !== undefined && download.state !== 'done' && download.state !== 'failed'
}
