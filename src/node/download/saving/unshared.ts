/**
 * Applies the user's decision to unshare a download to later downloads to the same destination, or of the same folder.
 */
import {
  type LocalCopy,
  type ShareLink,
  UNKNOWN_SHARE
} from '../../downloaded-files/downloaded-file-index.ts'
import { foldersAbove } from '../../share/published-paths.ts'
import { containsRealPath, pathInside } from '../../share/share-refusals.ts'
import type { DownloadsOptions } from '../download-ports.ts'
import { type DownloadRecord, isSameRemotePath } from '../download-record.ts'

type Source = Pick<DownloadRecord, 'identity' | 'place'>
type Ports = Pick<DownloadsOptions, 'placed' | 'reshares'>

/**
 * Whether a local copy holds this content, or another version of the same remote folder. If one side knows only the share's id and
 * the other only its name, the owner and the path inside the share decide, because a false match merely withholds a reshare.
 */
export function hasSameSource(copy: LocalCopy, wanted: Source & { cid: string }): boolean {
  const held: Source = { identity: copy.identity, place: copy.requested?.place }
  if ((copy.cid ?? copy.requested?.cid) === wanted.cid) return true
  if (held.identity && wanted.identity) return held.identity === wanted.identity
  if (held.place && wanted.place) return isSameRemotePath(held.place, wanted.place)
  const location = ownerAndPathInShare(held)
  return location !== undefined && location === ownerAndPathInShare(wanted)
}

/** Returns undefined for an unknown source, and for a share's root, which would match every other share of its owner. */
function ownerAndPathInShare({ identity, place }: Source): string | undefined {
  const [owner, , ...inside]: string[] = place
    ? [place.peer, ...place.path.split('/')]
    : JSON.parse(identity ?? '[]')
  return inside[0] ? [owner, ...inside].join('/') : undefined
}

/** Whether the user has unshared the local copy. False if its reshare is only dormant, e.g. while the node is on another network. */
function wasUnshared(copy: LocalCopy, { reshares }: Ports): boolean {
  return reshares?.isUnshared(copy.id) === true && !reshares.usesCopy(copy)
}

/**
 * Returns the `share` for a new local copy in the folder `root`, if the latest download to that destination or to a parent folder
 * was unshared. For a new destination, the latest download of the same folder elsewhere also counts.
 *
 * @param options.isEarlier - whether a local copy that is not a parent folder of `root` counts as a download to that destination
 * @param options.isSameFolder - whether a local copy holds the same remote folder
 */
export function inheritedUnsharedState(
  root: string,
  { isEarlier, isSameFolder }: Record<'isEarlier' | 'isSameFolder', (copy: LocalCopy) => boolean>,
  ports: Ports
): ShareLink | undefined {
  const isAncestor = (copy: LocalCopy): boolean =>
    copy.isFolder && copy.root !== root && containsRealPath(copy.root, root)
  const copies = ports.placed.copies().filter(({ share }) => share !== undefined)
  const last = copies.findLast(copy => isAncestor(copy) || isEarlier(copy))
  const elsewhere = copies.some(isEarlier) ? undefined : copies.findLast(isSameFolder)
  const isUnshared = [last, elsewhere].some(copy => copy !== undefined && wasUnshared(copy, ports))
  return isUnshared ? { id: UNKNOWN_SHARE, real: root } : undefined
}

/** Returns a function that tests whether a path inside the folder belongs to a nested download that was unshared. */
export function unsharedPathMatcher({ root, isFolder }: LocalCopy, ports: Ports): (path: string) => boolean {
  const paths = new Set<string>()
  for (const copy of isFolder ? ports.placed.copies() : []) {
    const destination = copy.isFolder ? copy.root : copy.target
    if (copy.share === undefined || destination === root || !containsRealPath(root, destination)) continue
    paths[wasUnshared(copy, ports) ? 'add' : 'delete'](pathInside(root, destination))
  }
  return path => paths.size > 0 && [path, ...foldersAbove(path)].some(at => paths.has(at))
}
