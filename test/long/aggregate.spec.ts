import assert from 'node:assert/strict'
import { complete, Testnet } from '../../src/testnet/index.ts'
import { aggregateMessagesSent, assertSumsAsLinksAreAdded } from '../network/aggregate-sums.ts'
import { IS_SOAK } from './soak.ts'

const NODES = IS_SOAK ? 60 : 24

describe(`an aggregate query over ${NODES} nodes`, () => {
  it('returns the exact sum with two messages per neighbour link, in a line, a ring, and a ring with chords', () =>
    assertSumsAsLinksAreAdded(NODES, 120_000))

  // The most messages that a network of this size can cause.
  it('returns the exact sum with two messages per neighbour link, in a full mesh @alone', async () => {
    await using net = await Testnet.start({
      nodes: NODES,
      topology: complete,
      node: { maxNeighbours: NODES }
    })
    await Promise.all(net.nodes.map(node => node.addValues(undefined, [`${node.index}.5`])))
    const answer = await net.node(7).aggregate({ op: 'sum', timeoutMs: 120_000 })
    assert.deepEqual(
      [answer.value, answer.nodes, answer.complete],
      [`${(NODES * (NODES - 1)) / 2 + NODES / 2}`, NODES, true],
      JSON.stringify(answer)
    )
    const messages = await aggregateMessagesSent(net)
    assert.equal(net.edges.length, (NODES * (NODES - 1)) / 2)
    assert.equal(messages, 2 * net.edges.length)
    console.log(`      ${net.edges.length} links, ${messages} messages, ${answer.elapsedMs} ms`)
  })
})
