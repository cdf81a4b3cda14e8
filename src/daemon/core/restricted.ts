/**
 * Wires the listings of other nodes' restricted shares.
 */

import { RestrictedStreams } from '../../adapters/libp2p/restricted/restricted-streams.ts'
import { SqliteRestrictedCidStore } from '../../adapters/sqlite/restricted-cid-store.ts'
import { RestrictedCids } from '../../node/network/restricted/restricted-cids.ts'
import { RestrictedListings } from '../../node/network/restricted/restricted-listings.ts'
import type { CatalogFeature } from './catalog.ts'
import type { Feature } from './feature.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'

export interface RestrictedSharesFeature extends Feature {
  streams: RestrictedStreams
  listings: RestrictedListings
}

/** Creates the feature that discovers the restricted shares that other nodes share with this node. */
export function createRestrictedSharesFeature(
  context: NodeContext,
  { host, protocols, access }: Network,
  catalog: CatalogFeature
): RestrictedSharesFeature {
  const { dataPath, log } = context

  const streams = new RestrictedStreams({
    host,
    protocols,
    onRestrictedNotice: peer => context.notify(on => on.onRestrictedNotice?.(peer))
  })

  const cids = new RestrictedCids({
    store: new SqliteRestrictedCidStore(dataPath('restricted.db'), context.onCorrupt),
    catalog: catalog.store,
    clock: context.clock,
    onError: err => log.warn({ err }, 'the list of restricted cids was not saved')
  })

  const listings = new RestrictedListings({
    clock: context.clock,
    client: streams,
    cids,
    isStranger: access.isStranger,
    isHidden: entry => access.isHidden(entry),
    onError: err => log.debug({ err }, 'restricted shares')
  })

  return { streams, listings, api: {}, services: { protocols: [cids, streams] } }
}
