/**
 * Keeps the directory of a restricted share out of a share with a wider audience, even if the directory is
 * moved elsewhere on its disk.
 */
import type { RootMetadata, SavedShare, ScanOptions } from '../share-ports.ts'

type Directory = Pick<RootMetadata, 'inode' | 'birthtimeNs'>
type Outer = Pick<SavedShare, 'to' | 'network' | 'keptOut'>

/** The results of `rootOf`, which every scan needs for every other share. */
const parsedRoots = new WeakMap<object, { inode: string; born: string; root: string | undefined }>()

/** Returns a directory's identity. Undefined if it has no creation time, because inode numbers are reused. */
export function identityOf({ inode, birthtimeNs }: Directory): string | undefined {
  return birthtimeNs ? `${BigInt.asUintN(64, inode)}-${birthtimeNs}` : undefined
}

/** Returns the identity of the directory that a share last found. */
export function rootOf(share: Pick<SavedShare, 'inode' | 'born'>): string | undefined {
  const { inode = '', born = '' } = share
  const parsed = parsedRoots.get(share)
  if (parsed?.inode === inode && parsed.born === born) return parsed.root

  const isKnown = /^-?\d+ \d+$/.test(`${inode} ${born}`)
  const root = isKnown ? identityOf({ inode: BigInt(inode), birthtimeNs: BigInt(born) }) : undefined
  parsedRoots.set(share, { inode, born, root })
  return root
}

export function isRootOf(share: SavedShare, directory: Directory): boolean {
  return identityOf(directory) !== undefined && identityOf(directory) === rootOf(share)
}

/** Whether a scan of `outer` has found the directory of a share. */
export function wasFoundIn(outer: Outer, share: SavedShare): boolean {
  return outer.keptOut?.includes(rootOf(share) ?? '') === true
}

function admitsReadersOf({ to, network }: SavedShare, outer: Outer): boolean {
  if (network !== outer.network) return false
  if (to === 'all' || to === outer.to) return true
  return Array.isArray(to) && Array.isArray(outer.to) && outer.to.every(peer => to.includes(peer))
}

/**
 * Returns the `isRestricted` predicate for one scan of `outer`, or undefined if no directory is restricted.
 * Matching directories are added to `keptOut`, so that they are not published when the restricted share is
 * removed or another directory takes its path.
 */
export function restrictedFolderPredicate(
  outer: Outer,
  all: Iterable<SavedShare>,
  onSaved?: () => void
): ScanOptions['isRestricted'] {
  const restricted = new Set(outer.keptOut)
  for (const share of all) {
    const isAdmitted = admitsReadersOf(share, outer)
    const root = isAdmitted && restricted.size === 0 ? undefined : rootOf(share)
    if (root !== undefined) restricted[isAdmitted ? 'delete' : 'add'](root)
  }
  if (restricted.size === 0) return undefined
  return directory => {
    const identity = identityOf(directory)
    if (identity === undefined || !restricted.has(identity)) return false
    if (onSaved !== undefined && !outer.keptOut?.includes(identity)) {
      outer.keptOut = [...(outer.keptOut ?? []), identity]
      onSaved()
    }
    return true
  }
}
