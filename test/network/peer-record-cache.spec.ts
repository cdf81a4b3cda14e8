import assert from 'node:assert/strict'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { PeerId } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import type { Host } from '../../src/adapters/libp2p/host/host.ts'
import { withOverrides } from '../../src/base/with-overrides.ts'
import { openDatastore, startNodeHost } from '../support/stock-hosts.ts'

describe('the cache of peer records', () => {
  let resources: AsyncDisposableStack
  let host: Host
  let reads: string[]
  let id: PeerId
  const protocols = async () => (await host.peerStore.get(id)).protocols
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

  it('reads a record once, and gives each caller its own copy', async () => {
    ;(await protocols()).push('/modified')
    reads.length = 0
    assert.deepEqual(await protocols(), ['/a'])
    assert.ok(!reads.includes(`/peers/${id.toCID()}`))
  })

  it('keeps a record cached when known addresses are merged again, as after every DHT response', async () => {
    const multiaddrs = [multiaddr(`/ip4/127.0.0.1/tcp/1/p2p/${id}`)]
    await host.peerStore.merge(id, { multiaddrs })
    await protocols()
    reads.length = 0
    await host.peerStore.merge(id, { multiaddrs })
    await protocols()
    assert.ok(!reads.includes(`/peers/${id.toCID()}`))
  })

  it('returns the updated record after every kind of write', async () => {
    const { peerStore } = host
    assert.deepEqual(await protocols(), ['/a'])
    await peerStore.merge(id, { protocols: ['/b'] })
    assert.deepEqual(await protocols(), ['/a', '/b'])
    const [, duringPatch] = await Promise.all([peerStore.patch(id, { protocols: ['/c'] }), protocols()])
    assert.deepEqual(duringPatch, ['/c'])
    await peerStore.save(id, { protocols: ['/d'] })
    assert.deepEqual(await protocols(), ['/d'])
    await Promise.allSettled([peerStore.delete(id), protocols()])
    await assert.rejects(protocols(), { name: 'NotFoundError' })
  })
})
