/**
 * Applies the user's decision to unshare a download to later downloads to the same destination, or of the same folder.
 */
import {
  type LocalCopy,
  type ShareLink,
  UNKNOWN_SHARE
} from '../../downloaded-files/downloaded-file-index.ts'
import { containsRealPath, pathInside } from '../../paths.ts'
import { foldersAbove } from '../../share/published-paths.ts'
import type { DownloadsOptions } from '../download-ports.ts'

type Ports = Pick<DownloadsOptions, 'placed' | 'reshares'>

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
