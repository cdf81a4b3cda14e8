/**
 * Tests the error messages for connecting to a wrong address.
 */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { HostContacts } from '../../src/adapters/libp2p/host/contacts.ts'
import { userFacingDialError } from '../../src/adapters/libp2p/host/dial-failure.ts'
import { DialPolicy } from '../../src/adapters/libp2p/host/dial-policy.ts'
import { createHost } from '../../src/adapters/libp2p/host/host.ts'
import { TrafficMeter } from '../../src/adapters/libp2p/host/traffic-meter.ts'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { createNode, type RunningNode } from '../../src/daemon.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import { PEER } from '../support/api-samples.ts'

describe('connect', () => {
  let folder: string
  let ann: RunningNode
  let bob: RunningNode

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-dial-'))
    ann = await start('ann')
    bob = await start('bob')
  })

  after(async () => {
    await ann.stop()
    await bob.stop()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  const start = (name: string): Promise<RunningNode> =>
    createNode({
      data: join(folder, name),
      downloads: join(folder, `${name}-got`),
      listen: ['/ip4/127.0.0.1/tcp/0'],
      lan: false,
      dial: false
    })
  const endpointOf = ({ node }: RunningNode): string =>
    (node.status().addresses[0] as string).replace(/\/p2p\/.*/, '')
  const failure = async (address: string): Promise<string> => {
    const error = await ann.node.connect(address, { signal: AbortSignal.timeout(30_000) }).then(
      () => undefined,
      reason => reason
    )
    assert.ok(error instanceof NodeError, String(error))
    assert.equal(error.fault.code, 'unreachable')
    return error.message
  }

  it('reports whether another service or nothing is listening at the address', async () => {
    const web = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
    await once(web, 'listening')
    const endpoint = `/ip4/127.0.0.1/tcp/${(web.address() as AddressInfo).port}`
    const other = await failure(endpoint)
    web.closeAllConnections()
    web.close()
    await once(web, 'close')
    assert.equal(
      other,
      `cannot connect to ${endpoint}: it is not running p2pnode, or it refused the connection`
    )
    assert.equal(await failure(endpoint), `cannot connect to ${endpoint}: nothing is listening there`)
  })

  it('succeeds although the policy denies a concurrent automatic dial of the same peer', async () => {
    const policy = new DialPolicy({ dial: false, access: undefined })
    const data = await openDataFolder(join(folder, 'host'))
    const host = await createHost({
      privateKey: await generateKeyPair('Ed25519'),
      datastore: data.datastore,
      listen: [],
      strictListen: false,
      dht: false,
      policy,
      traffic: new TrafficMeter(),
      userAgent: 'test'
    })
    await host.start()
    try {
      const contacts = new HostContacts({ host, policy, protocol: '', events: undefined as never })
      const signal = AbortSignal.timeout(30_000)
      const id = peerIdFromString(bob.peerId)
      await host.peerStore.merge(id, { multiaddrs: [multiaddr('/ip4/127.0.0.1/tcp/1')] })
      const [automatic, named] = await Promise.allSettled([
        host.dial(id, { signal }),
        contacts.dial({ address: bob.node.status().addresses[0] }, signal)
      ])
      assert.equal(automatic.status, 'rejected')
      assert.deepEqual(named, { status: 'fulfilled', value: bob.peerId })
    } finally {
      await host.stop()
      await data.close()
    }
  })

  it("explains whether it failed because the address is this node's own, the PeerId does not match, or the peer's address is unknown", async () => {
    assert.match(await failure(endpointOf(ann)), /: that address belongs to this node$/)
    const named = `${endpointOf(bob)}/p2p/${PEER}`
    assert.equal(
      await failure(named),
      `cannot connect to ${named}: the node at that address has a different PeerId`
    )
    assert.match(await failure(`/p2p/${PEER}`), /: its address is not known$/)
  })
})

it("suggests checking the clock when a peer's certificate has expired", () => {
  assert.match(userFacingDialError(new Error('the peer certificate has expired')).message, /check the clock/)
})
