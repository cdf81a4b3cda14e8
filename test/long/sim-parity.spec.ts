/**
 * Given the same topology, files and queries, the simulator finds the same files as 60 real nodes over TCP,
 * and counts the same messages as 60 real nodes on the memory transport.
 */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { queryText } from '../../src/sim/query-matches.ts'
import { QueryRun } from '../../src/sim/query-run.ts'
import { AUTO_STRATEGY, type Strategy } from '../../src/sim/strategies.ts'
import { QUERY_CLASSES, sampleQueries } from '../../src/sim/workload.ts'
import { World } from '../../src/sim/world.ts'
import { type Edge, eventually, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { compareCosts, startNetOf, worldOf } from '../network/compare-costs.ts'
import { IS_SOAK } from './soak.ts'

const NODES = 60
const SHARE_NAME = 'shelf'

/** Returns a flood strategy with the limits of real nodes, unlike the floods that the simulator compares. */
function flood(ttl: number): Strategy {
  return { name: `flood of ${ttl} hops`, session: { strategy: 'flood', ttl } }
}

function edgesOf({ graph }: World): Edge[] {
  return Array.from({ length: NODES }, (_, a) =>
    [...graph.neighboursOf(a)].filter(b => a < b).map(b => [a, b] as const)
  ).flat()
}

/** Connects nodes that have no peers yet along `edges`, and waits until each pair are neighbours. */
async function linkAll(net: Testnet, edges: readonly Edge[]): Promise<void> {
  for (const [a, b] of edges) await net.node(b).connect(net.node(a).address)
  for (const [a, b] of edges) {
    const { peerId } = net.node(a)
    const isLinked = async (): Promise<boolean> =>
      (await net.node(b).peers()).some(peer => peer.peerId === peerId && peer.neighbour)
    await eventually(isLinked, { within: 60_000, what: `link between ${a} and ${b}` })
  }
}

/** Writes the files of the corresponding simulated node, and shares them. */
async function shareFiles(world: World, node: TestNode): Promise<void> {
  const files = [...world.library.filesOf(node.index)]
  if (files.length === 0) return
  const folder = join(node.folder, SHARE_NAME)
  await mkdir(folder)
  for (const file of files) {
    const { name } = world.names.entryOf(file, world.library.wordsOf(file))
    await writeFile(join(folder, name), `content of file ${file}`)
  }
  await node.share(folder)
  const isDone = async (): Promise<boolean> => (await node.status()).catalogue.entries === files.length + 1
  await eventually(isDone, { within: 60_000, what: `files of node ${node.index}` })
}

describe('60 real nodes over TCP', () => {
  it('find the same files as the simulator', async () => {
    const world = new World({ nodes: NODES, seed: 21, filesPerNode: 4 })
    const sharers = Array.from({ length: NODES }, (_, node) => world.library.filesOf(node).length)
    // Each shared folder is a catalog entry too.
    const entries = sharers.reduce((sum, files) => sum + (files === 0 ? 0 : files + 1), 0)
    // Link the nodes only after hashing, or each would announce every hashed file to all the others.
    const options = { nodes: NODES, topology: () => [], node: { listen: ['/ip4/127.0.0.1/tcp/0'] } }
    await using net = await Testnet.start(options, async net => {
      await Promise.all(net.nodes.map(node => shareFiles(world, node)))
      await linkAll(net, edgesOf(world))
      await net.caughtUp(entries, 120_000)
    })
    let found = 0
    for (const strategy of [flood(1), flood(2), flood(3), AUTO_STRATEGY]) {
      for (const query of QUERY_CLASSES.flatMap(name => sampleQueries(world, name, 5))) {
        const { rows } = new QueryRun(world, query, strategy).run()
        const text = queryText(query.words)
        const { hits } = await net.node(query.requester).search({ text, ...strategy.session })
        assert.deepEqual(
          hits.map(({ name }) => name).sort(),
          rows.map(({ name }) => name).sort(),
          `${strategy.name}: node ${query.requester} asks for ${text}`
        )
        found += hits.length
      }
    }
    assert.ok(found > 30, `${found} hits in all`)
  })
})

describe('60 real nodes on the memory transport', () => {
  for (const seed of IS_SOAK ? [21, 22] : [21]) {
    it(`send as many messages as the simulator predicts, for every strategy (seed ${seed})`, async () => {
      const world = worldOf({ nodes: NODES, seed, filesPerNode: 4 })
      await using net = await startNetOf(world)
      let hits = 0
      for (const strategy of [...[1, 2, 3, 4, 5, 6, 7].map(flood), AUTO_STRATEGY]) {
        const sent = await compareCosts(world, net, strategy, 3)
        hits += sent.hits ?? 0
      }
      assert.ok(hits > 50, `${hits} frames of hits`)
    })
  }
})
