/**
 * Transfer scheduling: which blocks a download requests from which source, and which peers an uploader
 * serves.
 */
export type { BlockAvailability } from './block-table.ts'
export { SourceError } from './errors.ts'
export type { BlockSource, ServedFile, SharedPath } from './ports.ts'
export { RateMeter } from './rate-meter.ts'
export {
  type PlannedBlockRequest,
  type ReaderId,
  type SourceActivity,
  Swarm,
  type SwarmOptions
} from './swarm.ts'
export { UnsentBlocksFirstPolicy } from './unsent-blocks-first-policy.ts'
export { UploadBacklog } from './upload-backlog.ts'
export { type SlotDecision, UploadSlots } from './upload-slots.ts'
