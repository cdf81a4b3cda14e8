/**
 * p2pnode as a library: `createNode(options)` starts a node in this process.
 */
import './daemon/core/node-version.ts'

export type { PartialClock as Clock, PeerKey, Random, TimerOptions, Timers } from './base/ports.ts'
export { REASONS, type Reason } from './base/reasons.ts'
export type { LibraryApi as NodeApi } from './daemon/core/library-api.ts'
export { createNode, type Log, type NodeOptions, type RunningNode } from './daemon.ts'
export type * from './node/api/api.ts'
export { NodeError, type NodeFault } from './node/api/errors.ts'
export type { Entry } from './wire/entry.ts'
