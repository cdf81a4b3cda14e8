/**
 * Converts between the privacy ledger's paths and the per-share lists of private paths that group backups and
 * earlier releases use.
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

/** A placeholder download id that p2pnode 0.3.0 and 0.4.0 wrote into a saved share's `incoming` list. */
const GUARD = 'needs-newer-version'
const FOLLOW = 'follow:'

/** Returns the private paths that a share's own record lists. */
export function privatePathsOfShare({
  path: root,
  withheld = [],
  incoming = [],
  privateUntil = 0
}: SavedShare): PrivatePath[] {
  const at = privateUntil + 1
  return [
    ...withheld.map((path): PrivatePath => ({ kind: 'file', path: join(root, path), at })),
    ...incoming
      .filter(({ id }) => id !== GUARD)
      .map(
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
export function withPrivatePaths(share: SavedShare, paths: readonly PrivatePath[]): SavedShare {
  const withheld: string[] = []
  const incoming: NonNullable<SavedShare['incoming']> = []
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

/**
 * Yields the private paths from the index of downloaded files. Earlier releases recorded no paths outside
 * shares, but that index knows where private downloads were saved.
 */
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
