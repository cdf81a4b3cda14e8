/**
 * Skips two kinds of merges into the peer store. libp2p would write the time of every failed dial. It also
 * merges the addresses of every peer in a DHT response: known addresses cause no write, but each merge takes
 * a lock and a read, and evicts the record from the read cache (see `cacheReads`).
 */
import type { Peer, PeerData, PeerStore } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { withoutPeerId } from './reported-addresses.ts'

/** A metadata key that libp2p writes but never reads. */
const DIAL_FAILURE_KEY = 'last-dial-failure'

export function skipRedundantWrites(store: PeerStore): void {
  const merge = store.merge.bind(store)
  store.merge = async (id, data, options) => {
    // A failed dial must not add an unknown peer to the store. For such a peer `get` throws, and libp2p logs
    // the error.
    if (hasOnlyKey(data, 'metadata') && hasOnlyKey(data.metadata, DIAL_FAILURE_KEY))
      return await store.get(id, options)
    if (hasOnlyKey(data, 'multiaddrs')) {
      const known = await store.get(id, options).catch(() => undefined)
      if (known !== undefined && (data.multiaddrs ?? []).every(address => hasAddress(known, address)))
        return known
    }
    return await merge(id, data, options)
  }
}

function hasAddress({ addresses }: Peer, address: Multiaddr): boolean {
  return addresses.some(({ multiaddr }) => multiaddr.equals(withoutPeerId(address)))
}

function hasOnlyKey(data: PeerData | PeerData['metadata'], key: string): boolean {
  return data !== undefined && Object.keys(data).join() === key
}
