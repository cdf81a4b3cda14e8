/**
 * The private paths that are listed outside the privacy ledger: in a group backup, and in the index of
 * downloaded files.
 */
import { join } from 'node:path'
import { containsRealPath, pathInside } from '../../../paths.ts'
import {
  type DownloadedFileIndex,
  isFolderRow,
  savedPathOf
} from '../../downloaded-files/downloaded-file-index.ts'
import type { SavedShare } from '../share-ports.ts'
import type { PrivatePath } from './ports.ts'
import { mayPublishIn } from './publish-permission.ts'

const FOLLOW = 'follow:'

/** The private downloads in a share, by their paths inside it. */
export interface ListedPrivatePaths {
  withheld?: string[] | undefined
  /** The destinations of follows and unfinished downloads. */
  incoming?: Array<{ id: string; path: string; shared: string[] }> | undefined
}

/** Returns the ledger's records for the paths that a share lists. */
export function privatePathsOfShare({
  path: root,
  withheld = [],
  incoming = [],
  privateUntil = 0
}: Pick<SavedShare, 'path' | 'privateUntil'> & ListedPrivatePaths): PrivatePath[] {
  const at = privateUntil + 1
  return [
    ...withheld.map((path): PrivatePath => ({ kind: 'file', path: join(root, path), at })),
    ...incoming.map(
      ({ id, path, shared }): PrivatePath => ({
        ...(id.startsWith(FOLLOW) ? { kind: 'follow' } : { kind: 'download', download: id }),
        path: join(root, path),
        shared,
        at
      })
    )
  ]
}

/** Returns a copy of a share's record that lists exactly the `paths` that the share must withhold. */
export function withPrivatePaths(
  share: SavedShare,
  paths: readonly PrivatePath[]
): SavedShare & ListedPrivatePaths {
  const withheld: string[] = []
  const incoming: NonNullable<ListedPrivatePaths['incoming']> = []
  for (const record of paths) {
    if (
      !containsRealPath(share.path, record.path) ||
      (record.kind !== 'follow' && mayPublishIn(share, record))
    )
      continue
    const path = pathInside(share.path, record.path).normalize()
    if (record.kind === 'file') withheld.push(path)
    else incoming.push({ id: record.download ?? FOLLOW + path, path, shared: record.shared ?? [] })
  }
  return { ...share, withheld, incoming }
}

/** Yields the paths at which private downloads were saved, according to the index of downloaded files. */
export function* privatePathsOfDownloads(downloadedFiles: DownloadedFileIndex): Generator<PrivatePath> {
  for (const { id, root, origin, follow } of downloadedFiles.copies()) {
    if (!origin?.startsWith('from ')) continue
    if (follow !== undefined) yield { kind: 'follow', path: root, at: 0 }
    else
      for (const row of downloadedFiles.rows(id))
        if (row.written !== null && !row.isUsers && !isFolderRow(row))
          yield { kind: 'file', path: join(root, savedPathOf(row)), at: 0 }
  }
}
