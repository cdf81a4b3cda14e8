import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { eventually, Testnet } from '../../src/testnet/index.ts'

describe('two nodes on a LAN without bootstrap peers', () => {
  afterEach(() => Testnet.stopAll())

  const start = (lans = [[0, 1]]) => Testnet.start({ nodes: 2, lans, time: 'virtual' })
  const untilPeers = (net: Testnet, count: number, within = 30_000) =>
    eventually(
      async () => {
        for (const node of net.nodes) {
          const neighbours = (await node.peers()).filter(({ neighbour, path }) => neighbour && path === 'lan')
          assert.equal(neighbours.length, count)
        }
      },
      { within }
    )

  it('discover each other and find each other’s files', async () => {
    await using net = await start()
    await untilPeers(net, 1)

    for (const index of [0, 1]) {
      await net.known((await net.shareFile(index, `letter ${index}.txt`)).cid)
      const other = net.node(1 - index)
      const [hit] = (await other.search(`letter ${index}`)).hits
      const { path } = await other.get({ target: hit?.cid as string })
      assert.equal(await readFile(path, 'utf8'), `letter ${index}.txt`)
    }
  })

  it('discover each other after one of them starts without a network', async () => {
    await using net = await start([[0]])
    await net.sleep(20_000)
    await untilPeers(net, 0)

    net.move(1, 0)
    await untilPeers(net, 1, 5_000)
  })

  it('are neighbours again once a pulled cable is plugged back in', async () => {
    await using net = await start()
    await untilPeers(net, 1)
    net.cut(0, 1)
    await untilPeers(net, 0, 60_000)

    await net.sleep(10_000)
    net.restore(0, 1)
    await untilPeers(net, 1)
  })

  const firewalls: Record<string, (net: Testnet) => () => void> = {
    everything: net => {
      net.cut(0, 1)
      return () => net.restore(0, 1)
    },
    dials: net => {
      const refusals = [net.refuseInbound(0), net.refuseInbound(1)]
      return () => refusals.map(refusal => refusal[Symbol.dispose]())
    }
  }
  for (const [blocked, close] of Object.entries(firewalls))
    it(`meet within 30 s after firewalls that blocked ${blocked} for 130 s are opened`, async () => {
      await using net = await start([[0]])
      const open = close(net)
      net.move(1, 0)
      await net.sleep(130_000)
      await untilPeers(net, 0)

      open()
      await untilPeers(net, 1)
    })

  it('rediscover each other after both are killed and restarted in turn with their saved state', async () => {
    await using net = await start()
    await untilPeers(net, 1)
    for (const node of net.nodes) await node.kill()

    assert.deepEqual(await (await net.restart(1)).peers(), [])
    await net.restart(0)
    await untilPeers(net, 1)
  })
})
