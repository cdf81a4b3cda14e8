/**
 * Compares the sources of downloaded folders. A request by share link knows only the share's id, and a request resolved from an
 * offline member's catalog knows only the share's name.
 */
import type { LocalCopy } from '../downloaded-files/downloaded-file-index.ts'
import { type DownloadRecord, isSameRemotePath } from './download-record.ts'

export interface Provenance extends Pick<DownloadRecord, 'identity' | 'place'> {
  cid?: string | undefined
}

export function sourceOf({ cid, identity, requested }: LocalCopy): Provenance {
  return { cid: cid ?? requested?.cid, identity, place: requested?.place }
}

/** Returns a folder's owner, if it is known, and its path inside the share, which is empty for the share's root. */
export function locationOf({ identity, place }: Provenance): { owner: string | undefined; path: string } {
  const [owner, , ...inside]: string[] = identity
    ? JSON.parse(identity)
    : place
      ? [place.peer, ...place.path.split('/')]
      : []
  return { owner, path: inside.join('/') }
}

/**
 * Whether a local copy holds this content, or another version of the same remote folder. If their shares cannot be compared, the
 * owner and the path inside the share decide, so a false match must be harmless, such as withholding a reshare.
 */
export function hasSameSource(copy: LocalCopy, wanted: Provenance & { cid: string }): boolean {
  const held = sourceOf(copy)
  if (held.cid === wanted.cid) return true
  if (held.identity && wanted.identity) return held.identity === wanted.identity
  if (held.place && wanted.place) return isSameRemotePath(held.place, wanted.place)
  const [a, b] = [locationOf(held), locationOf(wanted)]
  // A share's root would match every other share of its owner.
  return a.path !== '' && a.path === b.path && a.owner === b.owner
}

/** Whether two folders are known to differ both in content and in their owner or path. */
export function areDifferentFolders(one: Provenance, other: Provenance): boolean {
  const [a, b] = [locationOf(one), locationOf(other)]
  if (one.cid === other.cid || a.owner === undefined || b.owner === undefined) return false
  return a.owner !== b.owner || a.path !== b.path
}
