/**
 * Wires the listings of folders.
 */
import type { PeerKey } from '../base/ports.ts'
import type { AskOptions, NodeEvent } from '../node/api/api.ts'
import { NodeError, nodeStops, RANDOM_PORTS } from '../node/api/errors.ts'
import { DownloadedFiles } from '../node/listings/downloaded-files.ts'
import { Listings } from '../node/listings/listings.ts'
import type { SourceError } from '../swarm/index.ts'
import type { ListedEntry } from '../wire/entry.ts'
import type { CatalogParts } from './catalog.ts'
import type { Feature } from './feature.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'
import type { Transfer } from './transfer.ts'

export function createListings(
  { self, events, clock, group }: NodeContext,
  { contacts }: Network,
  catalog: CatalogParts,
  { client }: Search,
  { api, placed, partFiles }: Transfer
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
    ofShares: () => shares.listed(),
    ofDownload: (id, uneditedOnly) => downloaded.entries(id, uneditedOnly)
  })
  const forgetChanged = (event: NodeEvent): void => {
    if (event.type === 'catalogue:changed') listings.forget(event.provider)
  }
  targets.resolveFolder = (peer, path) => listings.resolve(peer, path)
  return {
    api: {
      listings,
      downloaded,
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
