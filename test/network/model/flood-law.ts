/**
 * Compares explicit floods among real nodes with a breadth-first search of the topology.
 */
import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { type Edge, Testnet } from '../../../src/testnet/index.ts'
import { lopsidedGraph, nodesWithin } from '../../unit/search/flood/virtual-network.ts'

/** Long enough for every rate limit to refill. */
const REST_MS = 10_000

/** @returns the number of floods that were repeated as a full sweep */
export async function checkFloodLaw(seed: number): Promise<number> {
  const random = seededRandom(seed)
  const below = (n: number) => Math.floor(random.next() * n)
  const nodes = 24 + below(12)
  const edges = lopsidedGraph(nodes, random) as Edge[]
  const hasWordIndex = seed % 2 === 0

  await using net = await Testnet.start({
    nodes,
    seed,
    time: 'virtual',
    topology: () => edges,
    node: hasWordIndex ? { smallNetwork: 0 } : {}
  })
  for (const [a, b] of edges) net.setLink(a, b, { delayMs: [2, 10, 40, 150][below(4)] })
  for (let i = 0; i < nodes; i += 1 + below(3)) await net.shareFile(i, `needle ${i}.txt`)
  const providers = await Promise.all(net.nodes.map(async node => (await node.shares()).length > 0))

  let repeated = 0
  for (const [origin, ttl] of [[0, 7], ...[1, 2, 3].map(() => [below(nodes), 1 + below(7)])] as Array<
    [number, number]
  >) {
    await net.sleep(REST_MS)
    const since = performance.now()
    const { hits, done } = await net.node(origin).search({ text: 'needle', strategy: 'flood', ttl })

    const due = nodesWithin(edges, origin, ttl)
    const reached = net.trace({ since }).flatMap(({ type, to }) => (type === 'query' ? to : []))
    const expected = [origin, ...due].flatMap(i => (providers[i] ? `needle ${i}.txt` : []))
    const flood = done.stages.find(({ stage }) => stage === 'flood')!
    const context = `seed ${seed}, TTL ${ttl} from node ${origin}: ${JSON.stringify(done)}`
    assert.deepEqual(new Set(reached).difference(new Set([origin])), due, context)
    assert.deepEqual(hits.map(({ name }) => name).sort(), expected.sort(), context)
    assert.deepEqual([flood.nodes, flood.truncated, flood.limit], [due.size, undefined, undefined], context)

    // A provider beyond the TTL is a gap, but one that has responded never is.
    const named = done.gaps.flatMap(({ peers }) => peers.map(({ peerId }) => peerId))
    assert.ok(!due.values().some(i => named.includes(net.node(i).peerId)), context)
    assert.equal(done.truncated, false, context)
    if (flood.fullSweep) repeated++
  }
  return repeated
}
