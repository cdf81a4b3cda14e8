/** One `forward` function costs the same on real nodes and in the simulator. */
import assert from 'node:assert/strict'
import { type Forward, guardForward } from '../../src/search/index.ts'
import { hash32 } from '../../src/sim/hashed-random.ts'
import { queryText } from '../../src/sim/query-matches.ts'
import { QueryRun } from '../../src/sim/query-run.ts'
import { floodStrategy } from '../../src/sim/strategies.ts'
import { Graph } from '../../src/sim/topology.ts'
import { sampleQueries } from '../../src/sim/workload.ts'
import { World } from '../../src/sim/world.ts'
import { type Edge, Testnet } from '../../src/testnet/index.ts'

const NODES = 100
const FLOODS = 20
const TOLERANCE = 0.15
/** A ring with chords, in which every node has six neighbours. */
const EDGES = Array.from({ length: NODES }, (_, a) =>
  [1, 9, 31].map((step): Edge => [a, (a + step) % NODES])
).flat()

describe('a deterministic forward function', () => {
  afterEach(() => Testnet.stopAll())

  it('causes as many messages on 100 real nodes as in the simulator', async () => {
    // Real and simulated nodes have different PeerIds, so the function ranks neighbours by their node
    // numbers.
    const numbers = new Map<string, number>()
    const forward: Forward = ({ query, neighbours }) => {
      const rank = (peer: string): number =>
        hash32(query.text.length, query.hops, numbers.get(peer) as number)
      return neighbours.toSorted((a, b) => rank(a) - rank(b)).slice(0, 2)
    }

    const world = new World({ nodes: NODES, seed: 21, filesPerNode: 1 }, new Graph(NODES, EDGES.flat()))
    await using net = await Testnet.start({
      nodes: NODES,
      topology: () => EDGES,
      seed: 21,
      link: { delayMs: 40 },
      time: 'virtual',
      node: { forward }
    })
    for (const { index, peerId } of net.nodes)
      numbers.set(peerId, index).set(world.names.peerOf(index), index)

    const strategy = { ...floodStrategy(5), forward: guardForward(forward, assert.fail) }
    const real = { query: 0, report: 0 }
    const simulated = { query: 0, report: 0 }
    const types = ['query', 'report'] as const
    const queries = sampleQueries(world, 'none', FLOODS)
    assert.equal(queries.length, FLOODS)
    for (const query of queries) {
      const { messages } = new QueryRun(world, query, strategy).run().costs
      await net.sleep(1_000)
      const since = performance.now()
      await net.node(query.requester).search({ text: queryText(query.words), ...strategy.session })

      for (const type of types) {
        real[type] += net.trace({ since }).filter(entry => entry.type === type).length
        simulated[type] += messages[type]
      }
    }

    const counts = JSON.stringify({ real, simulated })
    console.log(`      ${counts}`)
    // Two copies at each of five hops are at most 62, and a full flood sends about 500.
    assert.ok(real.query > 20 * FLOODS && real.query <= 62 * FLOODS, counts)
    for (const type of types) assert.ok(Math.abs(real[type] / simulated[type] - 1) <= TOLERANCE, counts)
  })
})
