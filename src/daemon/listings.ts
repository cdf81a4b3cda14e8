/**
 * Wires the listings of folders.
 */
import { readRange, Scanner } from '../adapters/files/index.ts'
import type { PeerKey } from '../base/ports.ts'
import type { AskOptions, NodeEvent } from '../node/api/api.ts'
import { NodeError, nodeStops, RANDOM_PORTS } from '../node/api/errors.ts'
import type { GroupFolder } from '../node/api/group-folder-shapes.ts'
import { DownloadedFiles } from '../node/listings/downloaded-files.ts'
import { GroupFolderFiles } from '../node/listings/group-folder-files.ts'
import { Listings } from '../node/listings/listings.ts'
import type { SourceError } from '../swarm/index.ts'
import type { ListedEntry } from '../wire/entry.ts'
import type { CatalogParts } from './catalog.ts'
import type { Feature } from './feature.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'
import type { Transfer } from './transfer.ts'

const GROUP_FOLDER_NEWS = new Set<NodeEvent['type']>([
  'follow:updated',
  'share:updated',
  'group-folders:changed'
])

export function createListings(
  { self, nickname, events, clock, group, log }: NodeContext,
  { contacts }: Network,
  catalog: CatalogParts,
  { client, providers }: Search,
  { api, placed, partFiles }: Transfer,
  groupFolders: () => Promise<GroupFolder[]>
): Feature<'listings' | 'downloaded' | 'entriesOfPeer'> {
  const { shares, targets } = api
  const stopping = new AbortController()
  const downloaded = new DownloadedFiles({
    ...api,
    placed,
    files: partFiles,
    clock,
    stopped: stopping.signal
  })
  const grouped = new GroupFolderFiles({
    self: { peerId: self, name: nickname },
    folders: groupFolders,
    scanner: new Scanner(),
    read: readRange,
    mimeOf: api.mimeOf,
    stopped: stopping.signal,
    onError: err => log.debug({ err }, 'listing of a group folder')
  })
  async function* ofPeer(peer: PeerKey, options: AskOptions): AsyncGenerator<ListedEntry> {
    const session = await client.open(peer, options).catch(cause => {
      options.signal.throwIfAborted()
      const hasRandomPorts = (cause as SourceError).fault?.code === 'random-ports'
      const isRemoved = group?.view().isRemoved === true
      const why = isRemoved
        ? ': this node was removed from the group'
        : hasRandomPorts
          ? `: ${RANDOM_PORTS}`
          : '; it may be offline'
      const message = `${targets.nickname(peer) ?? peer} cannot be reached${why}`
      throw new NodeError({ code: 'unreachable', reason: 'peer-unreachable', message }, { cause })
    })
    try {
      yield* catalog.sync.browse(peer, options)
    } finally {
      await session.close()
    }
  }
  const listings = new Listings({
    self,
    peerNamed: text => targets.peer(text),
    ofPeer,
    serves: (peer, cid, signal) => providers.has(peer, cid, signal),
    clock,
    ofShares: () => shares.listed(),
    ofDownload: (id, uneditedOnly) => downloaded.entries(id, uneditedOnly),
    ofGroupFolder: (id, isGuest) => grouped.entries(id, isGuest)
  })
  const forgetChanged = (event: NodeEvent): void => {
    if (event.type === 'catalogue:changed') listings.forget(event.provider)
    else if (GROUP_FOLDER_NEWS.has(event.type)) listings.forgetGroupFolders()
  }
  targets.resolveFolder = (peer, path, options) => listings.resolve(peer, path, options)
  return {
    api: {
      listings,
      downloaded: {
        open: (file, isGuest) => (file.isGroupFolder ? grouped : downloaded).open(file, isGuest)
      },
      entriesOfPeer: (peer, options) =>
        contacts.connectedAt(peer) === undefined ? ofPeer(peer, options) : catalog.sync.browse(peer, options)
    },
    services: {
      work: [
        listings,
        { start: signal => events.listen(forgetChanged, signal), stop: () => stopping.abort(nodeStops()) }
      ]
    }
  }
}
