/**
 * Converts peer keys to libp2p's PeerIds. Results are cached, because parsing one, and libp2p's conversion
 * back to text for each lookup, both need base58 arithmetic.
 */
import type { PeerId } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'

/** Covers a node's connections and contacts, or all nodes of a large test network. */
const MAX_CACHED = 1_024

const cached = new Map<PeerKey, PeerId>()

/** @throws if `peer` is not a PeerId */
export function toPeerId(peer: PeerKey): PeerId {
  const id = cached.get(peer) ?? peerIdFromString(peer)
  setMostRecent(cached, peer, id, MAX_CACHED)
  return id
}
