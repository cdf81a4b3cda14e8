/**
 * Sending with codes, and receiving.
 */

import { mimeType, Scanner, Watcher } from '../adapters/files/index.ts'
import { webDoor } from '../adapters/http/index.ts'
import { interfaces, ipOf, isLan } from '../adapters/libp2p/host/addresses.ts'
import { SendStreams } from '../adapters/libp2p/send/send-streams.ts'
import { Holdings } from '../node/holdings/holdings.ts'
import { Receiving } from '../node/send/receiving.ts'
import { Sends } from '../node/send/sends.ts'
import type { HiddenShares } from '../node/send/sent-files.ts'
import type { HashCache } from '../node/share/share-ports.ts'
import { Shares } from '../node/share/shares.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'
import type { Transfer } from './transfer.ts'

export interface SendServices {
  streams: SendStreams
  sends: Sends
  receiving: Receiving
}

export function createSend(
  context: NodeContext,
  { host, dialer, contacts, links, strike }: Network,
  { finder }: Search,
  { hashCache, hashPool, downloads, reader, folders }: Transfer,
  dataFolder: string
): SendServices {
  const { self, nickname, clock, random, log } = context
  const cache: HashCache = {
    find: file => hashCache.find(file),
    lastAt: absolute => hashCache.lastAt(absolute),
    digests: file => hashCache.digests(file),
    put: files => hashCache.put(files),
    // What is sent may also be shared: the shares say what can be forgotten.
    sharedAfter: () => [],
    forget: () => undefined
  }
  const hiddenShares = (): HiddenShares => {
    const served = new Holdings(self, reader)
    const shares = new Shares(
      {
        scanner: new Scanner(),
        hasher: hashPool,
        cache,
        watcher: new Watcher(),
        store: { load: async () => [], update: async () => undefined, compact: async () => undefined },
        holdings: served,
        folders,
        sink: { changed: () => undefined },
        clock,
        random,
        mimeOf: mimeType,
        isLan: () => false,
        emit: () => undefined,
        onCacheError: err => log.warn({ err }, 'the cache of hashes'),
        onError: err => log.error({ err }, 'files that are sent')
      },
      { dataFolder, reshare: false }
    )
    return { shares, served }
  }
  const streams = new SendStreams({ host, dialer, onStrike: strike })
  const nicknameOf = (peer: string): string | undefined => links.nickname(peer)
  const sends = new Sends({
    self,
    nickname,
    nicknameOf,
    links: streams,
    web: webDoor(() => lanAddress(host.getMultiaddrs().map(ipOf))),
    hiddenShares,
    clock,
    random
  })
  const receiving = new Receiving({
    self,
    links: streams,
    sends,
    downloads,
    find: (cid, signal) => finder.find(cid, signal),
    neighbours: () => links.neighbours().length,
    contacts: () => contacts.list().length,
    clock,
    random
  })
  return { streams, sends, receiving }
}

/** Where the LAN reaches this machine, by the addresses on which the node listens. */
function lanAddress(listening: readonly (string | undefined)[]): string {
  const own = interfaces().filter(one => one.family === 'IPv4' && !one.internal && isLan(one))
  return own.find(({ address }) => listening.includes(address))?.address ?? '127.0.0.1'
}
