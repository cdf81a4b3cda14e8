/**
 * The services of which a node is made.
 */
import type { Clock } from '../base/ports.ts'
import type { EntryStore } from '../catalog/index.ts'
import type { CatalogSync } from './announce/catalog-sync.ts'
import type { DhtApi, Stats, TransferRates } from './api/api.ts'
import type { EventLog } from './api/event-log.ts'
import type { Downloads } from './download/downloads.ts'
import type { ProviderFinder } from './download/sources/provider-finder.ts'
import type { HostView, MachineCheck, NeighbourLinks } from './node-ports.ts'
import type { Contacts } from './peers/ports.ts'
import type { Supervisor } from './peers/supervisor.ts'
import type { ReachFacts } from './reach/reach-view.ts'
import type { ReplicaRequestsPorts } from './replicas/replica-requests.ts'
import type { Replicas } from './replicas/replicas.ts'
import type { ListedRows } from './search/listed-rows.ts'
import type { Searches } from './search/searches.ts'
import type { Wants } from './search/wants.ts'
import type { Receiving } from './send/receiving.ts'
import type { Sends } from './send/sends.ts'
import type { AddedFiles } from './share/added-files.ts'
import type { Shares } from './share/shares.ts'
import type { TargetPorts } from './targets.ts'
import type { Uploads } from './upload/uploads.ts'
import type { Aggregates } from './values/aggregates.ts'
import type { Values } from './values/values.ts'
import type { WordIndex } from './word-index/word-index.ts'

export interface NodeParts extends TargetPorts, Pick<ReplicaRequestsPorts, 'files' | 'random' | 'putParts'> {
  nickname: string
  version: string
  /** On this machine. */
  data: string
  downloadsFolder: string
  clock: Clock
  store: Pick<EntryStore, 'search' | 'byCid' | 'count'>
  events: EventLog
  host: HostView
  reach: { facts(): ReachFacts }
  dht: DhtApi
  contacts: Pick<Contacts, 'remember'>
  links: NeighbourLinks
  /** What went over the streams of each protocol, and why some were reset. */
  streams(): Stats
  supervisor: Supervisor
  shares: Shares
  /** The user waits for a search or a stream: hashing gives way for a moment. */
  onUserWaits?(): void
  added: Pick<AddedFiles, 'add'>
  catalog: CatalogSync
  searches: Searches
  index: Pick<WordIndex, 'stats' | 'leave'>
  finder: ProviderFinder
  downloads: Downloads
  sends: Pick<Sends, 'send'>
  receiving: Pick<Receiving, 'get' | 'open'>
  replicas: Replicas
  mimeOf(name: string): string
  uploads: Uploads
  rates: TransferRates
  wants: Wants
  values: Values
  aggregates: Aggregates
  rows: ListedRows
  machine: MachineCheck
  /** Stops the node, from outside of any request. */
  stopSoon(): void
}
