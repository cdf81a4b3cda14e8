import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from '../network/local-nodes.ts'
import { SlowLink } from '../support/slow-link.ts'

describe('a node on a 128 kbit/s network link', () => {
  it('downloads a folder without reconnecting, and disconnects from the provider once the link stops carrying data', async () => {
    await using net = await LocalNodes.onLoopback()
    await net.write('album/large.bin', randomBytes(1_100_000))
    await net.write('album/small.bin', randomBytes(600_000))
    const ana = await net.join('ana')
    await ana.share(net.path('album'))
    const { cid } = await eventually(() => ana.link(net.path('album')), WITHIN)
    await using line = await SlowLink.open(ana.address, 16_000)
    const ben = await net.join('ben', {}, [{ ...ana, address: `${line.address}/p2p/${ana.peerId}` }])
    const connectedAt = (await ben.peers())[0]?.since
    await ben.get({ target: cid, output: net.path('copy') })
    assert.deepEqual(await net.read('copy'), await net.read('album'))
    assert.equal((await ben.peers())[0]?.since, connectedAt)
    line.hold()
    await eventually(async () => (await ben.peers()).length === 0, { within: 60_000 })
  })
})
