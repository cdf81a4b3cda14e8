/**
 * Whom we met, and when last.
 *
 * The library keeps when it first heard of an address, and drops it some weeks after that, however often we met there
 * since. So at every meeting what is known of the peer is written anew.
 */
import type { Libp2p, Peer, PeerId } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'

type Store = Pick<Libp2p, 'peerStore'>

/** In the peer's metadata: ms since the epoch, as text. */
const MET = 'p2pnode-met'
/** The library's own mark, for peers of versions without ours. */
const DIALLED = 'last-dial-success'
/**
 * Peers that are kept. The library reads and decodes all of them, whatever limit a query has, which takes about 0.15 ms for
 * each.
 */
const MAX_STORED = 2_000

/** @param addresses - where it can be reached; by default where it was so far */
export async function recordConnection(
  host: Store,
  id: PeerId,
  addresses?: readonly Multiaddr[]
): Promise<void> {
  const { protocols, tags, metadata, peerRecordEnvelope, ...known } = await host.peerStore.get(id)
  // `merge` and `patch` keep the times of addresses that are there already, `save` does not.
  await host.peerStore.save(id, {
    ...(addresses === undefined ? { addresses: known.addresses } : { multiaddrs: [...addresses] }),
    protocols,
    tags,
    metadata: new Map([...metadata, [MET, Buffer.from(String(Date.now()))]]),
    ...(peerRecordEnvelope === undefined ? {} : { peerRecordEnvelope })
  })
}

/** Up to `count` peers with addresses, whom we met last first. */
export async function recentPeers(host: Store, count: number): Promise<Peer[]> {
  const peers = await latestFirst(host)
  return peers.filter(({ addresses }) => addresses.length > 0).slice(0, count)
}

/** Forgets all but `most`: first those of whom we only heard, then those whom we met longest ago. */
export async function forgetOldest(host: Store, most = MAX_STORED): Promise<void> {
  for (const { id } of (await latestFirst(host)).slice(most)) await host.peerStore.delete(id)
}

/** Forgets one of whom we only heard. */
export async function forgetIfNeverConnected(host: Store, id: PeerId): Promise<void> {
  if ((await host.peerStore.has(id)) && metAt(await host.peerStore.get(id)) === 0)
    await host.peerStore.delete(id)
}

async function latestFirst(host: Store): Promise<Peer[]> {
  const peers = await host.peerStore.all()
  return peers.sort((a, b) => metAt(b) - metAt(a))
}

function metAt({ metadata }: Peer): number {
  return msOf(metadata.get(MET) ?? metadata.get(DIALLED))
}

function msOf(text: Uint8Array | undefined): number {
  return text === undefined ? 0 : Number(Buffer.from(text).toString())
}
