export {
  AUDIT_SAMPLE_SIZES,
  type AuditSample,
  auditIntervalMs,
  isAuditDue,
  type RemoteReplica,
  replicasDueForRehash
} from './audit.ts'
export { HolderStallDetector } from './holder-stall-detector.ts'
export { REPLICA_DEFAULTS, type ReplicaOptions } from './options.ts'
export { chooseHolders, type HolderCandidate, inPlacementOrder } from './placement.ts'
export {
  type Audit,
  addHolder,
  applyPollResponse,
  type BlockRef,
  canServeReplica,
  expiryReasonOf,
  type Holder,
  isReplicaPending,
  isReplicaSurplus,
  isVerified,
  type OwnReplica,
  type ReplicatedFile,
  recordMissedPoll,
  remoteReplicaCount,
  repairPlanOf,
  replicaOrderKeyOf
} from './replicated-file.ts'
export {
  checkCapacity,
  MAX_REPLICAS_HELD,
  type StorageClaim,
  type StorageQuota,
  totalClaimedBytes
} from './storage-quota.ts'
export { type PutVersion, versionsOf, withPutOrigin } from './versions.ts'
