/**
 * Compares the sweeps of real nodes in one process with the simulator's, on the topology that the real nodes
 * have formed: `npm run bench -- flood-parity [--nodes 300]`. Fails if the number of nodes reached or of
 * query messages differs by more than 15 %. The real nodes share nothing, and so send no receipts: exchanging
 * 300 catalogs in one process takes too long.
 */

import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { sample, seededRandom } from '../src/base/random.ts'
import { TARGET_NEIGHBOURS } from '../src/node/network/discovery/overlay-plan.ts'
import { QueryRun } from '../src/sim/query-run.ts'
import { WIDE_STRATEGY } from '../src/sim/strategies.ts'
import { Graph } from '../src/sim/topology.ts'
import { sampleQueries } from '../src/sim/workload.ts'
import { World } from '../src/sim/world.ts'
import { Testnet } from '../src/testnet/index.ts'
import { percentile } from './search-stats.ts'

const QUERIES = 5
/** A threshold of zero peers, so that every network counts as large. */
const SMALL_NETWORK = 0
/** The time for the links' rate limits to recover, in ms. */
const RECOVERY_MS = 10_000

/**
 * `copies` counts query messages. `messages` counts all messages on the search links, except pings and pongs.
 */
type SweepCounts = Record<'nodes' | 'copies' | 'messages', number>

export async function main(args: string[]): Promise<void> {
  const nodes = Number(
    parseArgs({ args, options: { nodes: { type: 'string', default: '300' } } }).values.nodes
  )
  await using net = await Testnet.start({ nodes: 0, node: { smallNetwork: SMALL_NETWORK, cachedEntries: 0 } })
  const random = seededRandom(1)
  while (net.nodes.length < nodes) {
    await net.add(sample([...net.nodes.keys()], TARGET_NEIGHBOURS, random))
    if (net.nodes.length % 50 === 0)
      console.log(`${net.nodes.length} nodes after ${process.uptime().toFixed(0)} s`)
  }
  await sleep(3 * RECOVERY_MS)
  const graph = await graphOf(net)
  const degrees = net.nodes.map((_, i) => graph.neighboursOf(i).length)
  console.log(
    `neighbours: ${[0, 0.1, 0.5, 0.9, 1].map(part => percentile(degrees, part)).join(', ')} (min, p10, median, p90, max)`
  )
  const world = new World({ nodes }, graph)
  const ratios: number[] = []
  for (const query of sampleQueries(world, 'none', QUERIES)) {
    const real = await measure(net, query.requester)
    const { costs, nodesReached } = new QueryRun(world, query, {
      ...WIDE_STRATEGY,
      smallNetwork: SMALL_NETWORK
    }).run()
    const { query: copies, hits, receipt, report } = costs.messages
    const simulated: SweepCounts = { nodes: nodesReached, copies, messages: copies + hits + receipt + report }
    console.log(`real ${JSON.stringify(real)}, simulated ${JSON.stringify(simulated)}`)
    ratios.push(real.nodes / simulated.nodes, real.copies / simulated.copies)
  }
  for (const ratio of ratios) assert.ok(Math.abs(ratio - 1) <= 0.15, `the ratio is ${ratio}`)
}

/** Runs a sweep and counts its messages in the network trace, because a sweep has no cost report. */
async function measure(net: Testnet, requester: number): Promise<SweepCounts> {
  const since = performance.now()
  await net.node(requester).search({ text: 'absent', wide: true, timeoutMs: 30_000 })
  await sleep(RECOVERY_MS)
  const messages = net
    .trace({ since })
    .filter(({ protocol, type }) => protocol.includes('/search/') && type !== 'ping' && type !== 'pong')
  const copies = messages.filter(({ type }) => type === 'query')
  return {
    nodes: new Set([requester, ...copies.map(({ to }) => to)]).size,
    copies: copies.length,
    messages: messages.length
  }
}

async function graphOf({ nodes }: Testnet): Promise<Graph> {
  const numbers = new Map(nodes.map(({ peerId }, i) => [peerId, i]))
  const edges: number[] = []
  for (const [a, node] of nodes.entries())
    for (const { peerId, neighbour } of await node.peers()) {
      const b = numbers.get(peerId) ?? -1
      if (neighbour && a < b) edges.push(a, b)
    }
  return new Graph(nodes.length, edges)
}
