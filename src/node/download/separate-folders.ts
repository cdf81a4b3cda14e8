/**
 * Keeps different folders of one name in different directories: `Greatest Hits` and `Greatest Hits (Queen)`.
 */

import { basename, dirname, join } from 'node:path'
import { reasonOf } from '../../base/reasons.ts'
import { plainName } from '../../wire/list-message.ts'
import { isFolderRow, type PlacedIndex } from '../placed/placed-index.ts'
import { containsReal, pathInside } from '../share/share-refusals.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { DownloadsOptions } from './download-ports.ts'
import {
  copyOf,
  type Destination,
  type DownloadRecord,
  type DownloadRequest,
  identityOf,
  isSameRemotePath,
  type RemotePath
} from './download-record.ts'

/** Folders that cannot be compared in this time count as different, ms. */
const COMPARE_MS = 10_000

export type SeparatePorts = Pick<
  DownloadsOptions,
  'files' | 'destinations' | 'placed' | 'remotePaths' | 'clock' | 'nicknameOf' | 'onError'
>

/** A download of a folder. It may have left the list. */
interface Occupant extends Pick<DownloadRecord, 'cid' | 'target' | 'identity' | 'place' | 'madeFolder'> {
  /** Undefined if the index has only a part of the folder. */
  copy: string | undefined
  isDone: boolean
  /** It is this subfolder of its copy. */
  inside?: string
}

/**
 * The directory that a folder had before, or else the first that holds nothing, or a copy of it. A link or a cid has no place, so
 * it gets only the former.
 *
 * @param named - the default
 */
export async function separateFolder(
  { target: wanted, update }: DownloadRequest,
  named: Destination,
  records: readonly DownloadRecord[],
  ports: SeparatePorts
): Promise<Destination> {
  const { cid, place } = wanted
  if (!place?.isFolder && wanted.folder === undefined) return named
  const { files, destinations } = ports
  const parent = dirname(named.target)
  const all = occupantsOf(records, ports.placed)
  const occupants = all.flatMap(other =>
    dirname(other.target) === parent ? other : subfolderAt(named.target, other, ports.placed)
  )
  const isOwn = (other: Occupant): boolean =>
    other.identity !== undefined && other.identity === identityOf(wanted)
      ? true
      : isSameRemotePath(other.place, place)
  // Whether a share of the same name is a new version is for the update to decide.
  const isSame = (other: Occupant): boolean =>
    isOwn(other) ||
    other.cid === cid ||
    (update === true && isSameRemotePath(other.place, place && { ...place, pinned: undefined }))

  const isUsable = async (target: string): Promise<boolean> => {
    const isPlain = target === named.target
    if (!isPlain && (await destinations.isFollowedPlace(target))) return false
    // Anyone can write a link that names a folder.
    if (!isPlain && place === undefined && (await destinations.overlapsShare(target))) return false
    const exists = (await files.lstat(target)) !== undefined
    const here = within(target, occupants).filter(({ isDone }) => exists || !isDone)
    const last = here.at(-1)
    if (here.some(isSame)) return true
    if (place !== undefined && (await mixesBelow(place, target, all, ports))) return false
    if (last === undefined) return isPlain || !exists
    if (place === undefined || (last.place ?? last.identity) === undefined) return isPlain
    const likeness = await areCopies(place, last, ports)
    return likeness === 'absent' ? last.inside !== undefined : likeness
  }

  const isApart = (other: Occupant): boolean => basename(other.target).startsWith(`${named.name} (`)
  const earlier = occupants.findLast(
    other => isOwn(other) && (other.target === named.target || isApart(other))
  )
  if (earlier !== undefined && (await isUsable(earlier.target))) return { ...named, target: earlier.target }
  if (place === undefined || (await isUsable(named.target))) return named
  const parents = place.path.split('/').slice(0, -1)
  // In a tree, the parent is the same for both.
  const isSamePeer = within(named.target, occupants).at(-1)?.place?.peer === place.peer
  const distinctName = named.tree === undefined ? parents.at(-1) : isSamePeer ? parents[0] : undefined
  const label = distinctName ?? ports.nicknameOf?.(place.peer) ?? place.peer.slice(-4)
  const labelled = join(parent, files.safeName(`${named.name} (${plainName(label)})`))
  for (let number = 1; ; number++) {
    const target = number === 1 ? labelled : `${labelled} (${number})`
    if (await isUsable(target)) return { ...named, target }
  }
}

/** The part of a larger download that is, or will be, at a path. */
function subfolderAt(target: string, outer: Occupant, placed: PlacedIndex): Occupant[] {
  if (outer.place === undefined || !containsReal(outer.target, target)) return []
  const inside = pathInside(outer.target, target)
  const isPlanned = placed.totals(outer.copy ?? '').files > 0
  if (isPlanned && placed.at(outer.copy ?? '', inside).length === 0) return []
  return [
    {
      cid: '',
      target,
      place: remotePathBelow(outer.place, inside),
      copy: outer.copy,
      isDone: outer.isDone,
      inside
    }
  ]
}

/** Whether a subfolder of `place` would land on a different folder that was downloaded with its parents. */
async function mixesBelow(
  place: RemotePath,
  target: string,
  all: readonly Occupant[],
  ports: SeparatePorts
): Promise<boolean> {
  for (const other of all) {
    if (other.place?.isDefault !== true || other.target === target || !containsReal(target, other.target))
      continue
    const ours = remotePathBelow(place, pathInside(target, other.target))
    if (isSameRemotePath(ours, other.place) || (other.isDone && !(await ports.files.lstat(other.target))))
      continue
    if ((await areCopies(ours, other, ports)) === false) return true
  }
  return false
}

function remotePathBelow({ peer, path, pinned }: RemotePath, inside: string): RemotePath {
  return { peer, path: `${path}/${inside}`, pinned: pinned && `${pinned}/${inside}` }
}

/** Oldest first. */
function occupantsOf(records: readonly DownloadRecord[], placed: PlacedIndex): Occupant[] {
  const listed = new Set(records.map(copyOf))
  const unlisted = placed
    .copies()
    .filter(({ id, isFolder, follow }) => isFolder && follow === undefined && !listed.has(id))
    .map(({ id, cid = '', root, identity }) => ({ cid, target: root, identity, copy: id, isDone: true }))
  const folders = records.filter(
    ({ cid, owner, isFolder, place }) => cid !== '' && owner !== 'replica' && (isFolder || place?.isFolder)
  )
  return [
    ...unlisted,
    ...folders.map(record => ({
      ...record,
      // Released versions recorded only the path.
      place: record.place ?? (record.places?.length === 1 ? record.places[0] : undefined),
      copy: record.filtered ? undefined : copyOf(record),
      isDone: record.state === 'done'
    }))
  ]
}

/** Those since the directory was last created. Many disks ignore the case of a name. */
function within(target: string, occupants: readonly Occupant[]): Occupant[] {
  const exact = occupants.filter(other => other.target === target)
  const all =
    exact.length > 0 ? exact : occupants.filter(other => other.target.toLowerCase() === target.toLowerCase())
  return all.slice(
    Math.max(
      0,
      all.findLastIndex(({ madeFolder }) => madeFolder)
    )
  )
}

/** As for search results: more than half of the files of each are in the other. `absent` if a peer has no such folder. */
async function areCopies(
  place: RemotePath,
  other: Occupant,
  { placed, remotePaths, clock, onError }: SeparatePorts
): Promise<boolean | 'absent'> {
  using limit = timeLimit(clock, COMPARE_MS)
  const listed = async (at: RemotePath, most = Infinity): Promise<Set<string>> => {
    const cids = new Set<string>()
    for await (const cid of remotePaths?.cidsAt(at, limit.signal) ?? []) if (cids.add(cid).size > most) break
    return cids
  }
  try {
    const saved = new Set(
      Iterator.from(placed.below(other.copy ?? '', other.inside ?? '')).flatMap(row =>
        isFolderRow(row) || row.wanted === null ? [] : [row.wanted.cid]
      )
    )
    const theirs = saved.size > 0 || other.place === undefined ? saved : await listed(other.place)
    const ours = await listed(place, 2 * theirs.size)
    return 2 * ours.intersection(theirs).size > Math.max(ours.size, theirs.size)
  } catch (error) {
    onError?.(error)
    return reasonOf(error) === 'path-missing' && 'absent'
  }
}
