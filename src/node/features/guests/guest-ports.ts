import type { Downloads } from '../../files/download/downloads.ts'
import type { BatchPorts } from '../../files/requests/download-batch.ts'
import type { PartFiles } from '../../files/saving/ports.ts'
import type { Shares } from '../../files/share/shares.ts'
import type { Targets } from '../../files/targets.ts'
import type { LocalContentRegistry } from '../../network/local-content/local-content-registry.ts'
import type { UploadLog } from '../../network/upload/upload-log.ts'
import type { SavedSearches } from '../saved-searches/saved-searches.ts'
import type { GuestItems } from './guest-items.ts'

export interface GuestPorts {
  self: string
  downloadsFolder: string
  targets: Targets
  uploadLog: Pick<UploadLog, 'listPublic'>
  localContent: LocalContentRegistry
  shares: Shares
  downloads: Downloads
  files: PartFiles
  guestItems: GuestItems
  savedSearches: SavedSearches
  batch: BatchPorts
}
