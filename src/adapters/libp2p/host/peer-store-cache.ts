/**
 * Caches the most recently read records of the peer store. Every DHT response and source list reads about
 * twenty, and each uncached read takes a lock, an event-loop tick and a parse of the record.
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
    // Concurrent callers share one read of the peer's record, so that read must not use any one caller's
    // abort signal.
    const record = records.get(key) ?? get(id)
    setMostRecent(records, key, record, MAX_RECORDS)
    try {
      return clonePeer(await abortable(record, options?.signal))
    } catch (error) {
      records.delete(key)
      throw error
    }
  }
  const invalidating =
    <Rest extends unknown[], Result>(write: (id: PeerId, ...rest: Rest) => Promise<Result>) =>
    (id: PeerId, ...rest: Rest): Promise<Result> => {
      // Drops the cached peer record before the write, so that new reads wait for the write. Drops it again
      // afterwards, because `delete` does not block readers, which may cache the old record.
      const invalidate = (): boolean => records.delete(id.toString())
      invalidate()
      return write.call(store, id, ...rest).finally(invalidate)
    }
  store.save = invalidating(store.save)
  store.patch = invalidating(store.patch)
  store.merge = invalidating(store.merge)
  store.delete = invalidating(store.delete)
}

/** Clones a record, because libp2p modifies the records that it reads. */
function clonePeer(peer: Peer): Peer {
  return {
    ...peer,
    addresses: peer.addresses.map(address => ({ ...address })),
    protocols: [...peer.protocols],
    metadata: new Map(peer.metadata),
    tags: new Map(peer.tags)
  }
}
