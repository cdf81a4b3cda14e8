/**
 * The services of which a node is made.
 */

import type { Clock } from '../base/ports.ts'
import type { Warning } from '../base/reasons.ts'
import type { CatalogSync } from './announce/catalog-sync.ts'
import type {
  AccessApi,
  DhtApi,
  DropsApi,
  FollowsApi,
  GroupApi,
  GroupFoldersApi,
  ReplicasApi,
  Stats,
  TransferRates
} from './api/api.ts'
import type { EventLog } from './api/event-log.ts'
import type { SettingsApi } from './api/setting-shapes.ts'
import type { Arrivals } from './arrivals.ts'
import type { PartFiles } from './download/download-ports.ts'
import type { Downloads } from './download/downloads.ts'
import type { ProviderFinder } from './download/sources/provider-finder.ts'
import type { GuestItems } from './guests/guest-items.ts'
import type { Holdings } from './holdings/holdings.ts'
import type { DownloadedFiles } from './listings/downloaded-files.ts'
import type { ListingPorts, Listings } from './listings/listings.ts'
import type { HostView, MachineCheck, NeighbourLinks } from './node-ports.ts'
import type { Supervisor } from './peers/supervisor.ts'
import type { Previews } from './previews.ts'
import type { ReachFacts } from './reach/reach-view.ts'
import type { Receives } from './receive/receives.ts'
import type { ListedRows } from './search/listed-rows.ts'
import type { Searches } from './search/searches.ts'
import type { Wants } from './search/wants.ts'
import type { Receiving } from './send/receiving.ts'
import type { Sends } from './send/sends.ts'
import type { AddedFiles } from './share/added-files.ts'
import type { Shares } from './share/shares.ts'
import type { TargetPorts, Targets } from './targets.ts'
import type { Uploads } from './upload/uploads.ts'
import type { Aggregates } from './values/aggregates.ts'
import type { Values } from './values/values.ts'
import type { WordIndex } from './word-index/word-index.ts'

/** A feature's part of `stats` and `status`. */
export interface Reporter {
  stats?(): Stats
  warnings?(): Warning[]
}

export interface NodeParts extends Pick<TargetPorts, 'self' | 'peerOf'> {
  nickname: string
  version: string
  /** On this machine. */
  data: string
  downloadsFolder: string
  clock: Clock
  events: EventLog
  host: HostView
  reach: { facts(): ReachFacts }
  access: AccessApi
  group: GroupApi
  dht: DhtApi
  links: NeighbourLinks
  reporters: readonly Reporter[]
  supervisor: Supervisor
  targets: Targets
  holdings: Holdings
  shares: Shares
  /** The user waits for a search or a stream: hashing gives way for a moment. */
  onUserWaits?(): void
  added: Pick<AddedFiles, 'add'>
  catalog: CatalogSync
  searches: Searches
  index: Pick<WordIndex, 'leave'>
  finder: ProviderFinder
  downloads: Downloads
  follows: FollowsApi
  groupFolders: GroupFoldersApi
  listings: Listings
  /** Dials the peer if necessary. */
  entriesOfPeer: ListingPorts['ofPeer']
  downloaded: Pick<DownloadedFiles, 'open'>
  previews: Previews
  drops: DropsApi
  files: Pick<PartFiles, 'safeName' | 'stat' | 'readBlock'>
  guestItems: GuestItems
  sends: Pick<Sends, 'send'>
  receiving: Pick<Receiving, 'get' | 'open' | 'reconnect'>
  receives: Pick<Receives, 'receive'>
  arrivals: Pick<Arrivals, 'list' | 'watch'>
  replicas: ReplicasApi
  mimeOf(name: string): string
  uploads: Uploads
  rates: TransferRates
  wants: Wants
  values: Values
  aggregates: Aggregates
  rows: ListedRows
  machine: MachineCheck
  settings: SettingsApi
  /** Builds all parts again, with the current settings. @param between - runs while they are stopped */
  restart(between?: () => Promise<void>): Promise<void>
  /** Stops the node, from outside of any request. */
  stopSoon(): void
}
