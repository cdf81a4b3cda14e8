/**
 * The choice to unshare a download also applies to later downloads to its place.
 */
import { type LocalCopy, type ShareLink, UNKNOWN_SHARE } from '../../placed/placed-index.ts'
import { foldersAbove } from '../../share/published-paths.ts'
import { containsReal, pathInside } from '../../share/share-refusals.ts'
import type { DownloadsOptions } from '../download-ports.ts'

type Ports = Pick<DownloadsOptions, 'placed' | 'reshares'>

/** Not if its reshare is only dormant, as it is in another network. */
function wasUnshared(copy: LocalCopy, { reshares }: Ports): boolean {
  return reshares?.isUnshared(copy.id) === true && !reshares.uses(copy)
}

/**
 * The `share` of a new copy in the folder `root`, if the latest download at or around its place was unshared.
 *
 * @param isEarlier - whether a copy that is not a folder above `root` counts
 */
export function inheritedUnshare(
  root: string,
  isEarlier: (copy: LocalCopy) => boolean,
  ports: Ports
): ShareLink | undefined {
  const isAbove = (copy: LocalCopy): boolean =>
    copy.isFolder && copy.root !== root && containsReal(copy.root, root)
  const last = ports.placed.copies().findLast(copy => copy.share && (isAbove(copy) || isEarlier(copy)))
  return last && wasUnshared(last, ports) ? { id: UNKNOWN_SHARE, real: root } : undefined
}

/** Tests whether a path inside a folder belongs to a smaller download that was unshared. */
export function unsharedInside({ root, isFolder }: LocalCopy, ports: Ports): (path: string) => boolean {
  const paths = new Set<string>()
  for (const copy of isFolder ? ports.placed.copies() : []) {
    const place = copy.isFolder ? copy.root : copy.target
    if (copy.share === undefined || place === root || !containsReal(root, place)) continue
    paths[wasUnshared(copy, ports) ? 'add' : 'delete'](pathInside(root, place))
  }
  return path => paths.size > 0 && [path, ...foldersAbove(path)].some(at => paths.has(at))
}
