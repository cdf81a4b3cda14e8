/**
 * When copies are audited, and how much an audit reads. An audit has two steps: the holder rehashes its whole copy, which finds
 * damage, and the auditor verifies random blocks against the cid, which finds a holder that only claims to have it.
 */
import { BLOCK_BYTES } from '../wire/limits.ts'
import type { Holder, ReplicatedFile } from './replicated-file.ts'

/** What the audits of one holder may cost per `checkMs`. Guesses, small for a home server's disk and line. */
const BUDGET = { rehashedBytes: 4 * 1024 ** 3, sentBytes: 32 * BLOCK_BYTES, copies: 1_000 }

/** A holder rehashes a copy on its own after this many audit intervals without a request. */
const MISSED_AUDITS = 4

/** An audit in progress. */
export interface Audit {
  /** Becomes `checkedAt`. Null for an audit without a rehash, which vouches for no point in time. */
  begunAt: number | null
  step: 'request-rehash' | 'await-rehash' | 'prove'
  /** Uptime at which the holder first reported every byte, ms. */
  completeAt?: number | undefined
}

export interface BlockRef {
  /** Of a file, or of a folder whose nodes are missing. */
  cid: string
  block: number
}

/** A proof ends when it has verified this many bytes or made this many requests. */
export interface AuditSample {
  bytes: number
  requests: number
}

export const AUDIT_SAMPLES = {
  /** One block that is not empty. */
  spot: { bytes: 1, requests: 256 },
  /** For holders that do not rehash. */
  wide: { bytes: 16 * BLOCK_BYTES, requests: 1_024 },
  all: { bytes: Infinity, requests: Infinity }
} as const satisfies Record<string, AuditSample>

/** One copy at another node. */
export interface RemoteReplica {
  file: ReplicatedFile
  holder: Holder
}

/** The interval between two audits of each copy at one holder: `checkMs`, stretched to keep within the budget. */
export function auditIntervalMs(held: readonly RemoteReplica[], checkMs: number): number {
  let rehashed = 0
  let sent = 0
  for (const { file, holder } of held) {
    const { size, copies } = file.order
    // The author and all other holders audit it.
    rehashed += size * copies
    sent += Math.min(size, holder.isSampledOnly === true ? AUDIT_SAMPLES.wide.bytes : BLOCK_BYTES)
  }
  return (
    checkMs *
    Math.max(1, rehashed / BUDGET.rehashedBytes, sent / BUDGET.sentBytes, held.length / BUDGET.copies)
  )
}

/** A clock that was set back makes an audit due, too. */
export function isAuditDue(
  { audit, verdict, hasAll, auditedAt = 0 }: Holder,
  now: number,
  intervalMs: number
): boolean {
  return audit === undefined && (verdict === undefined || (hasAll && Math.abs(now - auditedAt) >= intervalMs))
}

/** The copies that a holder rehashes on its own, because their authors are away or never ask. */
export function unaudited<File extends ReplicatedFile>(
  copies: readonly File[],
  now: number,
  checkMs: number
): File[] {
  const bytes = copies.reduce((sum, { order }) => sum + order.size, 0)
  const intervalMs =
    MISSED_AUDITS * checkMs * Math.max(1, bytes / BUDGET.rehashedBytes, copies.length / BUDGET.copies)
  return copies.filter(
    ({ copy }) => copy?.hasAll === true && Math.abs(now - (copy.rehashedAt ?? copy.since)) >= intervalMs
  )
}
