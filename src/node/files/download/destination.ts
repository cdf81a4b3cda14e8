/**
 * The path that a download request names, before the chooser avoids other folders.
 */

import type { OnExists } from '../../api/api.ts'
import { conflictError } from '../../api/errors.ts'
import type { PartFiles, TargetStats } from '../saving/ports.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { Destination, DownloadRequest } from './download-record.ts'
import { nativePath } from './native-path.ts'

/**
 * Returns a request's destination. If `output` is a folder or ends with a slash, the result keeps its own
 * name inside it.
 */
export async function destinationOf(
  { target, output }: DownloadRequest,
  { folder, files }: Pick<DownloadsOptions, 'folder' | 'files'>
): Promise<Destination> {
  const sourceName = target.name ?? target.cid
  const name = files.safeName(sourceName)

  const isExact =
    output !== undefined && !/[/\\]$/.test(output) && (await files.stat(output))?.isFolder !== true
  if (isExact) return { name, target: nativePath(output) }

  const parent = output?.replace(/[/\\]+$/, '') ?? folder
  return { name, target: nativePath(`${parent}/${name}`), ...(name !== sourceName && { sourceName }) }
}

/** Returns the names of the folders between a target's share and the target. The names are untrusted. */
export function parentFolderNamesOf({
  target,
  listedAt
}: Pick<DownloadRequest, 'target' | 'listedAt'>): string[] {
  const linked = target.folder && `share/${target.folder.path}`
  const path = target.place?.path ?? listedAt ?? linked ?? target.listedAt ?? ''
  return path.split('/').filter(Boolean).slice(1, -1)
}

/**
 * Returns the stats of an existing file that the `skip` policy keeps instead of the requested one.
 *
 * @throws NodeError `conflict` with policy `fail`
 */
export async function fileToSkip(
  target: string,
  onExists: OnExists = 'rename',
  files: Pick<PartFiles, 'stat'>
): Promise<TargetStats | undefined> {
  if (onExists !== 'skip' && onExists !== 'fail') return undefined

  const existing = await files.stat(target)
  if (existing === undefined) return undefined
  if (onExists === 'fail') throw conflictError(`${target} already exists`)

  // In an existing folder, files are skipped individually and the missing ones are fetched.
  return existing.isFolder ? undefined : existing
}
