/**
 * Records when each peer was last connected.
 *
 * libp2p stores when it first learned an address, and expires the address some weeks later even if it is still in use. The peer's
 * record is therefore rewritten on every connection.
 */
import type { Libp2p, Peer, PeerId } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'

type Store = Pick<Libp2p, 'peerStore'>

/** The peer metadata key for the last connection time, stored as text in ms since the epoch. */
const LAST_SEEN_KEY = 'p2pnode-met'
/** libp2p's own metadata key, used as a fallback for records written by versions without `LAST_SEEN_KEY`. */
const LAST_DIAL_KEY = 'last-dial-success'
/** The maximum number of stored peers. libp2p reads and decodes all of them regardless of a query's limit, at about 0.15 ms each. */
const MAX_STORED = 2_000

/** @param addresses - the peer's addresses; defaults to the stored ones */
export async function recordConnection(
  host: Store,
  id: PeerId,
  addresses?: readonly Multiaddr[]
): Promise<void> {
  const { protocols, tags, metadata, peerRecordEnvelope, ...known } = await host.peerStore.get(id)
  // `merge` and `patch` keep the timestamps of existing addresses, whereas `save` resets them.
  await host.peerStore.save(id, {
    ...(addresses === undefined ? { addresses: known.addresses } : { multiaddrs: [...addresses] }),
    protocols,
    tags,
    metadata: new Map([...metadata, [LAST_SEEN_KEY, Buffer.from(String(Date.now()))]]),
    ...(peerRecordEnvelope === undefined ? {} : { peerRecordEnvelope })
  })
}

/** Returns up to `count` peers that have addresses, most recently connected first. */
export async function recentPeers(host: Store, count: number): Promise<Peer[]> {
  const peers = await latestFirst(host)
  return peers.filter(({ addresses }) => addresses.length > 0).slice(0, count)
}

/** Trims the peer store to `limit` peers. Peers that never connected are deleted first, then the least recently connected. */
export async function trimPeerStore(host: Store, limit = MAX_STORED): Promise<void> {
  for (const { id } of (await latestFirst(host)).slice(limit)) await host.peerStore.delete(id)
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
  return msOf(metadata.get(LAST_SEEN_KEY) ?? metadata.get(LAST_DIAL_KEY))
}

function msOf(text: Uint8Array | undefined): number {
  return text === undefined ? 0 : Number(Buffer.from(text).toString())
}
