/**
 * Skips two kinds of merges into the peer store. The library would write the time of every failed dial. It also merges the
 * addresses of every peer that a DHT answer names: known ones cause no write, but each takes a lock and a read, and evicts the
 * record from the cache of fewer-reads.ts.
 */
import type { Peer, PeerData, PeerStore } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { withoutPeer } from './reported-addresses.ts'

/** A mark that the library sets and does not look at. */
const FAILED = 'last-dial-failure'

export function skipIdleWrites(store: PeerStore): void {
  const merge = store.merge.bind(store)
  store.merge = async (id, data, options) => {
    // Who is not known does not become so by a dial that fails: this throws, and the library logs it.
    if (isOnly(data, 'metadata') && isOnly(data.metadata, FAILED)) return await store.get(id, options)
    if (isOnly(data, 'multiaddrs')) {
      const known = await store.get(id, options).catch(() => undefined)
      if (known !== undefined && (data.multiaddrs ?? []).every(address => hasAddress(known, address)))
        return known
    }
    return await merge(id, data, options)
  }
}

function hasAddress({ addresses }: Peer, address: Multiaddr): boolean {
  return addresses.some(({ multiaddr }) => multiaddr.equals(withoutPeer(address)))
}

function isOnly(data: PeerData | PeerData['metadata'], key: string): boolean {
  return data !== undefined && Object.keys(data).join() === key
}
