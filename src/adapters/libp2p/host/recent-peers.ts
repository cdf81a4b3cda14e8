/**
 * Records when each peer was last connected, which of its private addresses have worked, and whether it was a
 * neighbour.
 *
 * libp2p stores when it first learned an address, and expires the address some weeks later even if it is
 * still in use. The peer's record is therefore rewritten on every connection.
 */
import type { Libp2p, Peer, PeerId } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { NeighbourRole } from '../../../node/network/peers/ports.ts'
import { endpointOf } from './dial-policy.ts'

type Store = Pick<Libp2p, 'peerStore'>

/** The peer metadata key for the last connection time, stored as text in ms since the epoch. */
const LAST_SEEN_KEY = 'p2pnode-met'
/** libp2p's own metadata key, used as a fallback for records written by versions without `LAST_SEEN_KEY`. */
const LAST_DIAL_KEY = 'last-dial-success'
/** The peer metadata key for the private addresses that have worked, separated by spaces. */
const PROVEN_KEY = 'p2pnode-proven'
/** The peer metadata key for the `NeighbourRole` of a current or lost neighbour. */
const NEIGHBOUR_KEY = 'p2pnode-neighbour'
/**
 * The maximum number of stored peers. libp2p reads and decodes all of them regardless of a query's limit, at
 * about 0.15 ms each.
 */
const MAX_STORED = 2_000

/** @param update - the peer's addresses, and the proven ones among them; defaults to what is stored */
export async function recordConnection(
  host: Store,
  id: PeerId,
  update?: { addresses: readonly Multiaddr[]; proven: readonly Multiaddr[] }
): Promise<void> {
  const { protocols, tags, metadata, peerRecordEnvelope, ...known } = await host.peerStore.get(id)
  if (update !== undefined) metadata.set(PROVEN_KEY, Buffer.from(update.proven.map(endpointOf).join(' ')))

  // `merge` and `patch` keep the timestamps of existing addresses, whereas `save` resets them.
  await host.peerStore.save(id, {
    ...(update === undefined ? { addresses: known.addresses } : { multiaddrs: [...update.addresses] }),
    protocols,
    tags,
    metadata: new Map([...metadata, [LAST_SEEN_KEY, Buffer.from(String(Date.now()))]]),
    ...(peerRecordEnvelope === undefined ? {} : { peerRecordEnvelope })
  })
}

export function provenAddressesOf({ addresses, metadata }: Peer): Multiaddr[] {
  const proven = textOf(metadata.get(PROVEN_KEY)).split(' ')
  return addresses.map(({ multiaddr }) => multiaddr).filter(address => proven.includes(endpointOf(address)))
}

export async function recordNeighbour(host: Store, id: PeerId, role: NeighbourRole): Promise<void> {
  await host.peerStore.merge(id, { metadata: { [NEIGHBOUR_KEY]: Buffer.from(role) } })
}

export function roleOf({ metadata }: Peer): NeighbourRole {
  const role = textOf(metadata.get(NEIGHBOUR_KEY))
  return role === 'neighbour' || role === 'replacement' ? role : 'none'
}

/** Returns up to `count` peers that have addresses, most recently connected first. */
export async function recentPeers(host: Store, count: number): Promise<Peer[]> {
  const peers = await latestFirst(host)
  return peers.filter(({ addresses }) => addresses.length > 0).slice(0, count)
}

/**
 * Trims the peer store to `limit` peers, and returns them. Peers that never connected are deleted first, then
 * the least recently connected.
 */
export async function trimPeerStore(host: Store, limit = MAX_STORED): Promise<Peer[]> {
  const peers = await latestFirst(host)
  for (const { id } of peers.splice(limit)) await host.peerStore.delete(id)
  return peers
}

/** Deletes a peer's record if the peer has never been connected. */
export async function forgetIfNeverConnected(host: Store, id: PeerId): Promise<void> {
  if ((await host.peerStore.has(id)) && lastSeenAt(await host.peerStore.get(id)) === 0)
    await host.peerStore.delete(id)
}

async function latestFirst(host: Store): Promise<Peer[]> {
  const peers = await host.peerStore.all()
  return peers.sort((a, b) => lastSeenAt(b) - lastSeenAt(a))
}

function lastSeenAt({ metadata }: Peer): number {
  return Number(textOf(metadata.get(LAST_SEEN_KEY) ?? metadata.get(LAST_DIAL_KEY)))
}

function textOf(bytes: Uint8Array = new Uint8Array()): string {
  return Buffer.from(bytes).toString()
}
