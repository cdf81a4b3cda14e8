/**
 * The input and output types of the download scheduler.
 */
import type { PeerKey } from '../../../../base/ports.ts'
import type { Download } from '../../../api/api.ts'

/**
 * The scheduling class of a download.
 *
 * - `folder`: a folder that lacks more than one block
 * - `file`: any other download that the user started
 * - `urgent`: a download that a reader or a sender is waiting for
 */
export type DownloadKind = 'folder' | 'file' | 'follow' | 'replica' | 'urgent'

export interface DiskClaim {
  id: number
  /** The bytes that are still to be written. */
  bytes: number
  /** Whether the scheduler has reserved this disk space for the download. */
  isReserved: boolean
}

/** An unfinished download that is not paused. */
export interface DownloadSnapshot {
  id: string
  /** The account that started the download. Empty for the owner of the node. */
  account: string
  /** Whether an administrator has moved the download ahead of all accounts. */
  isFirst: boolean
  kind: DownloadKind
  /**
   * The run state. `ending`: the run sends no more requests, but may still write. `restarting`: like
   * `ending`, but the download keeps its position in the queue.
   */
  status: 'waiting' | 'searching' | 'running' | 'ending' | 'restarting'
  /** Whether the download's size is known, and for a folder also its files. */
  isListed: boolean
  /** Whether a source is delivering the download, or is expected to. */
  hasSource: boolean
  /**
   * The connected peers from which the download still has content to request or, unless it is a folder, to
   * receive.
   */
  sources: readonly PeerKey[]
  /**
   * Whether the download needs a source slot. False while it has open requests, a reader, or local content to
   * copy.
   */
  needsSlot: boolean
  /** The sources at which the last schedule gave the download a slot. */
  turns: readonly PeerKey[]
  /**
   * The destination path, normalised for comparison. Undefined if the download cannot collide with another.
   */
  path: string | undefined
  /**
   * The disk space claim. Undefined until the download is planned, and for downloads whose space is checked
   * per file.
   */
  disk: DiskClaim | undefined
  /** A key that is equal for downloads with the same candidate sources. */
  group: string
  /** Whether a caller with a timeout is waiting for the download. */
  isAwaited: boolean
  /** Whether the members' catalogs show that only offline members can complete it. */
  awaitsMembers?: boolean
  /**
   * The time at which the download's latest search or run began, or its job last had a source, whichever is
   * later.
   */
  startedAt: number
}

export interface SchedulerInput {
  /** The downloads, in queue order. */
  downloads: readonly DownloadSnapshot[]
  /** The free bytes by disk id, excluding the safety reserve. */
  freeBytes: ReadonlyMap<number, number>
  /**
   * For each account, a sequence number that orders the accounts by when one of their downloads last began to
   * run.
   */
  servedAt: ReadonlyMap<string, number>
}

export type WaitReason = Exclude<Download['waitReason'], 'playback' | undefined>

/**
 * The decision for one download. `search`: the download searches for a source or prefetches its listing, but
 * requests no blocks.
 */
export type ScheduleDecision =
  | { action: 'run'; turns: readonly PeerKey[] }
  | { action: 'search'; reason: 'no-source' | 'source-busy' }
  | { action: 'wait'; reason: WaitReason }
