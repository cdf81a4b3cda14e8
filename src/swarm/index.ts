/** Transfers: what a download asks from whom, and whom an upload serves. */
export type { Have } from './block-table.ts'
export { CrowdBacklog } from './crowd-backlog.ts'
export { SourceError } from './errors.ts'
export { FirstCopies } from './first-copies.ts'
export type { BlockSource, ServedFile } from './ports.ts'
export { RateMeter } from './rate-meter.ts'
export { type Reader, type SourceActivity, Swarm, type SwarmOptions, type WantedBlock } from './swarm.ts'
export { type SlotAnswer, UploadSlots } from './upload-slots.ts'
