import type { PartFiles } from '../download/download-ports.ts'
import type { Downloads } from '../download/downloads.ts'
import type { BatchPorts } from '../download-batch.ts'
import type { Holdings } from '../holdings/holdings.ts'
import type { Wants } from '../search/wants.ts'
import type { Shares } from '../share/shares.ts'
import type { Targets } from '../targets.ts'
import type { GuestItems } from './guest-items.ts'

export interface GuestPorts {
  self: string
  downloadsFolder: string
  targets: Targets
  holdings: Holdings
  shares: Shares
  downloads: Downloads
  files: PartFiles
  guestItems: GuestItems
  wants: Wants
  batch: BatchPorts
}
