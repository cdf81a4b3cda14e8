import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'

describe('Testnet', () => {
  const test = perTest()

  for (const isolation of ['memory', 'process'] as const) {
    it(`keeps partitioned nodes apart until heal(), even across a restart, and aborts get() on a signal (isolation: ${isolation})`, async () => {
      const net = test.use(await Testnet.start({ nodes: 2, isolation, node: { downloadRate: '8KiB' } }))
      const { address } = net.node(0)
      await net.node(0).kill()
      await net.partition([0])
      await net.restart(0)
      assert.equal(net.node(0).address, address)
      await assert.rejects(net.node(1).connect(address), { code: 'unreachable' })
      await assert.rejects(net.node(0).connect(net.node(1).address), { code: 'unreachable' })
      const { cid } = await net.shareFile(0, 'film.bin', randomBytes(4 * 1024 * 1024))

      await net.heal()
      await net.known(cid)
      const stop = new AbortController()
      const reason = new Error('enough')
      const options = { signal: stop.signal, onProgress: () => stop.abort(reason) }
      await assert.rejects(net.node(1).get({ target: cid }, options), reason)
      assert.notEqual((await net.node(1).downloads())[0]?.state, 'paused')
    })
  }

  it('hides files between partitioned nodes, lets a new partition replace the old one, and reconnects a node that was offline during heal()', async () => {
    const net = test.use(await Testnet.start({ nodes: 3, node: { dial: true } }))
    const sizes = (): Promise<number[]> =>
      Promise.all(net.nodes.map(async node => (await node.status()).neighbours))
    const { cid } = await net.shareFile(0, 'early.txt')
    await net.known(cid)
    await net.partition([0], [1, 2])
    assert.deepEqual((await net.node(2).search('early')).hits, [])
    await assert.rejects(net.add([0]), /call heal\(\) first/)
    await assert.rejects(net.partition([0], [0]), /node 0 is listed twice/)
    await assert.rejects(net.partition([3]), /no node 3/)

    await net.partition([0, 1])
    await net.linked()
    await eventually(async () => assert.deepEqual(await sizes(), [1, 1, 0]))

    await net.node(2).stop()
    await net.heal()
    await net.restart(2)
    await net.linked()
    assert.deepEqual(await sizes(), [2, 2, 2])
    await net.known(cid)
    await net.caughtUp(1)
  })

  it('restarts a node on its port, or on a new port when the old port is taken', async () => {
    const net = test.use(await Testnet.start({ nodes: 1, node: { listen: '127.0.0.1:0' } }))
    const { address } = net.node(0)
    assert.equal((await net.restart(0)).address, address)
    await net.node(0).kill()
    const squatter = test.use(createServer().listen(Number(address.split('/')[4]), '127.0.0.1'))
    await once(squatter, 'listening')
    assert.notEqual((await net.restart(0)).address, address)
  })

  it('applies maxNeighbours to a node in its own process', async () => {
    const net = test.use(await Testnet.start({ nodes: 1, isolation: 'process', node: { maxNeighbours: 0 } }))
    const added = await net.add([], { maxNeighbours: 1 })
    await added.connect(net.node(0).address)
    assert.deepEqual(
      (await added.peers()).map(({ neighbour }) => neighbour),
      [false]
    )
  })

  it('lets a node rediscover the files of a peer two hops away after unblocking that peer', async () => {
    const net = test.use(await Testnet.start({ nodes: 3, topology: line }))
    const { cid } = await net.shareFile(0, 'note.txt')
    await net.known(cid)
    await net.node(2).block(net.node(0).peerId)
    assert.equal((await net.node(2).status()).catalogue.entries, 0)
    await net.node(2).unblock(net.node(0).peerId)
    await net.known(cid)
  })

  it('reports the expected and actual state when a wait times out', async () => {
    const net = test.use(await Testnet.start({ nodes: 3, topology: line }))
    await net.node(1).block(net.node(2).peerId)
    await eventually(async () => (await net.node(2).status()).neighbours === 0)
    const { cid } = await net.shareFile(0, 'note.txt')
    await net.known(cid, { nodes: [0, 1] })
    await assert.rejects(
      net.linked({ within: 0 }),
      /link between nodes 1 and 2 .*neighbours of node \d are: no/
    )
    await assert.rejects(
      net.caughtUp(1, 0),
      /expected node 2 to have 1 catalog entries .*: the catalog has 0$/
    )
    await assert.rejects(net.known(cid, { within: 0 }), /node 2 to have baf.*entries: 0, neighbours: 0/)
  })
})

describe('the polling helper eventually()', () => {
  const never = (): Promise<never> => new Promise(() => undefined)

  it('repeats a check until it returns a truthy value, and returns that value', async () => {
    let calls = 0
    assert.equal(await eventually(() => ++calls > 1 && calls), 2)
  })

  it('quotes the source code of a failing check that has no description', async () => {
    await assert.rejects(
      eventually(() => Math.PI > 4, { within: 0 }),
      /expected \(\) => Math.PI > 4 within 0 ms; last result: the check returned false/
    )
  })

  it('abandons a check that never settles', async () => {
    await assert.rejects(eventually(never, { within: 0 }), /the check did not finish/)
  })

  it('ends when its signal aborts', async () => {
    const signal = AbortSignal.timeout(1)
    await assert.rejects(eventually(never, { signal }), { name: 'TimeoutError' })
  })
})
