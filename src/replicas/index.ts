export {
  copiesElsewhere,
  dutiesOf,
  endOf,
  type Holder,
  isSurplus,
  type KeptFile,
  type OwnCopy,
  onAnswer,
  onSilence
} from './kept-file.ts'
export { REPLICA_DEFAULTS, type ReplicaOptions } from './options.ts'
export { type Candidate, inOrder, placesFor } from './placement.ts'
export { type Claim, judgeOffer, MAX_COPIES_HELD, type Pledge, sizeOf } from './pledge.ts'
export { StallWatch } from './stall-watch.ts'
