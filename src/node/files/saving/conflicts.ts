/**
 * Resolves a conflict between the user's version of a file and its author's, in a followed folder or a
 * download. The discarded version is moved to the trash.
 */
import { join } from 'node:path'
import { badInputError, conflictError } from '../../api/errors.ts'
import type { DownloadedFileRow, LocalCopy } from '../downloaded-files/downloaded-file-index.ts'
import type { ReplacedFile, SavingPorts } from './ports.ts'

type ConflictPorts = Pick<SavingPorts, 'files' | 'downloadedFiles' | 'clock'>

/**
 * Keeps one version of a file, and records the choice so that the next update does not ask again.
 *
 * @throws NodeError `conflict` if the discarded file has just been modified, `bad-input` or `disk`
 */
export async function keepVersion(
  copy: LocalCopy,
  row: DownloadedFileRow,
  keep: 'mine' | 'theirs',
  ports: ConflictPorts
): Promise<void> {
  const { files, downloadedFiles } = ports
  const [mine, theirs] = [join(copy.root, row.path), row.savedAs && join(copy.root, row.savedAs)]
  const discarded = keep === 'mine' ? theirs : mine
  const old = discarded === null ? undefined : await prepareTrash(copy, discarded, ports)

  const isDone =
    keep === 'theirs' && theirs !== null && (await files.lstat(theirs)) !== undefined
      ? (await files.move(theirs, mine, { replaces: old }))?.path === mine
      : discarded === null || old === undefined || (await files.trash.add(copy.root, discarded, old))
  if (!isDone) throw conflictError(`${discarded} was just modified, so it was kept; check it, then retry`)

  // Only a follow starts the run that a pending row waits for.
  const settled = copy.follow ? 'pending' : null
  const next: DownloadedFileRow = { ...row, savedAs: null, state: keep === 'mine' ? 'edited' : settled }
  downloadedFiles.write(copy.id, {
    ...(row.wanted === null ? { dropped: [row.source] } : { rows: [next] }),
    isDurable: true
  })
}

/** Reserves a place in the trash for a file. Returns undefined if the file does not exist. */
export async function prepareTrash(
  { root }: LocalCopy,
  path: string,
  { files, clock }: Pick<ConflictPorts, 'files' | 'clock'>
): Promise<ReplacedFile | undefined> {
  const stats = await files.lstat(path)
  if (stats === undefined) return undefined

  const { kind, stamp, size } = stats
  if (kind !== 'file')
    throw badInputError('path', `${path} is not a regular file; move or delete it, then retry`)

  return { stamp, size, trashed: await files.trash.prepare(root, path, { at: clock.now(), size }) }
}
