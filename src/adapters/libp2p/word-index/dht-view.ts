/**
 * A diagnostic view of the DHT: this node's routing table, and the results of lookups.
 */
import { hash } from 'node:crypto'
import type { PeerId } from '@libp2p/interface'
import type { SingleKadDHT } from '@libp2p/kad-dht'
import { peerIdFromString } from '@libp2p/peer-id'
import { CID } from 'multiformats/cid'
import type { DhtApi, DhtPeer, DhtTable, Ring } from '../../../node/api/api.ts'
import { badInputError, conflictError } from '../../../node/api/errors.ts'
import { refuseSecrets } from '../../../node/secrets.ts'
import type { Host } from '../host/host.ts'

/** Limit on the peers in one result, because remote nodes can report any number. */
const MAX_PEERS = 20
const DIAL_MS = 3_000

/** The internals of kad-dht's routing table, whose public interface exposes only its size. */
interface Buckets {
  kb: { toIterable(): Iterable<{ peerId: PeerId }> }
}

export class DhtView implements DhtApi {
  readonly #host: Host
  /** This node's position in the Kademlia key space. */
  readonly #id: Buffer
  readonly #isReachable: (peer: string, signal: AbortSignal) => Promise<boolean>

  constructor(host: Host, isReachable: (peer: string, signal: AbortSignal) => Promise<boolean>) {
    this.#isReachable = isReachable
    this.#host = host
    this.#id = hash('sha256', bytesOf(host.peerId), 'buffer')
  }

  table(): DhtTable {
    const peers = this.#knownPeers().sort((a, b) => b.sharedBits - a.sharedBits)
    return { id: this.#id.toString('hex'), mode: this.#host.services.dht?.getMode() ?? 'off', peers }
  }

  async closest(key: string, { signal }: { signal: AbortSignal }): Promise<DhtPeer[]> {
    refuseSecrets('key', key)
    const peers = new Map<string, DhtPeer>()
    for await (const event of this.#dht().getClosestPeers(keyBytes(key), { signal }))
      if (event.name === 'FINAL_PEER' && peers.size < MAX_PEERS)
        peers.set(event.peer.id.toString(), this.#toDhtPeer(event.peer.id))
    return [...peers.values()]
  }

  async providers(cid: string, { signal }: { signal: AbortSignal }): Promise<DhtPeer[]> {
    const peers = new Map<string, DhtPeer>()
    for await (const event of this.#dht().findProviders(parsedCid(cid), { signal }))
      if (event.name === 'PROVIDER')
        for (const { id } of event.providers)
          if (peers.size < MAX_PEERS) peers.set(id.toString(), this.#toDhtPeer(id))
    return [...peers.values()]
  }

  ring(): Ring {
    return this.#ringOf(this.#knownPeers())
  }

  /** A routing table drops a peer that has left only when it needs the space. */
  async reachableRing({ signal }: { signal: AbortSignal }): Promise<Ring> {
    const limit = AbortSignal.any([signal, AbortSignal.timeout(DIAL_MS)])
    const known = this.#knownPeers()
    const answers = await Promise.all(known.map(({ peerId }) => this.#isReachable(peerId, limit)))
    signal.throwIfAborted()

    return this.#ringOf(known.filter((_, i) => answers[i]))
  }

  #ringOf(known: DhtPeer[]): Ring {
    const id = this.#id.toString('hex')
    const all = known.sort((a, b) => (a.id < b.id ? -1 : 1))
    const peers = [...all.filter(peer => peer.id > id), ...all.filter(peer => peer.id < id)]
    return { id, peers, successor: peers[0] ?? null, predecessor: peers.at(-1) ?? null }
  }

  /** Returns the peers that are in the routing table or connected. Without the DHT there is no table. */
  #knownPeers(): DhtPeer[] {
    const { dht } = this.#host.services
    const inTable = dht ? [...(dht.routingTable as unknown as Buckets).kb.toIterable()] : []
    const all = [...inTable.map(({ peerId }) => peerId), ...this.#host.getPeers()]
    const byKey = new Map(all.map(peer => [peer.toString(), peer]))
    byKey.delete(this.#host.peerId.toString())
    return [...byKey.values()].map(peer => this.#toDhtPeer(peer))
  }

  #toDhtPeer(peer: PeerId): DhtPeer {
    const id = hash('sha256', bytesOf(peer), 'buffer')
    return { peerId: peer.toString(), id: id.toString('hex'), sharedBits: sharedBits(id, this.#id) }
  }

  #dht(): SingleKadDHT {
    const { dht } = this.#host.services
    if (dht !== undefined) return dht
    throw conflictError('this node has not joined the DHT, because it was started with --no-dht')
  }
}

function bytesOf(peer: PeerId): Uint8Array {
  return peer.toMultihash().bytes
}

/**
 * Converts a key to bytes: the multihash of a PeerId or cid, as in the DHT, and the UTF-8 bytes of any other
 * text.
 */
function keyBytes(key: string): Uint8Array {
  try {
    return bytesOf(peerIdFromString(key))
  } catch {
    try {
      return CID.parse(key).multihash.bytes
    } catch {
      return Buffer.from(key)
    }
  }
}

function parsedCid(text: string): CID {
  try {
    return CID.parse(text)
  } catch (cause) {
    throw badInputError('cid', `cid: ${JSON.stringify(text.slice(0, 80))} is not a cid`, cause as Error)
  }
}

function sharedBits(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, i) => byte !== b[i])
  return at === -1 ? a.length * 8 : at * 8 + Math.clz32((a[at] as number) ^ (b[at] as number)) - 24
}
