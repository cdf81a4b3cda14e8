import assert from 'node:assert/strict'
import {
  assertDiscovery,
  assertFindsFile,
  crowdCost,
  ifLan,
  LanNodes,
  skipWithoutLan,
  untilNeighbours
} from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe(`two nodes on a LAN without bootstrap peers${ifLan}`, function () {
  this.timeout(180_000)
  const test = perTest()

  skipWithoutLan()

  it('discover each other with only link-local addresses', async () => {
    const net = test.use(await LanNodes.create({ addresses: () => [] }))
    await assertDiscovery(net, /^\/ip6(zone\/eth0\/ip6)?\/fe80:/)
  })

  it('send an mDNS goodbye when they stop (RFC 6762, section 10.1)', async () => {
    assert.equal((await crowdCost(2, 1)).goodbyes, 1)
  })

  it('discover each other after one of them starts with its cable unplugged', async () => {
    const net = test.use(await LanNodes.create())
    await net.lan.cable(1, 'down')
    const [first, second] = [await net.start(0), await net.start(1)]
    assert.deepEqual(await second.peers(), [])
    await net.lan.cable(1, 'up')
    const pluggedAt = Date.now()
    await untilNeighbours(first, second)
    console.log(`      neighbours ${Date.now() - pluggedAt} ms after the plug`)
    await Promise.all([assertFindsFile(first, second), assertFindsFile(second, first)])
  })
})
