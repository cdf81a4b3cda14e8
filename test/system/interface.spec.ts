import assert from 'node:assert/strict'
import { eventually } from '../../src/testnet/index.ts'
import { ifLan, LanNodes, skipWithoutLan } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe(`a node whose chosen adapter is another one${ifLan}`, function () {
  this.timeout(120_000)
  const test = perTest()

  skipWithoutLan()

  it('refuses TCP and WebSocket connections on this one, in both directions', async () => {
    const net = test.use(await LanNodes.create())
    const listen = ['/ip4/0.0.0.0/tcp/4801', '/ip4/0.0.0.0/tcp/4802/ws']
    const nodes = await Promise.all([net.start(0, { listen, interface: ['eth1'] }), net.start(1, { listen })])

    for (const { index } of nodes)
      for (const port of ['4801', '4802/ws'])
        await assert.rejects(nodes[1 - index]!.connect(`/ip4/${net.lan.hosts[index]?.address}/tcp/${port}`))
    assert.deepEqual(await nodes[0].peers(), [])
    assert.doesNotMatch((await nodes[0].status()).addresses.join(), /10\.77/)
  })

  it('is what the doctor advises for a node that listens on one of two adapters', async () => {
    const net = test.use(await LanNodes.create())
    await net.lan.ip(0, 'link', 'add', 'wlan0', 'up', 'type', 'veth', 'peer', 'name', 'air')
    await net.lan.ip(0, 'link', 'set', 'air', 'up')
    await net.lan.ip(0, 'address', 'add', '10.20.0.1/24', 'dev', 'wlan0')
    const node = await net.start(0, { listen: [`${net.lan.hosts[0]?.address}:4801`] })

    await eventually(async () =>
      assert.match(JSON.stringify((await node.cli('doctor')).objects), /on wlan0.*--interface eth0/)
    )

    for (const [name, problem] of [
      ['eth0', /the running node also uses .*wlan0/],
      ['eht0', /no connected network adapter is named eht0.*eth0/]
    ] as const)
      for (const command of [
        ['send', '--web', import.meta.filename],
        ['get', 'notes.txt']
      ]) {
        const result = await node.cli(...command, '--interface', name)
        assert.equal(result.code, 2)
        assert.match(JSON.stringify(result), problem)
      }
  })
})
