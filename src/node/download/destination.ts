/**
 * Where the result of a download is to be saved.
 */

import type { OnExists } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'
import type { DownloadsOptions, PartFiles, TargetFacts } from './download-ports.ts'
import type { Destination, DownloadRequest } from './download-record.ts'
import { nativePath } from './native-path.ts'

/** When `output` is a folder or ends with a slash, the result keeps its own name inside it. */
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

/** A file that is there and is to stay, instead of what was asked for. @throws NodeError `conflict` with policy `fail` */
export async function fileToSkip(
  target: string,
  onExists: OnExists = 'rename',
  files: Pick<PartFiles, 'stat'>
): Promise<TargetFacts | undefined> {
  if (onExists !== 'skip' && onExists !== 'fail') return undefined
  const there = await files.stat(target)
  if (there === undefined) return undefined
  if (onExists === 'fail') throw new NodeError({ code: 'conflict', message: `${target} already exists` })
  // In a folder each file is skipped by itself: what it lacks is fetched.
  return there.isFolder ? undefined : there
}
