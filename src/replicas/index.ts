export {
  AUDIT_SAMPLES,
  type Audit,
  type AuditSample,
  auditIntervalMs,
  type BlockRef,
  isAuditDue,
  type RemoteReplica,
  replicasDueForRehash
} from './audit.ts'
export { REPLICA_DEFAULTS, type ReplicaOptions } from './options.ts'
export { chooseHolders, type HolderCandidate, inPlacementOrder } from './placement.ts'
export {
  addHolder,
  applyPollResponse,
  expiryReasonOf,
  type Holder,
  isInProgress,
  isSource,
  isSurplus,
  isVerified,
  keyOf,
  type OwnReplica,
  type ReplicatedFile,
  recordMissedPoll,
  remoteReplicaCount,
  repairPlanOf
} from './replicated-file.ts'
export { StallWatch } from './stall-watch.ts'
export {
  checkCapacity,
  MAX_REPLICAS_HELD,
  type StorageClaim,
  type StorageQuota,
  sizeOf
} from './storage-quota.ts'
export { type PutVersion, versionsOf, withOrigin } from './versions.ts'
