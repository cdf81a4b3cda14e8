/**
 * The folders of the user's shares, as followers and links name them.
 */

import type { PeerKey } from '../../base/ports.ts'
import type { FolderByName, FolderId } from '../../wire/follow-message.ts'
import type { Share } from '../api/api.ts'
import type { LocatedEntry } from './share-lookup.ts'
import { announcedName } from './share-name.ts'
import type { SharePorts } from './share-ports.ts'
import type { ShareSync } from './share-sync.ts'

export interface SharedFolder extends FolderId, ReturnType<ShareSync['folderAt']> {
  restricted: boolean
}

export class SharedFolders {
  readonly #shares: () => ShareSync[]
  readonly #ports: SharePorts

  constructor(shares: () => ShareSync[], ports: SharePorts) {
    this.#shares = shares
    this.#ports = ports
  }

  /** A folder that the user shares with a peer, for following it. */
  folderFor(peer: PeerKey, { share, path }: FolderId): SharedFolder | undefined {
    const sync = this.#share(share)
    if (sync === undefined || !this.#ports.allows(sync.saved.to, peer)) return undefined
    return { share, path, restricted: sync.saved.to !== 'all', ...sync.folderAt(path) }
  }

  /** The folder that a peer means by a cid and a name. Its link may be older than the folder's content. */
  findFolder(peer: PeerKey, wanted: FolderByName): ReturnType<typeof findFolder> {
    const allowed = this.#shares().filter(sync => this.#ports.allows(sync.saved.to, peer))
    return allowed.length === 0
      ? 'unknown'
      : findFolder(wanted, allowed, this.#ports.published.linked(wanted.cid))
  }

  /** The only shared folder that has a cid now. */
  locateFolder(cid: string): Pick<LocatedEntry, 'folder' | 'unavailable'> {
    const [folder, another] = foldersWith(cid, this.#shares())
    if (folder === undefined || another !== undefined) return {}
    return {
      folder,
      unavailable: this.#share(folder.share)?.marksIn(folder.path).length
    }
  }

  /** Remembers which folder a link means, for followers that ignore the share in it. The link works without that. */
  onLinked(cid: string, folder: FolderId): void {
    try {
      this.#ports.published.addLink(cid, folder)
    } catch (error) {
      this.#ports.onError?.(error)
    }
  }

  /** Also when an empty directory has replaced it. */
  isMissing(share: string): boolean {
    return this.#share(share)?.isMissing === true
  }

  showKept(share: string, kept: Share['kept'], remark: string | undefined): void {
    this.#share(share)?.showKept(kept, remark)
  }

  confirmLacking(share: string): void {
    this.#share(share)?.confirmLacking()
  }

  #share(id: string): ShareSync | undefined {
    return this.#shares().find(({ saved }) => saved.id === id)
  }
}

/** The folders that have a cid now; one per share. */
function foldersWith(cid: string, shares: readonly ShareSync[]): FolderId[] {
  return shares.flatMap(({ saved, entries }) => {
    const path = entries.folder.cid === cid ? '' : entries.pathOf(cid)
    return path !== undefined ? { share: saved.id, path } : []
  })
}

/**
 * For a follower that knows no share id: it has a link of version 0.2.0, runs that version, or has seen the folder in a listing.
 *
 * @param shares - those that the asker may read
 * @param linked - the folders to which this node has made a link with the cid
 */
function findFolder(
  { cid, name, listed }: FolderByName,
  shares: readonly ShareSync[],
  linked: readonly FolderId[]
): FolderId | 'unknown' | 'ambiguous' | 'unavailable' {
  const names = new Map(shares.map(({ saved }) => [saved.id, announcedName(saved)]))
  const named = (text: string): string[] => [...names].flatMap(([id, each]) => (each === text ? id : []))
  if (listed !== undefined) {
    const [first = '', ...rest] = listed.split('/')
    const path = rest.join('/')
    const places = shares.filter(
      ({ saved, entries }) => names.get(saved.id) === first && entries.hasFolder(path)
    )
    const exact = places.filter(({ entries }) => entries.folderAt(path)?.cid === cid)
    // Otherwise it is in a download that this node shares.
    if (places.length > 0)
      return onlyOf((exact.length > 0 ? exact : places).map(({ saved }) => ({ share: saved.id, path })))
  }
  const remembered = linked.filter(({ share }) => names.has(share))
  const matches = remembered.length > 0 ? remembered : foldersWith(cid, shares)
  const called = matches.filter(
    ({ share, path }) => (path === '' ? names.get(share) : path.split('/').at(-1)) === name
  )
  if (matches.length > 0) return onlyOf(called.length > 0 ? called : matches)
  if (linked.length > 0 || listed !== undefined) return 'unknown'
  // A share that is not listed yet may have the cid, or a folder of this name.
  if (shares.some(share => share.isFirstScan)) return 'unavailable'
  const wholes = named(name).map(share => ({ share, path: '' }))
  return shares.some(share => share.hasFolderNamed(name)) ? 'ambiguous' : onlyOf(wholes)
}

function onlyOf([first, second]: readonly FolderId[]): FolderId | 'unknown' | 'ambiguous' {
  return second === undefined ? (first ?? 'unknown') : 'ambiguous'
}
