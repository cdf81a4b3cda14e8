/**
 * The rules that decide which versions of a folder a follower accepts. Pure.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { FolderId, FolderVersion } from '../../../wire/follow-message.ts'

export interface SignedVersion extends FolderVersion {
  signer: PeerKey
  envelope: Uint8Array
}

/**
 * Classifies a received version relative to the follow's latest one.
 *
 * @param followed.author - the author; before the first version, the peer named in the link. That peer may
 *   itself be a follower, and only it may name another author
 * @param followed.cid - the cid from the link, which also supplies `folder`
 * @param from - the peer that delivered the version
 */
export function validateVersion(
  followed: {
    author: PeerKey
    latest: FolderVersion | undefined
    cid: string
    folder?: FolderId | undefined
  },
  { signer, share, path, seq, root }: Omit<SignedVersion, 'envelope'>,
  from: PeerKey
): 'newer' | 'older' | 'unrelated' | 'foreign' {
  const { author, latest, cid, folder } = followed
  if (latest === undefined) {
    if (signer !== author && from !== author) return 'foreign'
    const isRequested =
      folder === undefined ? from === author || root === cid : isSameFolder(folder, { share, path })
    // A mismatch is not a forgery, because a follower that runs p2pnode 0.2.0 selects the version to forward
    // by folder name.
    return isRequested ? 'newer' : 'unrelated'
  }
  if (signer !== author || !isSameFolder(latest, { share, path })) return 'foreign'
  return seq > latest.seq ? 'newer' : 'older'
}

/** Whether two ids from the same author name the same folder. */
export function isSameFolder(a: FolderId, b: FolderId): boolean {
  return a.share === b.share && a.path === b.path
}
