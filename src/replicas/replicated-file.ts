/**
 * One node's view of a replicated file. The author and every holder each keep such a view, and correct it by
 * polling the other nodes. What one peer reports about another is only a reason to poll that peer.
 *
 *   holder   fetching ──all received──▶ complete ──silent for an hour──▶ offline ──responds──▶ complete
 *                └──────────────reports that it has no replica──────────────┴──▶ forgotten
 */
import type { PeerKey } from '../base/ports.ts'
import type { ReplicaOrder, ReplicaOrderKey, ReplicaStatusResponse } from '../wire/replica-message.ts'
import type { ReplicaOptions } from './options.ts'
import { inPlacementOrder } from './placement.ts'

/** Another node that stores a replica of the file, or has agreed to. */
export interface Holder {
  peer: PeerKey
  /** The time at which the peer was added as a holder, in ms since the epoch. */
  since: number
  /** The start time of the last audit that this replica passed. */
  checkedAt: number | null
  /**
   * How long the holder has not responded to polls. Time in which this node was asleep does not count, nor do
   * clock changes.
   */
  awayMs: number
  hasAll: boolean
  /** The number of bytes that the holder has received. */
  bytes: number
  /** The holder's subnet; see `HolderCandidate`. */
  group?: string | undefined
  /** Undefined until the replica is audited. `failed` also covers a stalled transfer. */
  verdict?: 'passed' | 'failed' | undefined
  /** The block at which the last audit sample failed. The next sample starts there. */
  badBlock?: BlockRef | undefined
  /** When the last audit ended, whatever its verdict. */
  auditedAt?: number | undefined
  /**
   * Whether audits can only verify sample blocks, because the holder does not rehash its replica on request.
   */
  isSampledOnly?: boolean | undefined

  // The remaining fields are not persisted.
  /**
   * This node's uptime at the last poll, in ms. Undefined before the first poll, when the holder's state is
   * not yet trusted.
   */
  polledAt?: number | undefined
  audit?: Audit | undefined
  /** Whether the holder has an older version of the replica order than this node. */
  needsOrder?: boolean
  /** The list of other holders that was last sent to this holder. */
  told?: string | undefined
}

/** An audit in progress. */
export interface Audit {
  /**
   * The start time, which becomes `checkedAt` if the audit passes. Null for an audit without a rehash, which
   * does not show that the entire replica was intact.
   */
  begunAt: number | null
  step: 'request-rehash' | 'await-rehash' | 'prove'
  /** This node's uptime when the holder first reported having every byte, in ms. */
  completeAt?: number | undefined
}

export interface BlockRef {
  /** The cid of a file, or of a folder whose directory nodes are missing. */
  cid: string
  block: number
}

/** The replica that this node stores for the author. */
export interface OwnReplica {
  hasAll: boolean
  /**
   * Whether the replica may have been complete before. Its remaining blocks may exist nowhere else, so a
   * failed fetch must not delete them.
   */
  isRepair?: boolean | undefined
  /** The time at which the replica last passed a rehash. */
  rehashedAt?: number | undefined
  since: number
  /** The time until which another node relies on this replica. */
  leaseUntil: number
  bytes: number
  /** How long this replica's download has received no data, in ms. */
  stillMs: number
  /** The subnet that the replica offer came from; see `StorageClaim`. */
  group?: string | undefined
}

export interface ReplicatedFile {
  order: ReplicaOrder
  /** The encoded replica order, as its author signed it. */
  envelope: Uint8Array
  /** This node's replica. Undefined on the author's node. */
  copy?: OwnReplica | undefined
  holders: Holder[]
  /**
   * How long the file's author has not responded, in ms, counted like `Holder.awayMs`. Always 0 on the
   * author's node.
   */
  authorAwayMs: number
  /** The time of the last contact from the author, in ms since the epoch. */
  authorHeardAt: number
  /** The path that was last given to the `put` command for this file. Set only on the author's node. */
  path?: string | undefined
  /** Whether the last poll found no complete replica, either locally or at a reachable holder. Not stored. */
  hasNoSource?: boolean
}

/** A holder is forgotten after it has been offline for this many times `repairAfterMs`. */
const FORGET_AFTER_REPAIRS = 7 * 24

export interface RepairPlan {
  /** Whether this node is responsible for finding new replica holders. */
  isResponsible: boolean
  missing: number
  /** The holders whose replicas are needed: complete replicas first, each set in placement order. */
  needed: ReadonlySet<PeerKey>
}

/**
 * Returns the repairs that a file needs, and whether `self` is responsible for them.
 *
 * @param isLeaving - whether this node is leaving; its replica then no longer counts, and it must arrange a
 * replacement
 */
export function repairPlanOf(
  file: ReplicatedFile,
  self: PeerKey,
  { repairAfterMs }: Pick<ReplicaOptions, 'repairAfterMs'>,
  isLeaving = false
): RepairPlan {
  const { order, copy, holders, authorAwayMs } = file
  const others = holders.filter(({ awayMs, verdict }) => awayMs < repairAfterMs && verdict !== 'failed')
  const own = copy === undefined || isLeaving ? [] : [{ peer: self, hasAll: copy.hasAll }]
  const all = inPlacementOrder([...others, ...own], order)
  const complete = all.filter(({ hasAll }) => hasAll)
  const isAuthorOnline = authorAwayMs < repairAfterMs
  // A node with an incomplete replica cannot serve it to new holders.
  const isResponsible =
    copy === undefined || (isLeaving && copy.hasAll) || (!isAuthorOnline && complete[0]?.peer === self)
  // Complete replicas come first, so that a replica is dropped only once its replacement is complete.
  const needed = [...complete, ...all.filter(({ hasAll }) => !hasAll)].slice(0, order.copies)
  return {
    isResponsible,
    missing: Math.max(0, order.copies - all.length),
    needed: new Set(needed.map(({ peer }) => peer))
  }
}

/** Returns the key of a replica order in maps and stores. */
export function replicaOrderKeyOf({ cid, author }: ReplicaOrderKey): string {
  return `${cid} ${author}`
}

/** Adds a peer that is reported to hold the file; polls and audits establish whether it does. */
export function addHolder(file: ReplicatedFile, peer: PeerKey, now: number): Holder {
  const known = file.holders.find(holder => holder.peer === peer)
  if (known !== undefined) return known
  const holder: Holder = { peer, since: now, checkedAt: null, awayMs: 0, hasAll: false, bytes: 0 }
  file.holders.push(holder)
  return holder
}

/** Whether a holder is responding and its replica has passed its audit. */
export function isVerified({ hasAll, awayMs, verdict }: Holder): boolean {
  return hasAll && awayMs === 0 && verdict === 'passed'
}

/** Whether a holder is responding and its replica is being fetched or awaits its audit result. */
export function isReplicaPending({ awayMs, verdict }: Holder): boolean {
  return awayMs === 0 && verdict === undefined
}

/** Whether a holder is responding and may have every byte. */
export function canServeReplica({ awayMs, verdict, hasAll, bytes }: Holder, { size }: ReplicaOrder): boolean {
  return awayMs === 0 && verdict !== 'failed' && (hasAll || bytes >= size)
}

/** Returns the number of verified replicas on other nodes. */
export function remoteReplicaCount({ holders }: ReplicatedFile): number {
  return holders.filter(isVerified).length
}

/** Applies a holder's response to a poll. */
export function applyPollResponse(
  file: ReplicatedFile,
  peer: PeerKey,
  { state, bytes }: ReplicaStatusResponse
): void {
  const holder = file.holders.find(each => each.peer === peer)
  if (holder === undefined) return
  // A replica that was damaged, or has been repaired, must be audited again.
  if (holder.hasAll !== (state === 'here')) holder.verdict = undefined
  if (holder.hasAll && state !== 'here') holder.audit = undefined
  if (state === 'gone') file.holders = file.holders.filter(each => each !== holder)
  else Object.assign(holder, { awayMs: 0, hasAll: state === 'here', bytes })
}

/** Records that a holder did not respond to a poll. `elapsedMs` is the time since the previous poll. */
export function recordMissedPoll(
  file: ReplicatedFile,
  peer: PeerKey,
  elapsedMs: number,
  { repairAfterMs }: ReplicaOptions
): void {
  const holder = file.holders.find(each => each.peer === peer)
  if (holder === undefined) return
  holder.awayMs += elapsedMs
  // A holder releases reserved space if no data arrives, so an offline holder's incomplete replica will be
  // gone when it returns.
  const canForget = !holder.hasAll || holder.awayMs > FORGET_AFTER_REPAIRS * repairAfterMs
  if (holder.awayMs >= repairAfterMs && canForget) file.holders = file.holders.filter(each => each !== holder)
}

/** Returns the reason why this node's replica has expired, or undefined if it has not. */
export function expiryReasonOf(
  { copy, authorHeardAt }: ReplicatedFile,
  now: number,
  { reserveMs, keepMs }: ReplicaOptions
): 'nothing-came' | 'author-gone' | undefined {
  if (copy === undefined) return undefined
  if (!copy.hasAll && copy.isRepair !== true && copy.stillMs >= reserveMs) return 'nothing-came'
  return now - authorHeardAt > keepMs ? 'author-gone' : undefined
}

/**
 * Whether this node's replica may be surplus: its lease has expired, and the requested number of other
 * holders report complete replicas. Each of those holders must prove that it has the file before this replica
 * is deleted.
 */
export function isReplicaSurplus({ copy, order, holders }: ReplicatedFile, now: number): boolean {
  if (copy === undefined || !copy.hasAll || copy.leaseUntil > now) return false
  return holders.filter(({ hasAll, awayMs }) => hasAll && awayMs === 0).length >= order.copies
}
