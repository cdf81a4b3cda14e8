import assert from 'node:assert/strict'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { PeerDiscovery, PeerId } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import type { Host } from '../../src/adapters/libp2p/host/host.ts'
import { withOverrides } from '../../src/base/with-overrides.ts'
import { eventually } from '../../src/testnet/index.ts'
import { openDatastore, startNodeHost } from '../support/stock-hosts.ts'

describe('the cache of peer records', () => {
  let resources: AsyncDisposableStack
  let host: Host
  let reads: string[]
  let id: PeerId
  const protocols = async () => (await host.services.p2pnodePeerCache.get(id)).protocols
  beforeEach(async () => {
    resources = new AsyncDisposableStack()
    reads = []
    const datastore = await openDatastore(resources)
    const counting = withOverrides(datastore, {
      get(key, options) {
        reads.push(String(key))
        return datastore.get(key, options)
      }
    })
    host = await startNodeHost(resources, counting)
    id = peerIdFromPrivateKey(await generateKeyPair('Ed25519'))
    await host.peerStore.save(id, { protocols: ['/a'] })
  })
  afterEach(() => resources.disposeAsync())

  it('reads a record once', async () => {
    await protocols()
    reads.length = 0

    assert.deepEqual(await protocols(), ['/a'])
    assert.ok(!reads.includes(`/peers/${id.toCID()}`))
  })

  it('spares the store a peer that the DHT discovers again, unless its record was deleted', async () => {
    const dht = host.services.dht as unknown as PeerDiscovery
    const discover = () => dht.safeDispatchEvent('peer', { detail: { id, multiaddrs: [] } })
    discover()
    // Waits for the merge, which holds the record's lock.
    await host.peerStore.merge(id, {})
    reads.length = 0

    discover()
    await host.peerStore.merge(id, {})
    assert.equal(reads.filter(key => key === `/peers/${id.toCID()}`).length, 1)

    await host.peerStore.delete(id)
    discover()
    await eventually(() => host.peerStore.has(id))
  })

  it('returns the updated record after every kind of write', async () => {
    const { peerStore } = host
    assert.deepEqual(await protocols(), ['/a'])

    await peerStore.merge(id, { protocols: ['/b'] })
    assert.deepEqual(await protocols(), ['/a', '/b'])
    await Promise.all([peerStore.patch(id, { protocols: ['/c'] }), protocols()])
    assert.deepEqual(await protocols(), ['/c'])
    await peerStore.save(id, { protocols: ['/d'] })
    assert.deepEqual(await protocols(), ['/d'])
    await Promise.allSettled([peerStore.delete(id), protocols()])
    await assert.rejects(protocols(), { name: 'NotFoundError' })
  })

  it('does not keep the tags of the peer store from expiring', async () => {
    await host.peerStore.merge(id, { tags: { brief: { value: 1, ttl: 300 } } })
    await protocols()

    await eventually(async () => !(await host.peerStore.get(id)).tags.has('brief'))
  })
})
