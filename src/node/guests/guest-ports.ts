import type { PartFiles } from '../download/download-ports.ts'
import type { Downloads } from '../download/downloads.ts'
import type { LocalContentRegistry } from '../local-content/local-content-registry.ts'
import type { BatchPorts } from '../requests/download-batch.ts'
import type { SavedSearches } from '../saved-searches/saved-searches.ts'
import type { Shares } from '../share/shares.ts'
import type { Targets } from '../targets.ts'
import type { UploadLog } from '../upload/upload-log.ts'
import type { GuestItems } from './guest-items.ts'

export interface GuestPorts {
  self: string
  downloadsFolder: string
  targets: Targets
  uploadLog: Pick<UploadLog, 'listPublic'>
  holdings: LocalContentRegistry
  shares: Shares
  downloads: Downloads
  files: PartFiles
  guestItems: GuestItems
  wants: SavedSearches
  batch: BatchPorts
}
