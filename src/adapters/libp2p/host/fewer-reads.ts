/**
 * Keeps the latest records of the peer store in memory. Every DHT answer and list of sources reads about twenty of them, and each
 * read otherwise takes a lock, a turn of the event loop, and the parsing of the record.
 */
import type { Peer, PeerId, PeerStore } from '@libp2p/interface'
import { abortable } from '../../../base/abort.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'

const MAX_RECORDS = 64

export function cacheReads(store: PeerStore): void {
  const records = new Map<PeerKey, Promise<Peer>>()
  const get = store.get.bind(store)
  store.get = async (id, options) => {
    options?.signal?.throwIfAborted()
    const key = id.toString()
    // Callers share the read, so it takes the signal of none.
    const record = records.get(key) ?? get(id)
    setMostRecent(records, key, record, MAX_RECORDS)
    try {
      return copyOf(await abortable(record, options?.signal))
    } catch (error) {
      records.delete(key)
      throw error
    }
  }
  const invalidating =
    <Rest extends unknown[], Result>(write: (id: PeerId, ...rest: Rest) => Promise<Result>) =>
    (id: PeerId, ...rest: Rest): Promise<Result> => {
      // Before, so that reads wait for the write. After, because `delete` does not lock readers out.
      const invalidate = (): boolean => records.delete(id.toString())
      invalidate()
      return write.call(store, id, ...rest).finally(invalidate)
    }
  store.save = invalidating(store.save)
  store.patch = invalidating(store.patch)
  store.merge = invalidating(store.merge)
  store.delete = invalidating(store.delete)
}

/** libp2p modifies the records that it reads. */
function copyOf(peer: Peer): Peer {
  return {
    ...peer,
    addresses: peer.addresses.map(address => ({ ...address })),
    protocols: [...peer.protocols],
    metadata: new Map(peer.metadata),
    tags: new Map(peer.tags)
  }
}
