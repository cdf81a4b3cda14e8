/** The public interface of the word index. */

export * from './constants.ts'
export { INDEX_RECORD_LIMITS, type IndexRecordLimits, IndexRecordServer } from './holder.ts'
export { ServerAgreement } from './holder-agreement.ts'
export { type KeyWords, peerPosition, type WordKey, wordKey, XorSpace } from './keys.ts'
export { MemoryRecordStore } from './memory-record-store.ts'
export type { DistanceMetric, FoundItem } from './ports.ts'
export { IndexPublisher, type PublishCommand, type PublishConditions } from './publisher.ts'
export { needsWordIndex, refreshIntervalMs, SessionLengthEstimator } from './refresh.ts'
export {
  type LookupRequest,
  type LookupResponse,
  lookupKeys,
  RemoteLookup,
  requestTimeoutMs
} from './remote-lookup.ts'
export { ServerTable } from './table.ts'
export { IndexWalk, type WalkOptions } from './walk.ts'
export { indexWords, isIndexWord, lookupWords, rarestFirst, type WordFrequency } from './words.ts'
