/**
 * Which versions of a folder a follower accepts. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { FolderId, FolderVersion } from '../../wire/follow-message.ts'

export interface SignedVersion extends FolderVersion {
  signer: PeerKey
  envelope: Uint8Array
}

/**
 * @param followed.author - before the first version, the peer that the link names. It may be a follower itself, and only it may
 * name another author
 * @param followed.cid - from the link, as is `folder`
 * @param from - who delivered the version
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
    const isMeant =
      folder === undefined ? from === author || root === cid : isSameFolder(folder, { share, path })
    // It is no forgery: a follower of version 0.2.0 forwards by name.
    return isMeant ? 'newer' : 'unrelated'
  }
  if (signer !== author || !isSameFolder(latest, { share, path })) return 'foreign'
  return seq > latest.seq ? 'newer' : 'older'
}

/** Of one author. */
export function isSameFolder(a: FolderId, b: FolderId): boolean {
  return a.share === b.share && a.path === b.path
}
