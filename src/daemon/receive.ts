/**
 * Receiving files from a browser.
 */
import { DiskReceivedFiles, Scanner } from '../adapters/files/index.ts'
import { inboxListener } from '../adapters/http/index.ts'
import { Receives } from '../node/receive/receives.ts'
import type { Feature } from './feature.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import { lanAddress } from './send.ts'
import type { Transfer } from './transfer.ts'

export function createReceive(
  { self, dataFolder, nickname, clock, log, options, inData, onCorrupt }: NodeContext,
  { view }: Network,
  { disks, ledger, api: { shares } }: Transfer
): Feature<'receives'> {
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
    clock,
    onError
  })
  return { api: { receives }, services: { work: [receives] } }
}
