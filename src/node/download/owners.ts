/**
 * Resolves ownership of download destinations. Each is either a followed folder or belongs to the downloads of one name.
 */
import { basename, dirname, join, resolve } from 'node:path'
import type { PeerKey } from '../../base/ports.ts'
import { badInputError, conflictError, NodeError } from '../api/errors.ts'
import { destinationInTree, destinationOf } from './destination.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { Destination, DownloadRecord, DownloadRequest } from './download-record.ts'
import { chooseSeparateFolder, type FolderSeparationPorts } from './separate-folders.ts'

type Ports = Pick<DownloadsOptions, 'folder' | 'dataFolder'> & FolderSeparationPorts

/**
 * Chooses the destination of a request.
 *
 * @throws NodeError `bad-input`, or `conflict` if the download would replace the files of a follow
 */
export async function chooseDestination(
  request: DownloadRequest,
  records: readonly DownloadRecord[],
  ports: Ports
): Promise<Destination> {
  if (request.update && request.onExists !== undefined)
    throw badInputError('update', '--update cannot be combined with --on-exists')
  if (request.update && request.key !== undefined)
    throw badInputError('update', '--update does not work with encrypted links')
  if (request.destination !== undefined) return request.destination
  const named = await (request.parents
    ? destinationInTree(request, records, ports)
    : destinationOf(request, ports))
  if (request.offer !== undefined) return await unusedDestination(request.target.cid, named, records, ports)
  const { output, separate } = request
  const mayRename = output === undefined || (separate && resolve(output) !== resolve(named.target))
  const own = mayRename ? await chooseSeparateFolder(request, named, records, ports) : named
  const destination = request.update && !request.parents ? earlierFolder(request, own, records) : own
  if (!(await ports.destinations.isFollowedPath(destination.target))) return destination
  const replaces = request.update || request.onExists === 'overwrite'
  for (const target of numberedPaths(destination.target, ports.files)) {
    if (await ports.destinations.isFollowedPath(target)) continue
    const isEarlier = records.some(record => record.target === target && record.name === destination.name)
    if (!isEarlier && (await ports.files.lstat(target)) !== undefined) continue
    if (replaces && !isEarlier) break
    return { ...destination, target, sourceName: destination.sourceName ?? destination.name }
  }
  throw followConflictError(destination.target)
}

/**
 * Chooses an unused destination for files that a group member has offered. The sender picks the name, so it must not be able to
 * add files to an existing folder. The same content resumes at its earlier path.
 */
async function unusedDestination(
  cid: string,
  named: Destination,
  records: readonly DownloadRecord[],
  { files, destinations }: Ports
): Promise<Destination> {
  const isUsable = async (target: string): Promise<boolean> => {
    if (await destinations.isFollowedPath(target)) return false
    const atTarget = records.filter(record => record.target === target)
    if (atTarget.at(-1)?.cid === cid) return true
    return atTarget.every(({ state }) => state === 'done') && (await files.lstat(target)) === undefined
  }
  if (await isUsable(named.target)) return named
  for (const target of numberedPaths(named.target, files))
    if (await isUsable(target)) return { ...named, target, sourceName: named.sourceName ?? named.name }
  throw conflictError(`${named.target} already exists`)
}

/** Yields the numbered variants of a path: `name (2)`, `name (3)`, … */
export function* numberedPaths(path: string, files: Pick<Ports['files'], 'numberedName'>): Generator<string> {
  for (let number = 2; ; number++) yield join(dirname(path), files.numberedName(basename(path), number))
}

/** Returns the download that an update replaces: the last finished one, or else an interrupted one. */
export function findDownloadToReplace(
  { target }: Destination,
  records: readonly DownloadRecord[]
): DownloadRecord | undefined {
  const same = records.filter(
    record => record.target === target && record.owner !== 'replica' && record.finish !== 'decrypt'
  )
  const done = same.filter(
    ({ state, wasWritten, updated }) => state === 'done' && (wasWritten !== false || updated)
  )
  return (
    done.toSorted((a, b) => (a.finishedAt ?? 0) - (b.finishedAt ?? 0)).at(-1) ??
    same.findLast(({ state }) => state !== 'done')
  )
}

export function cameFrom({ peers = [], sources }: DownloadRecord, peer: PeerKey): boolean {
  return peers.includes(peer) || sources.some(({ peerId }) => peerId === peer)
}

export function followConflictError(path: string, alternative = 'choose another folder with -o'): NodeError {
  return new NodeError({
    code: 'conflict',
    message: `${path} is a followed folder; ${alternative}, or stop following it with: p2pnode unfollow NAME`
  })
}

/** If an update repeats the `output` of a folder's first download, returns that folder itself instead of a new folder inside it. */
function earlierFolder(
  { output }: DownloadRequest,
  destination: Destination,
  records: readonly DownloadRecord[]
): Destination {
  if (output === undefined || records.some(({ target }) => target === destination.target)) return destination
  const earlier = records.findLast(
    ({ isFolder, name, path }) =>
      isFolder && name === destination.name && resolve(path ?? '/') === resolve(output)
  )
  return earlier === undefined ? destination : { name: earlier.name, target: earlier.target }
}
