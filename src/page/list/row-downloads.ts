/**
 * Finds the downloads of a row.
 */
import { computed } from '@preact/signals'
import type { Download } from '../../node/api/api.ts'
import { downloads, namesOfDownload } from '../api/live.ts'
import { foldersAbove, type Row } from '../files/rows.ts'

const latest = computed(
  () =>
    new Map<string, Download>(
      downloads.value.flatMap(download => namesOfDownload(download).map(name => [name, download] as const))
    )
)

export function downloadOf({ cid = '', target }: Row): Download | undefined {
  return latest.value.get(cid) ?? latest.value.get(target ?? '')
}

/** The download in the queue that fetches the row, or a folder above it. */
export function pendingOf(row: Row): Download | undefined {
  return [downloadOf(row), ...foldersAbove(row).map(folder => latest.value.get(folder))].find(
    each => each && each.state !== 'done' && each.state !== 'failed'
  )
}
