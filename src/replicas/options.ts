/**
 * How long things take among those who keep files for one another.
 */
const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

export interface ReplicaOptions {
  /** Pause between two questions to those who hold what this node cares for, ms. */
  pollMs: number
  /** A holder that did not answer for so long counts as gone, and another one is found, ms. */
  repairAfterMs: number
  /** A copy may not be let go for so long after somebody counted on it, ms. */
  leaseMs: number
  /** Room that was promised is free again when nothing came for so long, ms. */
  reserveMs: number
  /** Shortest interval between two audits of a copy, ms. */
  checkMs: number
  /** A copy ends when its author was not heard for so long, ms. */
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
