/**
 * Decides when replicas are audited, and how much an audit reads. An audit has two steps: the holder rehashes
 * its entire replica, which detects damage, and the auditor verifies random blocks against the cid, which
 * detects a holder that only claims to have it.
 */
import { BLOCK_BYTES } from '../wire/limits.ts'
import type { Holder, ReplicatedFile } from './replicated-file.ts'

/**
 * The cost allowed for auditing one replica holder per audit interval (`checkMs`). The values are estimates,
 * small for a home server's disk and connection.
 */
const BUDGET = { rehashedBytes: 4 * 1024 ** 3, sentBytes: 32 * BLOCK_BYTES, copies: 1_000 }

/** A holder rehashes a replica on its own after this many audit intervals without a rehash request. */
const MISSED_AUDITS = 4

/**
 * The size of an audit's sample. Sampling ends when this many bytes are verified or this many requests are
 * made.
 */
export interface AuditSample {
  bytes: number
  requests: number
}

export const AUDIT_SAMPLE_SIZES = {
  /** An audit sample of one non-empty block. */
  spot: { bytes: 1, requests: 256 },
  /** The larger audit sample for a holder that does not rehash its replica for this node. */
  wide: { bytes: 16 * BLOCK_BYTES, requests: 1_024 },
  all: { bytes: Infinity, requests: Infinity }
} as const satisfies Record<string, AuditSample>

/** One replica stored on another node. */
export interface RemoteReplica {
  file: ReplicatedFile
  holder: Holder
}

/**
 * Returns the interval between audits of each replica at one holder: `checkMs`, stretched to stay within the
 * budget.
 */
export function auditIntervalMs(held: readonly RemoteReplica[], checkMs: number): number {
  let rehashed = 0
  let sent = 0
  for (const { file, holder } of held) {
    const { size, copies } = file.order
    // The author and all other holders audit each replica.
    rehashed += size * copies
    sent += Math.min(size, holder.isSampledOnly === true ? AUDIT_SAMPLE_SIZES.wide.bytes : BLOCK_BYTES)
  }
  return (
    checkMs *
    Math.max(1, rehashed / BUDGET.rehashedBytes, sent / BUDGET.sentBytes, held.length / BUDGET.copies)
  )
}

/** Whether a holder's replica is due for an audit. Setting the clock back also makes an audit due. */
export function isAuditDue(
  { audit, verdict, hasAll, auditedAt = 0 }: Holder,
  now: number,
  intervalMs: number
): boolean {
  return audit === undefined && (verdict === undefined || (hasAll && Math.abs(now - auditedAt) >= intervalMs))
}

/**
 * Returns the replicas that a holder should rehash on its own, because their authors are offline or never
 * request an audit.
 */
export function replicasDueForRehash<File extends ReplicatedFile>(
  replicas: readonly File[],
  now: number,
  checkMs: number
): File[] {
  const bytes = replicas.reduce((sum, { order }) => sum + order.size, 0)
  const intervalMs =
    MISSED_AUDITS * checkMs * Math.max(1, bytes / BUDGET.rehashedBytes, replicas.length / BUDGET.copies)
  return replicas.filter(
    ({ copy }) => copy?.hasAll === true && Math.abs(now - (copy.rehashedAt ?? copy.since)) >= intervalMs
  )
}
