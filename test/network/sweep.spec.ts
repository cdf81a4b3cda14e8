import assert from 'node:assert/strict'
import { complete, eventually, line, Testnet } from '../../src/testnet/index.ts'

const NODES = 12

describe('A sweep (a search flood for large networks) among real nodes', function () {
  this.timeout(120_000)

  it('finds a distant file, sends no `report` messages, and delivers the query at most four times to each node beyond two hops @long', async () => {
    await using net = await Testnet.start({
      nodes: NODES,
      time: 'virtual',
      // Nodes 2 and up are all linked. The first two hops end at node 2.
      topology: (nodes, random) => [
        ...line(3, random),
        ...complete(nodes - 2, random).map(([a, b]) => [a + 2, b + 2] as const)
      ],
      node: { smallNetwork: 0, cachedEntries: 0 }
    })
    await net.shareFile(NODES - 1, 'far away.txt')
    await eventually(
      async () => {
        const since = performance.now()
        const { hits } = await net.node(0).search({ text: 'awa*', wide: true })
        const sent = (kind: string) =>
          net.trace({ since }).filter(({ protocol, type }) => protocol.includes('/search/') && type === kind)
        assert.deepEqual(
          hits.map(({ name }) => name),
          ['far away.txt']
        )
        assert.equal(sent('report').length, 0)
        const queriesByNode = Map.groupBy(
          sent('query').filter(({ to }) => to > 2),
          ({ to }) => to
        )
        assert.ok(queriesByNode.size > 0 && queriesByNode.values().every(({ length }) => length <= 4))
      },
      { within: 60_000 }
    )
  })
})
