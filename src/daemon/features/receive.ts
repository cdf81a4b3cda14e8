/**
 * Wires uploads from the web UI, the API and phones.
 */

import { join } from 'node:path'
import {
  addedFileWriter,
  addedFolders,
  DiskReceivedFiles,
  JsonGuestItemStore,
  Scanner
} from '../../adapters/files/index.ts'
import { inboxListener } from '../../adapters/http/index.ts'
import type { GroupFoldersApi } from '../../node/api/group-folder-shapes.ts'
import type { Arrivals } from '../../node/arrivals.ts'
import { GuestItems } from '../../node/guests/guest-items.ts'
import { BrowserDrops } from '../../node/receive/drops.ts'
import { IncomingFiles } from '../../node/receive/incoming-files.ts'
import { WebInboxes } from '../../node/receive/web-inboxes.ts'
import type { Feature } from '../core/feature.ts'
import type { FeatureBase } from './downloads.ts'
import { lanAddress } from './send.ts'

export function createReceive(
  { context, network: { view }, disks, ledger, shares, transfer: { holdings } }: FeatureBase,
  arrivals: Arrivals,
  groupFolders: GroupFoldersApi | undefined
): Feature & { drops: Feature & { incoming: IncomingFiles; guestItems: GuestItems } } {
  const { self, dataFolder, nickname, clock, random, log, options, dataPath, onCorrupt } = context
  const onError = (err: unknown): void => log.debug({ err }, 'receive')
  const ports = {
    downloads: options.downloads,
    files: new DiskReceivedFiles(dataPath('receiving.json'), { self, disks, onCorrupt, onError }),
    folders: addedFolders(disks),
    scanner: new Scanner(),
    shares,
    groupFolders: async () => (await groupFolders?.list()) ?? [],
    clock,
    onError
  }
  const incoming = new IncomingFiles({ ...ports, ledger, writer: addedFileWriter(self, disks) })
  const staging = join(options.downloads, `.p2pnode-drops-${self.slice(-8)}`)
  const guestItems = new GuestItems(new JsonGuestItemStore(dataPath('account-items.json'), { onCorrupt }))
  const drops = new BrowserDrops({ ...ports, incoming, staging, holdings, guestItems, random })
  const listener = inboxListener(() => lanAddress(view.addresses()))
  const groupName = (): string | undefined => context.group?.view().name
  const receives = new WebInboxes({ ...ports, incoming, nickname, dataFolder, listener, groupName })
  return {
    api: { receive: (request, options) => arrivals.watch(receives.receive(request, options)) },
    services: { work: [receives] },
    drops: {
      incoming,
      guestItems,
      api: { drops, addFile: (file, options) => incoming.add(file, options) },
      services: { load: [guestItems], work: [drops, incoming] }
    }
  }
}
