/**
 * Chooses the local path where the result of a download is saved.
 */

import { dirname, join, resolve } from 'node:path'
import type { OnExists } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'
import { pathInside } from '../paths.ts'
import type { DownloadsOptions, PartFiles, TargetStats } from './download-ports.ts'
import type { Destination, DownloadRecord, DownloadRequest } from './download-record.ts'
import { localNames } from './downloaded-directories.ts'
import { nativePath } from './native-path.ts'
import { TRASH_FOLDER } from './saving/trash-rules.ts'

type Ports = Pick<DownloadsOptions, 'folder' | 'files' | 'destinations'>

/** Returns a request's destination. If `output` is a folder or ends with a slash, the result keeps its own name inside it. */
export async function destinationOf(
  { target, output }: DownloadRequest,
  { folder, files }: Pick<Ports, 'folder' | 'files'>
): Promise<Destination> {
  const sourceName = target.name ?? target.cid
  const name = files.safeName(sourceName)
  const isExact =
    output !== undefined && !/[/\\]$/.test(output) && (await files.stat(output))?.isFolder !== true
  if (isExact) return { name, target: nativePath(output) }
  const parent = output?.replace(/[/\\]+$/, '') ?? folder
  return { name, target: nativePath(`${parent}/${name}`), ...(name !== sourceName && { sourceName }) }
}

/**
 * Returns the destination of a request with `parents`, for which `output` is always a folder.
 */
export async function destinationInTree(
  request: DownloadRequest,
  records: readonly DownloadRecord[],
  ports: Ports
): Promise<Destination> {
  const { files } = ports
  const tree = resolve(request.output ?? ports.folder)
  let folder = tree
  for (const part of localParents(request, tree, records))
    folder = await parentIn(folder, files.safeName(part), ports)
  const destination = await destinationOf({ target: request.target }, { folder, files })
  return { ...destination, tree }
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
 * Returns the local names of a target's parent folders. A file from an already downloaded folder is saved in that folder's
 * directory, even if that directory or an ancestor was renamed to avoid a name clash.
 */
function localParents(request: DownloadRequest, tree: string, records: readonly DownloadRecord[]): string[] {
  const { from, place, listedAt } = request.target
  const path = place?.path ?? request.listedAt ?? listedAt ?? ''
  const parents = parentFolderNamesOf(request)
  const outer = records.findLast(each => {
    if (
      each.cid === '' ||
      each.place === undefined ||
      each.place.peer !== from ||
      !path.startsWith(`${each.place.path}/`)
    )
      return false
    // A top-level folder of a share gets the same directory with or without `parents`.
    const isTopLevel = each.place.path.split('/').length === 2 && dirname(each.target) === tree
    return each.tree === tree || (isTopLevel && each.place.isDefault === true)
  })
  if (outer?.place === undefined) return parents
  const depth = outer.place.path.split('/').length - 1
  if (depth === 0) return parents
  const [inside, apart] = [parents.slice(depth), new Map(Object.entries(outer.apart ?? {}))]
  return [...pathInside(tree, outer.target).split('/'), ...localNames(inside, apart)]
}

/**
 * Returns the path for a parent folder, reusing an existing directory of that name. Numbers the name if a file, a follow or the
 * trash uses it.
 */
async function parentIn(folder: string, name: string, { files, destinations }: Ports): Promise<string> {
  for (let number = name.toLowerCase() === TRASH_FOLDER ? 2 : 1; ; number++) {
    const path = join(folder, number === 1 ? name : files.numberedName(name, number))
    if ((await files.stat(path))?.isFolder !== false && !(await destinations.isFollowedPath(path)))
      return path
  }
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
  if (onExists === 'fail') throw new NodeError({ code: 'conflict', message: `${target} already exists` })
  // In an existing folder, files are skipped individually and the missing ones are fetched.
  return existing.isFolder ? undefined : existing
}
