import assert from 'node:assert/strict'
import { assertFindsFile, ifLan, LanNodes, skipWithoutLan, untilNeighbours } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe(`two nodes on a LAN without bootstrap peers${ifLan}`, function () {
  this.timeout(180_000)
  const test = perTest()

  skipWithoutLan()

  it('discover each other and find each other’s files', async () => {
    const net = test.use(await LanNodes.create())
    const first = await net.start(0)
    const second = await net.start(1)
    await untilNeighbours(first, second)
    const { address, path } = (await second.peers())[0] ?? {}
    assert.ok(address?.startsWith(`/ip4/${net.lan.hosts[0]?.address}/tcp/`), address)
    assert.equal(path, 'lan')
    await Promise.all([assertFindsFile(first, second), assertFindsFile(second, first)])
  })
})
