/**
 * What group folders need from outside.
 */

import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import type { Destinations } from '../destinations.ts'
import type { PartFiles } from '../download/download-ports.ts'
import type { Follows } from '../follow/follows.ts'
import type { Recoveries } from '../follow/recoveries.ts'
import type { GroupSeals } from '../group/group-ports.ts'
import type { Membership } from '../group/membership.ts'
import type { Roster } from '../group/roster.ts'
import type { Shares } from '../share/shares.ts'
import type { AnnouncedGroupFolder } from './folder-rules.ts'

/** It stays after leaving, so that joining again continues in the same subfolders. */
export interface SavedGroupFolder extends AnnouncedGroupFolder {
  group: string
  path: string
  isJoined: boolean
  /** The id of this device's share. */
  share?: string | undefined
  /** It was joined after the restored backup was made. The others follow this share, which the next join continues. */
  forgottenShare?: string | undefined
  /** Including this device's. A name never changes. */
  subfolders: Subfolder[]
  /** In another device's inbox: the latest `stored` from its creator, in hex. */
  receipt?: string | undefined
}

export interface Subfolder {
  peer: PeerKey
  name: string
}

export interface GroupFolderPorts {
  clock: Clock
  self: PeerKey
  nickname: string
  /** Undefined in the open network. */
  membership: Pick<Membership, 'view' | 'isMember' | 'isRemoved' | 'state' | 'invitation'> | undefined
  roster(): Pick<Roster, 'entries' | 'recordOf'>
  seals: Pick<GroupSeals, 'open'>
  /** Signs a `folder` statement with this node's key. */
  seal(payload: Uint8Array): Promise<Uint8Array>
  /** `save` is durable. */
  store: { load(): Promise<SavedGroupFolder[]>; save(folders: readonly SavedGroupFolder[]): Promise<void> }
  shares: Pick<Shares, 'share' | 'unshare' | 'setPath' | 'hasId' | 'list' | 'content'>
  recoveries: Pick<Recoveries, 'want' | 'forgottenShares'>
  /** Unlike `files`, it creates a missing top folder. @throws NodeError `disk` */
  recreate(path: string): Promise<void>
  destinations: Destinations
  follows: Pick<Follows, 'addMember' | 'removeMember' | 'ofGroupFolders' | 'list'>
  files: Pick<
    PartFiles,
    | 'stat'
    | 'lstat'
    | 'lstatAll'
    | 'list'
    | 'move'
    | 'safeName'
    | 'numberedName'
    | 'openFolder'
    | 'checkMounted'
    | 'removeEmptyFolder'
  >
  /** The path without symlinks, whether or not it exists. */
  realPath(path: string): Promise<string>
  downloadsFolder: string
  dataFolder: string
  random: Random
  /** The pointers or the list have changed. */
  onChange(): void
  onError(error: unknown): void
}
