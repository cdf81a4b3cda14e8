/**
 * Records the origin of the files that a cancelled folder download leaves behind. A later download then reshares
 * them instead of treating them as the user's own.
 */

import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  type LocalCopy,
  newRow,
  savedPathOf
} from '../../downloaded-files/downloaded-file-index.ts'

/** Returns index rows for the public files that an unfinished download has saved. */
export function publicFilesSavedBy(copy: LocalCopy, placed: DownloadedFileIndex): DownloadedFileRow[] {
  if (copy.origin !== 'public') return []
  return [...placed.rows(copy.id)].flatMap(row => {
    if (row.wanted === null || row.placing !== row.wanted.cid) return []
    const written = { ...row.wanted, stamp: null, digests: null }
    return { ...newRow(row.source, savedPathOf(row)), written, origin: 'public' as const }
  })
}

/** Creates the placeholder for a local copy that has been dropped. It takes over the rows of earlier placeholders at its path. */
export function recordOrigin(
  { id, root, identity, requested }: LocalCopy,
  saved: readonly DownloadedFileRow[],
  placed: DownloadedFileIndex
): void {
  if ((identity ?? requested?.place) === undefined || placed.localCopy(id) !== undefined) return
  const earlier = placed.copies().filter(other => isOrigin(other) && other.root === root)
  placed.create({ id, target: '', root, isFolder: true, identity, requested })
  placed.write(id, { rows: [...earlier.flatMap(other => [...placed.rows(other.id)]), ...saved] })
  for (const other of earlier) placed.drop(other.id)
}

/** Whether the local copy is a placeholder created by `recordOrigin`. */
export function isOrigin({ target, share, identity, requested, cid }: LocalCopy): boolean {
  return (
    target === '' && share === undefined && cid === undefined && (identity ?? requested?.place) !== undefined
  )
}
