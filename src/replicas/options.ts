/**
 * The intervals and timeouts of replication.
 */
const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

export interface ReplicaOptions {
  /** The interval between polls of a file's replica holders, in ms. */
  pollMs: number
  /** A replica holder that has not responded for this long is considered lost and is replaced, in ms. */
  repairAfterMs: number
  /** A holder must keep a replica for this long after another node has relied on it, in ms. */
  leaseMs: number
  /** Reserved space is released if no data arrives for this long, in ms. */
  reserveMs: number
  /** The minimum interval between two audits of a replica, in ms. */
  checkMs: number
  /** A replica expires after this long without contact from its author, in ms. */
  keepMs: number
}

export const REPLICA_DEFAULTS: Readonly<ReplicaOptions> = {
  pollMs: 5 * MINUTE_MS,
  repairAfterMs: HOUR_MS,
  leaseMs: DAY_MS,
  reserveMs: 10 * MINUTE_MS,
  checkMs: HOUR_MS,
  keepMs: 90 * DAY_MS
}
