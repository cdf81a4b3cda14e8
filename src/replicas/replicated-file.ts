/**
 * One file of which several nodes keep copies, as each of them sees it. The author, and every holder, has such a view, and
 * corrects it by asking the others: what somebody tells about a third is only a reason to ask.
 *
 *   holder   coming ──all has come──▶ here ──silent for an hour──▶ away ──answers──▶ here
 *               └────────────says that it does not have it────────────┴──▶ forgotten
 */
import type { PeerKey } from '../base/ports.ts'
import type { KeptItem, OrderKey, ReplicaOrder } from '../wire/replica-message.ts'
import type { Audit, BlockRef } from './audit.ts'
import type { ReplicaOptions } from './options.ts'
import { inPlacementOrder } from './placement.ts'

/** Another node that holds the file, or is to hold it. */
export interface Holder {
  peer: PeerKey
  /** When it said that it would; ms since the epoch, for people. */
  since: number
  /** When the last audit that this copy passed began. */
  checkedAt: number | null
  /**
   * For how long it has been silent while this node asked. Time in which this node slept does not count, nor does a clock that
   * was set.
   */
  awayMs: number
  hasAll: boolean
  /** Bytes that have arrived there. */
  bytes: number
  /** See `Candidate`. */
  group?: string | undefined
  /** Undefined until the copy is audited. `failed` also covers a transfer that has stalled. */
  verdict?: 'passed' | 'failed' | undefined
  /** Where its last proof failed. The next proof starts there. */
  badBlock?: BlockRef | undefined
  /** When the last audit ended, whatever its verdict. */
  auditedAt?: number | undefined
  /** It does not rehash its copy on request. */
  isSampledOnly?: boolean | undefined

  // The remaining fields are not stored.
  /** Uptime at its last poll, ms. Undefined: its state is not trusted until it is polled. */
  polledAt?: number | undefined
  audit?: Audit | undefined
  /** It has an earlier order than this node. */
  needsOrder?: boolean
  /** The other holders, as last reported to it. */
  told?: string | undefined
}

/** What this node itself keeps for the author. */
export interface OwnReplica {
  hasAll: boolean
  /** It may have been complete, so what remains may be the last copy: a failed fetch must not delete it. */
  isRepair?: boolean | undefined
  /** When it last passed a rehash. */
  rehashedAt?: number | undefined
  since: number
  /** Until then somebody counts on it. */
  leaseUntil: number
  bytes: number
  /** For how long nothing has come. */
  stillMs: number
  /** See `Claim`. */
  group?: string | undefined
}

export interface ReplicatedFile {
  order: ReplicaOrder
  /** The order as its author signed it. */
  envelope: Uint8Array
  /** Undefined at the author. */
  copy?: OwnReplica | undefined
  holders: Holder[]
  /** As `Holder.awayMs`; 0 at the author. */
  authorAwayMs: number
  /** ms since the epoch. */
  authorHeardAt: number
  /** At the author: the path from which it was last put. */
  path?: string | undefined
  /** No complete copy was reachable at the last poll, here or at a holder. Not stored. */
  hasNoSource?: boolean
}

/** A holder that was away for so many times the time after which it was replaced is not expected any more. */
const FORGET_AFTER_REPAIRS = 7 * 24

export interface RepairPlan {
  /** This node is the one to find new holders. */
  isMine: boolean
  /** Copies that are there or on their way, besides the author's. */
  alive: number
  missing: number
  /** Those whose copies are needed: the first ones in order. */
  needed: ReadonlySet<PeerKey>
}

/**
 * What has to be done for a file, and whether it is for `self` to do.
 *
 * @param isLeaving - its own copy counts no more, and whoever leaves sees to it that others have one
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
  const whole = all.filter(({ hasAll }) => hasAll)
  const isAuthorThere = authorAwayMs < repairAfterMs
  // Who is not there whole cannot give it to others.
  const isMine =
    copy === undefined || (isLeaving && copy.hasAll) || (!isAuthorThere && whole[0]?.peer === self)
  // Those who have it first: a copy is let go only when another one has taken its place.
  const needed = [...whole, ...all.filter(({ hasAll }) => !hasAll)].slice(0, order.copies)
  return {
    isMine,
    alive: all.length,
    missing: Math.max(0, order.copies - all.length),
    needed: new Set(needed.map(({ peer }) => peer))
  }
}

/** Identifies an order in maps and stores. */
export function keyOf({ cid, author }: OrderKey): string {
  return `${cid} ${author}`
}

/** Adds a peer that is said to hold the file; polls and audits establish whether it does. */
export function addHolder(file: ReplicatedFile, peer: PeerKey, now: number): Holder {
  const known = file.holders.find(holder => holder.peer === peer)
  if (known !== undefined) return known
  const holder: Holder = { peer, since: now, checkedAt: null, awayMs: 0, hasAll: false, bytes: 0 }
  file.holders.push(holder)
  return holder
}

/** Whether a holder answers and its copy has passed its audit. */
export function isVerified({ hasAll, awayMs, verdict }: Holder): boolean {
  return hasAll && awayMs === 0 && verdict === 'passed'
}

/** Whether a holder answers and its copy is being fetched or awaits its verdict. */
export function isInProgress({ awayMs, verdict }: Holder): boolean {
  return awayMs === 0 && verdict === undefined
}

/** Whether a holder answers and may have every byte. */
export function isSource({ awayMs, verdict, hasAll, bytes }: Holder, { size }: ReplicaOrder): boolean {
  return awayMs === 0 && verdict !== 'failed' && (hasAll || bytes >= size)
}

/** Verified copies on other nodes. */
export function remoteReplicaCount({ holders }: ReplicatedFile): number {
  return holders.filter(isVerified).length
}

/** A holder said what it has. */
export function onResponse(file: ReplicatedFile, peer: PeerKey, { state, bytes }: KeptItem): void {
  const holder = file.holders.find(each => each.peer === peer)
  if (holder === undefined) return
  // A copy that was damaged, or has been repaired, needs a new verdict.
  if (holder.hasAll !== (state === 'here')) holder.verdict = undefined
  if (holder.hasAll && state !== 'here') holder.audit = undefined
  if (state === 'gone') file.holders = file.holders.filter(each => each !== holder)
  else Object.assign(holder, { awayMs: 0, hasAll: state === 'here', bytes })
}

/** A holder was asked, and did not answer; `elapsedMs` since it was asked before. */
export function onSilence(
  file: ReplicatedFile,
  peer: PeerKey,
  elapsedMs: number,
  { repairAfterMs }: ReplicaOptions
): void {
  const holder = file.holders.find(each => each.peer === peer)
  if (holder === undefined) return
  holder.awayMs += elapsedMs
  // Room that nothing comes to is given free there, so it does not come back as a holder either.
  const isOver = !holder.hasAll || holder.awayMs > FORGET_AFTER_REPAIRS * repairAfterMs
  if (holder.awayMs >= repairAfterMs && isOver) file.holders = file.holders.filter(each => each !== holder)
}

/** Why this node's copy ends now; undefined: it does not. */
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
 * Whether this node's copy may be one too many: nobody counts on it, and as many others as were ordered say that they have theirs.
 * Before it goes, each of them has to show it.
 */
export function isSurplus({ copy, order, holders }: ReplicatedFile, now: number): boolean {
  if (copy === undefined || !copy.hasAll || copy.leaseUntil > now) return false
  return holders.filter(({ hasAll, awayMs }) => hasAll && awayMs === 0).length >= order.copies
}
