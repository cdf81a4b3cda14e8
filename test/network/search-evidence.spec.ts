import assert from 'node:assert/strict'
import { searchCoverageLine } from '../../src/cli/render/coverage.ts'
import { line, Testnet, type TestnetOptions } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'

const HOUR = 3_600_000
const shifted = (ms: number) => ({ clock: { now: () => Date.now() + ms } })

describe('a default search', () => {
  const test = perTest()

  /** Starts a network in which every node shares one essay. */
  async function withEssays(options: TestnetOptions): Promise<Testnet> {
    const net = test.use(await Testnet.start({ time: 'virtual', ...options }))
    for (const { index } of net.nodes) await net.shareFile(index, `essay ${index}.txt`)
    await net.sleep(15_000)
    return net
  }

  for (const hours of [-24, -1, 1, 24])
    it(`finds every file of five connected nodes if one clock is ${hours} h off`, async () => {
      const net = await withEssays({ nodes: 5, node: i => (i === 2 ? shifted(hours * HOUR) : {}) })
      for (const node of net.nodes) {
        const { hits, done } = await node.search('essay')
        assert.deepEqual([node.index, hits.length, done.gaps], [node.index, 5, []])
      }

      const effect = hours < 0 ? /behind .* searches are slower/ : /ahead of .* only directly connected nodes/
      assert.match((await net.node(2).status()).warnings.join(), effect)
    })

  it('finds every file from the end of a line of four if the clock there is behind', async () => {
    const net = await withEssays({ nodes: 4, topology: line, node: i => (i === 3 ? shifted(-HOUR) : {}) })
    assert.equal((await net.node(3).search('essay')).hits.length, 4)

    assert.equal((await net.node(3).search({ text: 'essay', from: 'node0' })).hits.length, 1)

    await net.node(0).kill()
    const { hits, done } = await net.node(3).search('essay')
    assert.equal(hits.length, 3)
    assert.partialDeepStrictEqual(done.gaps, [{ reason: 'unreachable', peers: [{ nickname: 'node0' }] }])
  })

  it('reports a gap as soon as no neighbour answers its flood', async () => {
    const net = await withEssays({ nodes: 3 })
    net.cut(0, [1, 2])
    await net.shareFile(1, 'exam.txt')

    for (let i = 0; i < 2; i++)
      assert.partialDeepStrictEqual((await net.node(0).search('exam')).done.gaps, [{ reason: 'unreachable' }])
  })

  it('reports a gap while the node has no neighbour, but knows a provider or a bootstrap address', async () => {
    const net = await withEssays({ nodes: 2 })
    net.cut(0, 1)
    await net.sleep(60_000)
    const bootstrapped = await net.add([], { bootstrap: ['/memory/nobody'] })
    const aloneOnPurpose = await net.add([], { bootstrap: ['/memory/nobody'], maxNeighbours: 0 })
    const first = await net.add([])
    await net.sleep(31_000)

    for (const node of [net.node(0), bootstrapped]) {
      const { done } = await node.search('essay')
      assert.deepEqual(done.gaps, [{ reason: 'unreachable', count: 0, peers: [] }])
      assert.match(
        searchCoverageLine(done, { text: 'essay' }),
        /not connected to the network: run p2pnode doctor/
      )
    }
    for (const node of [aloneOnPurpose, first]) assert.deepEqual((await node.search('essay')).done.gaps, [])
  })
})
