/**
 * Wires the uploads of the page and the API.
 */
import { join } from 'node:path'
import { addedFileWriter, addedFolders, JsonGuestItemStore, Scanner } from '../adapters/files/index.ts'
import type { FileToAdd } from '../node/api/api.ts'
import type { GroupFolderUpload } from '../node/api/file-shapes.ts'
import { GuestItems } from '../node/guests/guest-items.ts'
import type { Receives } from '../node/receive/receives.ts'
import { AddedFiles } from '../node/share/added-files.ts'
import { Drops } from '../node/share/drops.ts'
import type { Base } from './downloads.ts'
import type { Feature } from './feature.ts'

export function createDrops(
  { context, shares, disks, transfer: { holdings } }: Base,
  receives: Receives
): Feature & { added: AddedFiles; guestItems: GuestItems } {
  const { self, options, inData, random, log, onCorrupt } = context
  const onError = (err: unknown): void => log.debug({ err }, 'drops')
  const adding = {
    downloads: options.downloads,
    shares,
    writer: addedFileWriter(self, disks),
    folders: addedFolders(disks)
  }
  const staging = join(options.downloads, `.p2pnode-drops-${self.slice(-8)}`)
  const guestItems = new GuestItems(new JsonGuestItemStore(inData('account-items.json'), { onCorrupt }))
  const drops = new Drops({
    ...adding,
    staging,
    holdings,
    guestItems,
    scanner: new Scanner(),
    random,
    onError
  })
  const added = new AddedFiles(adding)
  return {
    added,
    guestItems,
    api: {
      drops,
      addFile: ({ groupFolder, ...file }: FileToAdd & GroupFolderUpload, options) =>
        groupFolder === undefined
          ? added.add(file, options)
          : receives.addToGroupFolder(groupFolder, file, options)
    },
    services: { load: [guestItems], work: [drops] }
  }
}
