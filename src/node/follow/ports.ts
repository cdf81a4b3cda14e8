/**
 * What following needs from outside.
 */

import type { PeerKey } from '../../base/ports.ts'
import type {
  FolderId,
  HistoryPoint,
  KeptPage,
  VersionRequest,
  VersionResponse
} from '../../wire/follow-message.ts'
import type { Follow } from '../api/api.ts'

export interface SavedVersion {
  seq: number
  root: string
  /** In base64. */
  envelope: string
}

export interface SavedFollow
  extends Pick<
    Follow,
    | 'id'
    | 'name'
    | 'path'
    | 'only'
    | 'keepDeleted'
    | 'asOf'
    | 'conflicts'
    | 'skipped'
    | 'renamed'
    | 'groupFolder'
  > {
  /** Until the first version arrives, the peer that the link names. */
  author: PeerKey
  nickname?: string | undefined
  /** From the link. Empty in a group folder. */
  cid: string
  /** From the link, or from the author when the follow was added. */
  folder?: FolderId | undefined
  restricted: boolean
  /** The group in which it was added. */
  network?: string | undefined
  /** The signed envelope of the newest known version, in base64. */
  version?: string | undefined
  /** The root that was last applied completely. */
  applied?: string | undefined
  /** Of the newest version from which files may have been placed. */
  mark?: HistoryPoint | undefined
  /** The author has forgotten a version that is here. Until an update completes, nothing is removed or replaced. */
  isDiverged?: true | undefined
  /** The version that was in the index when the last update began. */
  listed?: SavedVersion | undefined
  /** The versions that the author has forgotten, oldest first. */
  forgotten?: SavedVersion[] | undefined
  /** It has no rows in the index yet, so it may adopt the files in its folder. */
  isNew?: true | undefined
  /** It comes from a backup, and was not reshared with everyone then. */
  isUnshared?: true | undefined
  /** It is paused as part of a loop, which was found in this way. */
  loop?: 'traced' | 'echo' | undefined
  /** Other peers that had the folder. */
  peers: PeerKey[]
}

export interface FollowStore {
  load(): Promise<SavedFollow[]>
  /** Durable when it resolves. @throws NodeError `disk` */
  save(follows: readonly SavedFollow[]): Promise<void>
}

export interface VersionLinks {
  /** Dials the peer if necessary. Rejects when it cannot be reached. */
  ask(
    peer: PeerKey,
    request: VersionRequest,
    signal: AbortSignal
  ): Promise<VersionResponse | KeptPage | { type: 'unsupported' }>
}
