/**
 * DHT and gossipsub messages that the libraries support and p2pnode never sends.
 */
import assert from 'node:assert/strict'
import { type GossipSub, gossipsub, StrictNoSign } from '@chainsafe/libp2p-gossipsub'
import type { RPC } from '@chainsafe/libp2p-gossipsub/message'
import type { Libp2p, PeerId } from '@libp2p/interface'
import { Record as DhtRecord, kadDHT, MessageType, passthroughMapper, type QueryEvent } from '@libp2p/kad-dht'
import { ping } from '@libp2p/ping'
import { Key } from 'interface-datastore'
import { CID } from 'multiformats/cid'
import * as raw from 'multiformats/codecs/raw'
import { identity } from 'multiformats/hashes/identity'
import { sha256 } from 'multiformats/hashes/sha2'
import { ANNOUNCE_TOPIC, GossipAnnounceTopic } from '../../src/adapters/libp2p/announce/announce-topic.ts'
import { addressFilteringDht } from '../../src/adapters/libp2p/host/address-filtering-dht.ts'
import { DialPolicy } from '../../src/adapters/libp2p/host/dial-policy.ts'
import { DHT_PROTOCOL } from '../../src/adapters/libp2p/host/host.ts'
import { PeerCache } from '../../src/adapters/libp2p/host/peer-cache.ts'
import { PROVIDER_KEY_PREFIX, withRecordQuota } from '../../src/adapters/libp2p/host/record-quota.ts'
import { TrafficMeter } from '../../src/adapters/libp2p/host/traffic-meter.ts'
import { eventually } from '../../src/testnet/index.ts'
import { openDatastore, startNodeHost, startStockHost, storedKeys } from '../support/stock-hosts.ts'

const DHT = { protocol: DHT_PROTOCOL, peerInfoMapper: passthroughMapper, allowQueryWithZeroPeers: true }

interface DhtSender {
  network: { sendRequest(to: PeerId, message: object, options: object): AsyncGenerator<QueryEvent> }
}

interface GossipTables {
  topics: Map<string, unknown>
  mesh: Map<string, unknown>
  fanout: Map<string, unknown>
  backoff: Map<string, unknown>
  iasked: Map<string, number>
  seenCache: { size: number }
  score: { peerStats: Map<string, { topics: object }> }
}

async function cidOf(text: string): Promise<CID> {
  return CID.createV1(raw.code, await sha256.digest(Buffer.from(text)))
}

async function startDhtClient(resources: AsyncDisposableStack, server: Libp2p) {
  const host = await startStockHost(resources, {
    services: { ping: ping(), dht: kadDHT({ ...DHT, clientMode: true }) }
  })
  await host.dial(server.getMultiaddrs())
  const { dht } = host.services
  await eventually(() => (dht as unknown as { routingTable: { size: number } }).routingTable.size === 1)
  return {
    host,
    dht,
    self: { id: host.peerId.toMultihash().bytes, multiaddrs: host.getMultiaddrs().map(({ bytes }) => bytes) },
    /** Resolves with the last event: a response, or the error of a reset stream. */
    async request(message: object): Promise<QueryEvent | undefined> {
      const options = { signal: AbortSignal.timeout(30_000), path: {} }
      const { network } = dht as unknown as DhtSender
      return (await Array.fromAsync(network.sendRequest(server.peerId, message, options))).at(-1)
    }
  }
}

describe('the DHT server', () => {
  it('refuses PUT_VALUE, GET_VALUE and PING, and stores nothing', async () => {
    await using resources = new AsyncDisposableStack()
    const datastore = await openDatastore(resources)
    const client = await startDhtClient(resources, await startNodeHost(resources, datastore))
    const key = Buffer.from('/constructor/a')
    const record = new DhtRecord(key, new Uint8Array(1_000), new Date()).serialize()
    for (const type of [MessageType.PUT_VALUE, MessageType.GET_VALUE, MessageType.PING]) {
      const response = await client.request({ type, key, record })
      assert.deepEqual(await storedKeys(datastore, '/dht'), [], type)
      assert.equal(response?.name, 'QUERY_ERROR', type)
    }
    assert.equal((await client.request({ type: MessageType.FIND_NODE, key }))?.name, 'PEER_RESPONSE')
  })

  it('refuses a provider record whose key is not a sha2-256 hash, or that has several providers', async () => {
    await using resources = new AsyncDisposableStack()
    const datastore = await openDatastore(resources)
    const { self, request } = await startDhtClient(resources, await startNodeHost(resources, datastore))
    for (const message of [
      { key: CID.createV1(raw.code, identity.digest(new Uint8Array(10_000))).bytes, providers: [self] },
      { key: (await cidOf('a')).multihash.bytes, providers: [self, self] }
    ]) {
      const response = await request({ type: MessageType.ADD_PROVIDER, ...message })
      assert.equal((await storedKeys(datastore, '/dht')).length, 0)
      assert.equal(response?.name, 'QUERY_ERROR')
    }
  })

  it('keeps the newest provider records within its limit, and all records of its own node', async () => {
    await using resources = new AsyncDisposableStack()
    const datastore = await openDatastore(resources)
    const cache = new PeerCache()
    const server = await startStockHost(resources, {
      datastore,
      metrics: () => new TrafficMeter(),
      services: {
        ping: ping(),
        cache: cache.service,
        dht: addressFilteringDht(
          { ...DHT, clientMode: false },
          new DialPolicy({ dial: true, access: undefined }),
          cache,
          2
        )
      }
    })
    await Array.fromAsync(server.services.dht.provide(await cidOf('own')))
    const { host, dht, request } = await startDhtClient(resources, server)
    const providers = async (text: string): Promise<string[]> => {
      const response = await request({
        type: MessageType.GET_PROVIDERS,
        key: (await cidOf(text)).multihash.bytes
      })
      return response?.name === 'PEER_RESPONSE'
        ? response.providers.map(({ id }) => `${id}`)
        : assert.fail('no answer')
    }
    for (const text of ['a', 'b', 'c']) {
      await Array.fromAsync(dht.provide(await cidOf(text)))
      await eventually(async () => assert.deepEqual(await providers(text), [`${host.peerId}`]))
    }
    await eventually(async () => assert.deepEqual(await providers('a'), []))
    const owners = (await storedKeys(datastore, '/dht')).map(key => key.split('/').at(-1))
    assert.deepEqual(owners.sort(), [host.peerId, host.peerId, server.peerId].map(String).sort())
  })

  it('counts provider records stored before a restart towards its limit, but not deleted ones', async () => {
    await using resources = new AsyncDisposableStack()
    const datastore = await openDatastore(resources)
    const key = (hash: string, peer = 'other'): Key => new Key(`${PROVIDER_KEY_PREFIX}/${hash}/${peer}`)
    const time = Uint8Array.of(1)
    for (const old of [key('a', 'self'), key('b'), key('c'), key('d')]) await datastore.put(old, time)
    const bounded = withRecordQuota(datastore, { self: 'self', max: 2, networkOf: () => 'lan' })
    await bounded.put(key('e'), time)
    await bounded.delete(key('e'))
    await bounded.put(key('f'), time)
    assert.deepEqual(await storedKeys(datastore, '/dht'), [key('a', 'self'), key('d'), key('f')].map(String))
  })
})

describe('gossipsub', () => {
  it('ignores other topics in messages, subscriptions and control messages', async () => {
    await using resources = new AsyncDisposableStack()
    const pristine = Object.getOwnPropertyNames(Object.prototype)
    const added = (): string[] =>
      Object.getOwnPropertyNames(Object.prototype).filter(name => !pristine.includes(name))
    resources.defer(() => {
      for (const name of added()) Reflect.deleteProperty(Object.prototype, name)
    })
    const node = await startNodeHost(resources, await openDatastore(resources))
    const received = Promise.withResolvers<void>()
    new GossipAnnounceTopic(node.services.pubsub).onAnnouncement(async () => {
      received.resolve()
      return 'ignore'
    })
    const peer = await startStockHost(resources, {
      services: { pubsub: gossipsub({ globalSignaturePolicy: StrictNoSign }) }
    })
    const sender = peer.services.pubsub as GossipSub & {
      streamsOutbound: Map<string, unknown>
      sendRpc(to: string, rpc: RPC): boolean
    }
    await peer.dial(node.getMultiaddrs())
    const to = node.peerId.toString()
    await eventually(() => sender.streamsOutbound.has(to) && node.services.pubsub.getPeers().length === 1)

    for (const topic of ['__proto__', 'constructor', 'toString', '/other/1']) {
      const messageIDs = [Buffer.from(topic)]
      sender.sendRpc(to, {
        subscriptions: [{ topic, subscribe: true }],
        messages: [
          { topic, data: Buffer.from(`valid ${topic}`) },
          { topic, data: Buffer.from(`invalid ${topic}`), seqno: new Uint8Array(8) }
        ],
        control: {
          graft: [{ topicID: topic }],
          prune: [{ topicID: topic, peers: [], backoff: 60 }],
          ihave: [{ topicID: topic, messageIDs }],
          iwant: [],
          idontwant: []
        }
      })
    }
    // The stream is ordered, so everything above has been handled when this message arrives.
    sender.sendRpc(to, {
      subscriptions: [],
      messages: [{ topic: ANNOUNCE_TOPIC, data: Buffer.from('last') }]
    })
    await received.promise

    assert.deepEqual(added(), [])
    const tables = node.services.pubsub as unknown as GossipTables
    const scored = [...tables.score.peerStats.values()].flatMap(({ topics }) => Object.keys(topics))
    const named = [tables.topics, tables.mesh, tables.fanout, tables.backoff].flatMap(map => [...map.keys()])
    assert.deepEqual(new Set([...named, ...scored]), new Set([ANNOUNCE_TOPIC]))
    assert.equal(tables.iasked.size, 0)
    assert.equal(tables.seenCache.size, 1)
  })
})
