import assert from 'node:assert/strict'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import type { Host } from '../../src/adapters/libp2p/host/host.ts'
import { DhtRecords } from '../../src/adapters/libp2p/word-index/dht-records.ts'
import { PEER, peerOf } from '../unit/wire/samples.ts'
import { content, startHost } from './transfer-hosts.ts'

const UNTRUSTED_PEER = peerIdFromString(peerOf(new Uint8Array(32).fill(9)))

describe('a provider record from an untrusted DHT peer', () => {
  it('is stored without its LAN and loopback addresses', async () => {
    const host = await startHost()
    try {
      const provider = peerIdFromString(PEER)
      const advertised = ['/ip4/192.168.7.5/tcp/80', '/ip4/127.0.0.1/tcp/80', '/ip4/8.8.4.4/tcp/4801']
      const dht = {
        async *findProviders() {
          const providers = [{ id: provider, multiaddrs: advertised.map(address => multiaddr(address)) }]
          yield { name: 'PROVIDER', from: UNTRUSTED_PEER, providers }
        }
      }
      const records = new DhtRecords(host as unknown as Host, dht as never, {} as never)
      const found = await Array.fromAsync(records.find(content(5).manifest.root, AbortSignal.timeout(30_000)))
      assert.deepEqual(found, [PEER])
      const { addresses } = await host.peerStore.get(provider)
      assert.deepEqual(
        addresses.map(({ multiaddr: stored }) => `${stored}`),
        [advertised[2]]
      )
    } finally {
      await host.stop()
    }
  })
})
