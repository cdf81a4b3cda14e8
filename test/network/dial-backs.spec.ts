/**
 * Tests refused dial-back requests. Accepted ones are tested in long/reachability.spec.ts, where public
 * addresses stay inside the test network.
 */

import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { multiaddr } from '@multiformats/multiaddr'
import { DialPolicy } from '../../src/adapters/libp2p/host/dial-policy.ts'
import { createHost, type Host } from '../../src/adapters/libp2p/host/host.ts'
import { loadIdentity } from '../../src/adapters/libp2p/host/identity.ts'
import { TrafficMeter } from '../../src/adapters/libp2p/host/traffic-meter.ts'
import { DIAL_BACK_PROTOCOL, DialBacks } from '../../src/adapters/libp2p/reach/dial-backs.ts'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { openProtocols } from '../support/open-protocols.ts'

const REFUSED = {
  'a machine of our LAN': ['/ip4/192.168.1.1/tcp/4801'],
  'this machine': ['/ip4/127.0.0.1/tcp/4801'],
  'a name': ['/dns4/example.org/tcp/4801'],
  'a mail server': ['/ip4/5.6.7.8/tcp/25'],
  'two machines': ['/ip4/5.6.7.8/tcp/4801', '/ip4/5.6.7.9/tcp/4801'],
  nobody: []
}

async function startHost(resources: AsyncDisposableStack): Promise<Host> {
  const path = await mkdtemp(join(tmpdir(), 'p2pnode-calls-'))
  resources.defer(() => rm(path, { recursive: true }))
  const folder = await openDataFolder(path)
  resources.defer(() => folder.close())
  const host = await createHost({
    traffic: new TrafficMeter(),
    privateKey: await loadIdentity(join(path, 'key')),
    datastore: folder.datastore,
    listen: ['/ip4/127.0.0.1/tcp/0'],
    strictListen: true,
    dht: false,
    policy: new DialPolicy({ dial: true, access: undefined }),
    userAgent: 'test'
  })
  await host.start()
  resources.defer(async () => await host.stop())
  return host
}

it('a node refuses to dial back private addresses', async () => {
  await using resources = new AsyncDisposableStack()
  const [ann, bob] = [await startHost(resources), await startHost(resources)]
  const strikes: string[] = []
  const rest = { clock: { now: () => 0 }, dial: true }
  const dialled: unknown[] = []
  const watched = {
    getConnections: bob.getConnections.bind(bob),
    dial: (target: unknown) => {
      dialled.push(target)
      return Promise.reject(new Error('not here'))
    }
  }
  await new DialBacks({
    host: watched,
    protocols: openProtocols(bob, peer => strikes.push(peer)),
    ...rest
  }).start()
  const dialBacks = new DialBacks({ host: ann, protocols: openProtocols(ann), ...rest })
  const connection = await ann.dial(bob.getMultiaddrs())
  const { signal } = new AbortController()
  for (const [label, addresses] of Object.entries(REFUSED)) {
    const own = addresses.map(text => multiaddr(text))
    assert.equal(await dialBacks.requestDialBack(connection, own, signal), 'unwilling', label)
  }
  assert.deepEqual(dialled, [])

  const publicAddresses = [multiaddr('/ip4/5.6.7.8/tcp/4801')]
  assert.equal(await dialBacks.requestDialBack(connection, publicAddresses, signal), 'unreachable')
  assert.deepEqual(dialled.map(String), [`/ip4/5.6.7.8/tcp/4801/p2p/${ann.peerId}`])
  assert.equal(await dialBacks.requestDialBack(connection, publicAddresses, signal), 'over-rate')

  const stream = await connection.newStream(DIAL_BACK_PROTOCOL)
  stream.send(Uint8Array.of(2, 255, 255))
  await new Promise(resolve => stream.addEventListener('close', resolve))
  assert.deepEqual(strikes, [ann.peerId.toString()])
})
