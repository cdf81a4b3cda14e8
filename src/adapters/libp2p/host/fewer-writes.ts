/**
 * Keeps the library from writing into the peer store what is known, or what nobody reads. It notes the protocol of every stream,
 * so that each ping of each connection made a write on both sides; the addresses of whoever an answer of the DHT names; and the
 * time of every dial that failed.
 */
import type { Peer, PeerData, PeerId, PeerStore } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { withoutPeer } from './told-addresses.ts'

/** A mark that the library sets and does not look at. */
const FAILED = 'last-dial-failure'

export function skipIdleWrites(store: PeerStore, self: PeerId): void {
  const merge = store.merge.bind(store)
  // By the PeerId object of a connection: each of its streams would otherwise read and parse the record.
  const noted = new WeakMap<object, Peer>()
  store.merge = async (id, data, options) => {
    // Our own record is what identify tells peers, and it also loses protocols: a cached copy would hide their return.
    if (id.equals(self)) return await merge(id, data, options)
    const last = isOnly(data, 'protocols') ? noted.get(id) : undefined
    if (last !== undefined && isKnown(last, data)) return last
    // Who is not known does not become so by a dial that fails: this throws, and the library logs it.
    if (isOnly(data, 'metadata') && isOnly(data.metadata, FAILED)) return await store.get(id, options)
    if (isOnly(data, 'protocols') || isOnly(data, 'multiaddrs')) {
      const known = await store.get(id, options).catch(() => undefined)
      if (known !== undefined && isKnown(known, data)) {
        noted.set(id, known)
        return known
      }
    }
    return await merge(id, data, options)
  }
}

function isKnown({ protocols, addresses }: Peer, data: PeerData): boolean {
  const isStored = (address: Multiaddr): boolean =>
    addresses.some(({ multiaddr }) => multiaddr.equals(withoutPeer(address)))
  return (
    (data.protocols ?? []).every(protocol => protocols.includes(protocol)) &&
    (data.multiaddrs ?? []).every(isStored)
  )
}

function isOnly(data: PeerData | PeerData['metadata'], key: string): boolean {
  return data !== undefined && Object.keys(data).join() === key
}
