/**
 * Who is to hold a file: rendezvous hashing. Everybody who knows the candidates comes to the same order of them, and when one
 * leaves, the others keep what they have.
 *
 * Thaler and Ravishankar, "Using Name-Based Mappings to Increase Hit Rates" (1998).
 */
import { hash } from 'node:crypto'
import type { PeerKey } from '../base/ports.ts'
import type { ReplicaOrder } from '../wire/replica-message.ts'

export interface HolderCandidate {
  peer: PeerKey
  /** The /24 or /48 of a stranger; undefined for peers of the LAN, and for those that the owner named. */
  group: string | undefined
}

/** Peers in the order in which they are to hold a file. */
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
 * Those to ask, the first one first. One for each network among strangers: many PeerIds cost nothing, and many networks do.
 *
 * @param taken - groups of those who hold it already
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
