/**
 * Receiving files from a browser.
 */

import { DiskReceivedFiles, Scanner } from '../adapters/files/index.ts'
import { inboxListener } from '../adapters/http/index.ts'
import type { GroupFoldersApi } from '../node/api/group-folder-shapes.ts'
import type { Arrivals } from '../node/arrivals.ts'
import { Receives } from '../node/receive/receives.ts'
import type { Base } from './downloads.ts'
import type { Feature } from './feature.ts'
import { lanAddress } from './send.ts'

export function createReceive(
  { context, network: { view }, disks, ledger, shares }: Base,
  arrivals: Arrivals,
  groupFolders: GroupFoldersApi | undefined
): Feature & { receives: Receives } {
  const { self, dataFolder, nickname, clock, log, options, inData, onCorrupt } = context
  const onError = (err: unknown): void => log.debug({ err }, 'receive')
  const receives = new Receives({
    nickname,
    downloads: options.downloads,
    dataFolder,
    listener: inboxListener(() => lanAddress(view.addresses())),
    files: new DiskReceivedFiles(inData('receiving.json'), { self, disks, onCorrupt, onError }),
    scanner: new Scanner(),
    shares,
    ledger,
    groupFolders: async () => (await groupFolders?.list()) ?? [],
    groupName: () => context.group?.view().name,
    clock,
    onError
  })
  return {
    receives,
    api: { receive: (request, options) => arrivals.watch(receives.receive(request, options)) },
    services: { work: [receives] }
  }
}
