/**
 * Share names: the name that peers see instead of a path, and the unique name that distinguishes shares on
 * this node.
 */
import { basename } from 'node:path'
import type { SavedShare } from './share-ports.ts'

/** The name of a share whose path has no base name, such as the root of a drive. */
const DEFAULT_NAME = 'files'

type NamedShare = Pick<SavedShare, 'path' | 'given' | 'hasGivenName'>

/**
 * Returns the name that peers see: `called` or the path's base name, without the number that makes it unique
 * on this node.
 */
export function announcedName(share: NamedShare & Pick<SavedShare, 'called'>): string {
  return share.called ?? nameOf(namingPath(share))
}

/** Returns the path whose base name a share has. */
export function namingPath({ path, given, hasGivenName }: NamedShare): string {
  return (hasGivenName && given) || path
}

/**
 * Whether a typed path has another name than its real path. Another spelling, which some disks accept, does
 * not count.
 */
export function hasOwnName(given: string, real: string): boolean {
  return basename(given) !== '' && nameOf(given).toLowerCase() !== nameOf(real).toLowerCase()
}

function nameOf(path: string): string {
  return basename(path).normalize('NFC') || DEFAULT_NAME
}

/**
 * Returns the base name of `path`, with a number appended if the name is taken: `photos (2)`, `film (2).mp4`.
 *
 * @param taken - the names of the other shares
 */
export function shareName(path: string, kind: 'file' | 'folder', taken: ReadonlySet<string>): string {
  const name = nameOf(path)
  const dot = kind === 'file' ? name.lastIndexOf('.') : -1
  const stem = dot > 0 ? name.slice(0, dot) : name
  const extension = dot > 0 ? name.slice(dot) : ''
  let free = name
  for (let number = 2; taken.has(free); number++) free = `${stem} (${number})${extension}`
  return free
}
