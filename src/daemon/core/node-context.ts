/**
 * What the parts of a node stand on.
 */

import type { PrivateKey } from '@libp2p/interface'
import type { DataFolder } from '../../adapters/system/data-folder.ts'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import type { Reason } from '../../base/reasons.ts'
import type { NodeApi } from '../../node/api/api.ts'
import type { EventLog } from '../../node/api/event-log.ts'
import type { Membership } from '../../node/group/membership.ts'
import type { StateName } from '../../node/stored-state.ts'
import type { Notify } from './feature.ts'
import type { Log, ParsedOptions, RunningNode } from './options.ts'
import type { SavedSettings } from './saved-settings.ts'

/** What the network is made of, too. */
export interface HostContext {
  options: ParsedOptions
  /** The addresses of the previous run in this process; undefined unless this is a restart. */
  listenedOn?: readonly string[] | undefined
  nickname: string
  privateKey: PrivateKey
  /** Undefined in the open network. */
  group?: Membership | undefined
  events: EventLog
  clock: Clock
  random: Random
  log: Log
}

/** What outlives a restart. */
export interface LongLivedContext {
  clock: Clock
  folder: DataFolder
  settings: SavedSettings
  events: EventLog
  /** Of the current run, without the gate. */
  node(): NodeApi
  /** For work that the node starts on behalf of a user. */
  gated: NodeApi
  /** Builds all features again, with the current settings. @param between - runs while they are stopped */
  restart(between?: () => Promise<void>): Promise<void>
  /** Stops the node, from outside of any request. */
  stopSoon(): void
  startNode(options: ParsedOptions): Promise<RunningNode>
}

export interface RunContext {
  /** Takes what must be closed after the features have stopped. */
  closing: AsyncDisposableStack
  signal: AbortSignal
  notify: Notify
  listenedOn: readonly string[] | undefined
}

export interface NodeContext extends HostContext, LongLivedContext, Omit<RunContext, 'listenedOn'> {
  self: PeerKey
  dataFolder: string
  /** Path of a file in the data folder. */
  inData(name: StateName): string
  /** Told to people in `status`, once. */
  warn(message: string, reason?: Reason, isOver?: () => boolean): void
  /** A file of ours was damaged, and is now at `path`. */
  onCorrupt(path: string, error: unknown): void
}
