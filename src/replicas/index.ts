export {
  type Audit,
  auditIntervalMs,
  type BlockRef,
  type Holding,
  isAuditDue,
  SAMPLES,
  type Sample,
  unaudited
} from './audit.ts'
export {
  addHolder,
  copiesElsewhere,
  dutiesOf,
  endOf,
  type Holder,
  isSource,
  isSurplus,
  isUnderWay,
  isVerified,
  type KeptFile,
  keyOf,
  type OwnCopy,
  onAnswer,
  onSilence
} from './kept-file.ts'
export { REPLICA_DEFAULTS, type ReplicaOptions } from './options.ts'
export { type Candidate, inOrder, placesFor } from './placement.ts'
export { type Claim, judgeOffer, MAX_COPIES_HELD, type Pledge, sizeOf } from './pledge.ts'
export { StallWatch } from './stall-watch.ts'
export { type Version, versionsOf, withOrigin } from './versions.ts'
