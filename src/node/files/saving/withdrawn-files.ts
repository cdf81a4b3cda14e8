/**
 * The creator of an inbox loses nothing that a member has handed in. A file that the member deletes stays as
 * withdrawn, and the trash keeps every earlier version.
 */
import { dirname } from 'node:path'
import {
  type DownloadedFileRow,
  isLostByAuthor,
  type LocalCopy,
  spareVersionRow
} from '../downloaded-files/downloaded-file-index.ts'
import type { Destinations } from '../placement/destinations.ts'

/** Whether a local copy is, or was, a member's subfolder of this node's inbox. */
export function isInInbox(
  { root, follow }: Pick<LocalCopy, 'root' | 'follow'>,
  { inboxes, mayBeInInbox }: Destinations
): boolean {
  return (
    follow?.mayBeInbox === true || mayBeInInbox(root) || inboxes.some(({ path }) => path === dirname(root))
  )
}

/**
 * Whether the author deleted the file on purpose, and the local copy has kept it. The user may have edited it
 * since.
 */
export function isWithdrawn(row: DownloadedFileRow): boolean {
  return row.state === 'kept' && row.written !== null && !isLostByAuthor(row)
}

/**
 * Returns the row of a withdrawn file under a numbered name. Its source is unique, so a later file with that
 * name does not count as a correction.
 */
export function renumberedRow(row: DownloadedFileRow, path: string): DownloadedFileRow {
  return { ...spareVersionRow({ ...row, savedAs: path }), state: 'kept' }
}
