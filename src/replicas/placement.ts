/**
 * Chooses the replica holders of a file by rendezvous hashing. All nodes that know the same candidates
 * compute the same ranking, and when one holder leaves, the other holders keep their replicas.
 *
 * Thaler and Ravishankar, "Using Name-Based Mappings to Increase Hit Rates" (1998).
 */
import { hash } from 'node:crypto'
import type { PeerKey } from '../base/ports.ts'
import type { ReplicaOrder } from '../wire/replica-message.ts'

export interface HolderCandidate {
  peer: PeerKey
  /**
   * The /24 or /48 subnet of an untrusted peer. Undefined for LAN peers and for peers that the user has
   * specified.
   */
  group: string | undefined
}

/** Sorts peers in order of preference as replica holders of a file. */
export function inPlacementOrder<Peer extends { peer: PeerKey }>(
  peers: readonly Peer[],
  { cid, salt }: Pick<ReplicaOrder, 'cid' | 'salt'>
): Peer[] {
  const salted = `${cid} ${Buffer.from(salt).toString('hex')}`
  return peers
    .map(peer => ({ peer, place: hash('sha256', `${salted} ${peer.peer}`) }))
    .sort((a, b) => (a.place < b.place ? -1 : 1))
    .map(({ peer }) => peer)
}

/**
 * Returns the candidates to send replica offers to, best first. At most one untrusted peer is chosen per
 * subnet, because PeerIds are free to create and subnets are not.
 *
 * @param taken - the subnets of the existing holders
 */
export function chooseHolders<Known extends HolderCandidate>(
  order: Pick<ReplicaOrder, 'cid' | 'salt'>,
  candidates: readonly Known[],
  taken: ReadonlySet<string> = new Set()
): Known[] {
  const groups = new Set(taken)
  return inPlacementOrder(candidates, order).filter(({ group }) => {
    if (group === undefined) return true
    const isFree = !groups.has(group)
    groups.add(group)
    return isFree
  })
}
