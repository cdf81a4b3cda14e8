/**
 * Provider records in the Kademlia DHT.
 */
import type { SingleKadDHT } from '@libp2p/kad-dht'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Datastore } from 'interface-datastore'
import { base32 } from 'multiformats/bases/base32'
import { CID } from 'multiformats/cid'
import * as raw from 'multiformats/codecs/raw'
import * as multihash from 'multiformats/hashes/digest'
import type { PeerKey } from '../../../base/ports.ts'
import type { ContentRouting } from '../../../node/network/word-index/ports.ts'
import type { Host } from '../host/host.ts'
import { PROVIDER_KEY_PREFIX } from '../host/record-quota.ts'
import { storeReportedAddresses } from '../host/reported-addresses.ts'

/** Limit on the providers taken from one response, which any peer can fill. */
const MAX_PROVIDERS = 20
/** Limit on the addresses taken from a peer lookup. */
const MAX_ADDRESSES = 8

export class DhtRecords implements ContentRouting {
  readonly #host: Host
  readonly #dht: SingleKadDHT
  readonly #datastore: Datastore

  /** @param datastore - the host's datastore */
  constructor(host: Host, dht: SingleKadDHT, datastore: Datastore) {
    this.#host = host
    this.#dht = dht
    this.#datastore = datastore
  }

  get isReady(): boolean {
    return this.#dht.routingTable.size > 0
  }

  async provide(cid: string, signal: AbortSignal): Promise<void> {
    let stored = 0
    for await (const event of this.#dht.provide(CID.parse(cid), { signal })) {
      if (event.name === 'PEER_RESPONSE' && event.messageName === 'ADD_PROVIDER') stored++
    }
    if (stored === 0) throw new Error(`no peer stored the provider record of ${cid}`)
  }

  async withdraw(cid: string): Promise<void> {
    await this.#dht.cancelReprovide(CID.parse(cid))
  }

  /**
   * Yields the cids of this node's provider records, from the datastore: kad-dht republishes them all, but
   * has no API to list them.
   */
  async *providedCids(signal: AbortSignal): AsyncGenerator<string> {
    const self = this.#host.peerId.toString()
    for await (const key of this.#datastore.queryKeys({ prefix: PROVIDER_KEY_PREFIX }, { signal })) {
      const parts = key.list()
      if (parts.at(-1) === self) yield cidOf(parts.at(-2) as string)
    }
  }

  async *find(cid: string, signal: AbortSignal): AsyncGenerator<PeerKey> {
    for await (const event of this.#dht.findProviders(CID.parse(cid), { signal })) {
      if (event.name !== 'PROVIDER') continue
      for (const { id, multiaddrs } of event.providers.slice(0, MAX_PROVIDERS)) {
        const peer = id.toString()
        await storeReportedAddresses(
          this.#host,
          { peer, addresses: multiaddrs.map(String) },
          event.from.toString(),
          {
            signal
          }
        )
        yield peer
      }
    }
  }
}

/**
 * Looks up a peer's addresses in the DHT. `from` is the peer that reported them. Returns undefined if the
 * peer is not found.
 */
export async function locateInDht(
  dht: SingleKadDHT,
  peer: PeerKey,
  signal: AbortSignal
): Promise<{ from: PeerKey; addresses: string[] } | undefined> {
  for await (const event of dht.findPeer(peerIdFromString(peer), { signal, useCache: false })) {
    if (event.name !== 'FINAL_PEER') continue
    const addresses = event.peer.multiaddrs.slice(0, MAX_ADDRESSES).map(address => address.toString())
    return { from: event.from.toString(), addresses }
  }
  return undefined
}

function cidOf(hash: string): string {
  return CID.createV1(raw.code, multihash.decode(base32.decode(base32.prefix + hash))).toString()
}
