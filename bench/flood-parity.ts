/**
 * Compares the floods of real nodes in one process with the simulator's, on the topology that the real nodes have formed:
 * `npm run bench -- flood-parity [--nodes 200]`. Fails if reach or messages differ by more than 15 %.
 */

import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { sample, seededRandom } from '../src/base/random.ts'
import { MAX_CHOSEN_NEIGHBOURS } from '../src/node/peers/supervisor.ts'
import type { StageReport } from '../src/search/index.ts'
import { QueryRun } from '../src/sim/query-run.ts'
import { WIDE } from '../src/sim/strategies.ts'
import { Graph } from '../src/sim/topology.ts'
import { drawQueries } from '../src/sim/workload.ts'
import { World } from '../src/sim/world.ts'
import { Testnet } from '../src/testnet/index.ts'
import { at } from './search-figures.ts'

const QUERIES = 5
/** The rates of the links recover, ms. */
const REST_MS = 10_000

export async function main(args: string[]): Promise<void> {
  const nodes = Number(
    parseArgs({ args, options: { nodes: { type: 'string', default: '200' } } }).values.nodes
  )
  await using net = await Testnet.start({ nodes: 0, node: { smallNetwork: 16, cachedEntries: 0 } })
  const chance = seededRandom(1)
  while (net.nodes.length < nodes) await net.add(sample([...net.nodes.keys()], MAX_CHOSEN_NEIGHBOURS, chance))
  // The budget of a flood depends on the number of providers. The index holds no tags, so the default search widens.
  const { library } = new World({ nodes })
  for (const node of net.nodes.filter(({ index }) => library.sizeOf(index) > 0)) {
    const folder = join(node.folder, 'shelf')
    await mkdir(folder)
    await writeFile(join(folder, 'song.mp3'), node.peerId)
    await node.share(folder, { tags: true })
  }
  await sleep(3 * REST_MS)
  const graph = await graphOf(net)
  const degrees = net.nodes.map((_, i) => graph.neighboursOf(i).length)
  console.log(
    `neighbours: ${[0, 0.1, 0.5, 0.9, 1].map(part => at(degrees, part)).join(', ')} (min, p10, median, p90, max)`
  )
  const world = new World({ nodes }, graph)
  const messageRatios: number[] = []
  for (const query of drawQueries(world, 'none', QUERIES)) {
    await sleep(REST_MS)
    const real = floodOf(
      (await net.node(query.asker).search({ text: 'absent', timeoutMs: 30_000 })).done.stages
    )
    const simulated = floodOf(new QueryRun(world, query, WIDE).run().stages)
    console.log(`real ${JSON.stringify(real)}, simulated ${JSON.stringify(simulated)}`)
    assertClose(real.nodes / simulated.nodes)
    assertClose(real.copies / simulated.copies)
    messageRatios.push(real.messages / simulated.messages)
  }
  // Test nodes do not dial. They flood again for each provider that was missed, which only `messages` includes.
  console.log(`messages, median ratio: ${at(messageRatios, 0.5).toFixed(2)}`)
  assertClose(at(messageRatios, 0.5))
}

function floodOf(stages: readonly StageReport[]): { nodes: number; copies: number; messages: number } {
  const { nodes = 0, duplicates = 0, messages = 0 } = stages.find(({ stage }) => stage === 'flood') ?? {}
  return { nodes, copies: nodes + duplicates, messages }
}

function assertClose(ratio: number): void {
  assert.ok(Math.abs(ratio - 1) <= 0.15, `the ratio is ${ratio}`)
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
