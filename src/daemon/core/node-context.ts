/**
 * The contexts that provide shared dependencies to a node's components.
 */

import type { PrivateKey } from '@libp2p/interface'
import type { DataFolder } from '../../adapters/system/data-folder.ts'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import type { Reason } from '../../base/reasons.ts'
import type { NodeApi } from '../../node/api/api.ts'
import type { EventLog } from '../../node/api/event-log.ts'
import type { Membership } from '../../node/network/group/membership.ts'
import type { StateName } from '../../node/stored-state.ts'
import type { NotifyFeatures } from './feature.ts'
import type { NodeLog } from './node-log.ts'
import type { ParsedOptions, RunningNode } from './options.ts'
import type { Privacy } from './privacy.ts'
import type { SavedSettings } from './saved-settings.ts'

/** The dependencies that are available before the network is created, and are used to create it. */
export interface HostContext {
  options: ParsedOptions
  /** The listen addresses before an in-process restart; undefined on the first start. */
  listenedOn?: readonly string[] | undefined
  nickname: string
  privateKey: PrivateKey
  /** The group membership; undefined in the open network. */
  group?: Membership | undefined
  events: EventLog
  clock: Clock
  random: Random
  log: NodeLog
}

/** The dependencies that outlive a restart. */
export interface LongLivedContext {
  log: NodeLog
  clock: Clock
  folder: DataFolder
  settings: SavedSettings
  privacy: Privacy
  events: EventLog
  /**
   * Returns the API of the node's current components, without checking whether the node is stopped or
   * restarting.
   */
  node(): NodeApi
  /**
   * The API that checks whether the node is stopped or restarting. Used for work that the node starts on
   * behalf of a user.
   */
  gated: NodeApi
  /** Rebuilds all features with the current settings. @param between - runs while the features are stopped */
  restart(between?: () => Promise<void>): Promise<void>
  /** Starts stopping the node without waiting for it, so that the stop runs outside any request. */
  requestStop(): void
  startNode(options: ParsedOptions): Promise<RunningNode>
}

export interface RunContext {
  /** Collects the resources to close after the features have stopped. */
  closing: AsyncDisposableStack
  signal: AbortSignal
  notify: NotifyFeatures
  listenedOn: readonly string[] | undefined
}

export interface NodeContext extends HostContext, LongLivedContext, Omit<RunContext, 'listenedOn'> {
  self: PeerKey
  dataFolder: string
  /** Returns the path of a file in the data folder. */
  dataPath(name: StateName): string
  /** Adds a warning to `status`. Identical messages are listed once. */
  warn(message: string, reason?: Reason, isResolved?: () => boolean): void
  /** Reports that a state file was damaged and has been moved to `path`. */
  onCorrupt(path: string, error: unknown): void
}
