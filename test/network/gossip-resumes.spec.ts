import assert from 'node:assert/strict'
import { multiaddr } from '@multiformats/multiaddr'
import { Testnet } from '../../src/testnet/index.ts'

describe('gossip', () => {
  it('continues on a second connection when the first one closes', async () => {
    await using net = await Testnet.start({ nodes: 2, time: 'virtual' })
    const { libp2p } = net.node(1)
    await net.sleep(2_000)
    const [first] = libp2p.getConnections()
    await libp2p.dial(multiaddr(net.node(0).address), { force: true })
    await net.sleep(2_000)
    first?.abort(new Error('the connection was reset'))
    await net.sleep(10_000)

    const since = performance.now()
    for (const i of [0, 1]) await net.shareFile(i, `note ${i}.txt`)
    await net.sleep(2_000)
    const senders = net.trace({ since }).flatMap(({ type, from }) => (type === 'publish' ? from : []))
    assert.deepEqual(new Set(senders), new Set([0, 1]))
  })
})
