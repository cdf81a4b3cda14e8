/**
 * The stored state and the dependencies of group folders.
 */

import type { Clock, PeerKey, Random } from '../../../base/ports.ts'
import type { Arrival } from '../../api/arrival-shapes.ts'
import type { DownloadedFileIndex, PortableRow } from '../../files/downloaded-files/downloaded-file-index.ts'
import type { Destinations } from '../../files/placement/destinations.ts'
import type { DataFolderGuard } from '../../files/placement/guard.ts'
import type { PartFiles } from '../../files/saving/ports.ts'
import type { ShareScanner } from '../../files/share/share-ports.ts'
import type { Shares } from '../../files/share/shares.ts'
import type { GroupSigner } from '../../network/group/group-ports.ts'
import type { Membership } from '../../network/group/membership.ts'
import type { Roster } from '../../network/group/roster.ts'
import type { Follows } from '../follow/follows.ts'
import type { ShareRecoveries } from '../follow/share-recoveries.ts'
import type { AnnouncedGroupFolder } from './folder-rules.ts'

/** A stored group folder. It is retained after leaving, so that rejoining reuses the same subfolders. */
export interface SavedGroupFolder extends AnnouncedGroupFolder {
  group: string
  path: string
  isJoined: boolean
  /** The id of this device's share. */
  share?: string | undefined
  /**
   * The id of a share that this device has lost, e.g. by restoring a backup from before it joined. Other
   * devices still follow this share, and the next join resumes it.
   */
  forgottenShare?: string | undefined
  /** The subfolders of all devices, including this one. A subfolder's name never changes. */
  subfolders: Subfolder[]
  /**
   * The hashes of the files that the inbox's creator last reported as stored, in hex. Set only for another
   * device's inbox.
   */
  receipt?: string | undefined
}

export interface Subfolder {
  peer: PeerKey
  name: string
  /** When the device's latest new content first arrived in this node's inbox, in ms since the epoch. */
  arrivedAt?: number | undefined
  /** The ends of the cids that had arrived by then, and the time of the last update that was compared with them. */
  contents?: string[] | undefined
  checkedAt?: number | undefined
  /**
   * The files received in an inbox that was restored or moved. Set until the downloaded-file index has them at
   * the new path, which needs the device to be online.
   */
  files?: PortableRow[] | undefined
}

export interface GroupFolderPorts {
  clock: Clock
  self: PeerKey
  nickname: string
  /** This node's membership. Undefined in the open network. */
  membership: Pick<Membership, 'view' | 'isMember' | 'isRemoved' | 'state' | 'invitation'> | undefined
  roster(): Pick<Roster, 'entries' | 'recordOf'>
  signers: Pick<GroupSigner, 'open'>
  /** Signs a `folder` statement with this node's key. */
  sign(payload: Uint8Array): Promise<Uint8Array>
  /** The storage of the group folders. `save` is durable. */
  store: { load(): Promise<SavedGroupFolder[]>; save(folders: readonly SavedGroupFolder[]): Promise<void> }
  shares: Pick<Shares, 'share' | 'unshare' | 'retireReshare' | 'setPath' | 'hasId' | 'list' | 'content'>
  scanner: Pick<ShareScanner, 'preview'>
  recoveries: Pick<ShareRecoveries, 'requestRecovery' | 'forgottenShares'>
  /**
   * Creates a directory. Unlike `files`, it also creates a missing root directory.
   *
   * @throws NodeError `disk`
   */
  createDirectory(path: string): Promise<void>
  destinations: Destinations
  follows: Pick<Follows, 'addMemberFollow' | 'removeMemberFollow' | 'memberFollows' | 'list'>
  downloadedFiles: Pick<DownloadedFileIndex, 'copies' | 'rows'>
  /** Returns the recent arrivals, newest first. */
  arrivals(): Arrival[]
  files: Pick<
    PartFiles,
    | 'stat'
    | 'lstat'
    | 'lstatAll'
    | 'manifestOf'
    | 'list'
    | 'move'
    | 'safeName'
    | 'openFolder'
    | 'checkMounted'
    | 'removeEmptyFolder'
    | 'trash'
  >
  /** Resolves the symlinks in a path, whether or not the path exists. */
  realPath(path: string): Promise<string>
  downloadsFolder: string
  guard: DataFolderGuard
  random: Random
  /**
   * Called when the group folders that this device's record lists, or the known group folders, have changed.
   */
  onChange(): void
  onError(error: unknown): void
}
