/**
 * What the scheduler reads, and what it decides.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { Download } from '../../api/api.ts'

/**
 * - `folder`: a folder that lacks more than one block
 * - `file`: any other download of the user's
 * - `urgent`: a reader or a sender waits for it
 */
export type DownloadKind = 'folder' | 'file' | 'follow' | 'replica' | 'urgent'

export interface DiskClaim {
  id: number
  /** Still to be written. */
  bytes: number
  /** The scheduler has accepted the claim. */
  isPromised: boolean
}

/** An unfinished download that is not paused. */
export interface DownloadSnapshot {
  id: string
  /** Empty for the owner of the node. */
  account: string
  /** An administrator has moved it ahead of all accounts. */
  isFirst: boolean
  kind: DownloadKind
  /** `ending`: its run requests nothing more, but may still write. `restarting`: the same, and it keeps its place in the order. */
  status: 'waiting' | 'searching' | 'running' | 'ending' | 'restarting'
  /** Its size is known, and the files of a folder. */
  isListed: boolean
  /** A source delivers it, or is expected to. */
  hasSource: boolean
  /** The connected peers from which it has something left to request, or, unless it is a folder, to receive. */
  sources: readonly PeerKey[]
  /** False while it has work that needs no turn: open requests, a reader, or local content. */
  needsTurn: boolean
  /** The sources at which the last schedule gave it a turn. */
  turns: readonly PeerKey[]
  /** What it writes, in comparable form. Undefined if it cannot collide with another download. */
  path: string | undefined
  /** Undefined until it is planned, and for downloads that are checked per file. */
  disk: DiskClaim | undefined
  /** Equal for downloads that are expected from the same peers. */
  group: string
  /** A caller with a timeout waits for it. */
  isAwaited: boolean
  /** When its current or last search or run began. */
  startedAt: number
}

export interface SchedulerInput {
  /** In the order of the list. */
  downloads: readonly DownloadSnapshot[]
  /** By disk, without the reserve. */
  freeBytes: ReadonlyMap<number, number>
  /** When a download of each account last began to run. */
  servedAt: ReadonlyMap<string, number>
}

export type WaitReason = Exclude<Download['waitReason'], 'playback' | undefined>

/** `search`: it looks for a source, or fetches its listing early, but requests no blocks. */
export type Decision =
  | { action: 'run'; turns: readonly PeerKey[] }
  | { action: 'search'; reason: 'no-source' | 'source-busy' }
  | { action: 'wait'; reason: WaitReason }
