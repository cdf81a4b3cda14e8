/**
 * Compares the cost of searches among real nodes on the memory transport with their cost in the simulator.
 */
import assert from 'node:assert/strict'
import { seededRandom } from '../../src/base/random.ts'
import type { StageReport } from '../../src/search/index.ts'
import { hash32 } from '../../src/sim/hashed-random.ts'
import { queryText } from '../../src/sim/query-matches.ts'
import { QueryRun } from '../../src/sim/query-run.ts'
import type { Strategy } from '../../src/sim/strategies.ts'
import { Graph } from '../../src/sim/topology.ts'
import { MESSAGE_KINDS } from '../../src/sim/virtual-network.ts'
import { QUERY_CLASSES, sampleQueries } from '../../src/sim/workload.ts'
import { nicknameOf, World } from '../../src/sim/world.ts'
import { encodeSearchMessage, type SearchMessage } from '../../src/wire/search-message.ts'
import type { Edge } from '../unit/search/flood/virtual-network.ts'
import { type SearchOutcome, TimedNet } from './timed-hosts.ts'

/** Returns a simulated network whose neighbour order can be reproduced by connecting real nodes. */
export function worldOf(options: { nodes: number; seed: number; filesPerNode: number }): World {
  const edges = edgesOf(new World(options).graph)
  return new World(options, new Graph(options.nodes, edges.flat()))
}

function edgesOf(graph: Graph): Edge[] {
  return Array.from({ length: graph.nodes }, (_, a) =>
    [...graph.neighboursOf(a)]
      .filter(b => a < b)
      .sort((b, c) => b - c)
      .map(b => [a, b] as const)
  ).flat()
}

/** Starts real nodes with the same links and cached catalogs as the nodes of `world`. */
export async function startNetOf(world: World): Promise<TimedNet> {
  const { library, names } = world
  const { nodes } = world.options
  const all = Array.from({ length: nodes }, (_, node) => node)
  const entriesOf = all.map(node =>
    Array.from(library.filesOf(node), file => names.entryOf(file, library.wordsOf(file)))
  )
  const net: TimedNet = await TimedNet.start({
    nodes,
    edges: edgesOf(world.graph),
    latencyMs: (a, b) => world.latencyMs(a, b),
    randomOf: (node, asker) => seededRandom(hash32(world.saltedSeed('engines'), node, asker)),
    censusOf: node => ({
      own: { files: library.fileCountOf(node), listing: 'whole' },
      providers: world.known.headsAt(node).map(({ provider, isCached, hops, via }) => ({
        peer: net.node(provider).id,
        nickname: nicknameOf(provider),
        seq: 1,
        files: library.fileCountOf(provider),
        listing: 'whole',
        hops,
        via: net.node(via).id,
        cacheStamp: isCached ? 1 : undefined
      })),
      isJoining: false,
      hasHorizon: false
    }),
    has: (node, cid) => (entriesOf[node] ?? []).some(entry => entry.cid === cid)
  })
  for (const [node, { store }] of net.nodes.entries()) {
    for (const provider of all) {
      const entries = entriesOf[provider] ?? []
      if (entries.length === 0 || !world.known.isKnown(node, provider)) continue
      store.putPage(net.node(provider).id, `page of ${provider}`, entries)
    }
  }
  return net
}

/**
 * Runs queries of each class on both networks and compares their costs. Returns the number of messages that
 * the real nodes sent, by kind.
 */
export async function compareCosts(
  world: World,
  net: TimedNet,
  { name, session }: Strategy,
  queriesPerClass: number
): Promise<Record<string, number>> {
  const all: SearchMessage[] = []
  for (const query of QUERY_CLASSES.flatMap(kind => sampleQueries(world, kind, queriesPerClass))) {
    const simulated = new QueryRun(world, query, { name, session }).run()
    const real = await net.search(query.requester, { text: queryText(query.words), ...session })
    compare(`${name}: node ${query.requester} asks for ${queryText(query.words)}`, real, simulated)
    all.push(...real.sent)
  }
  return countByKind(all)
}

function compare(
  what: string,
  { events, sent: all, confirmations, finds }: SearchOutcome,
  simulated: ReturnType<QueryRun['run']>
): void {
  // Real nodes check their deadlines periodically, so a report may arrive just before a ping that the
  // simulator sends.
  const { have, has: _, ping, pong, ...messages } = simulated.costs.messages
  const sent = all.filter(({ type }) => type !== 'ping' && type !== 'pong')
  assert.deepEqual(
    { ...countByKind(sent), have: confirmations, ask: finds, answer: finds },
    { ...messages, have },
    what
  )
  // Confirmations and requests are not sent over neighbour links.
  if (have + finds === 0) {
    const bytes = sent.reduce((sum, message) => sum + framedBytes(message), 0)
    assert.equal(bytes + (ping + pong) * framedBytes({ type: 'ping', nonce: 0 }), simulated.costs.bytes, what)
  }
  const names = events.flatMap(event => (event.type === 'hit' ? [event.name] : []))
  assert.deepEqual(names.toSorted(), simulated.rows.map(({ name }) => name).toSorted(), what)
  const done = events.at(-1)
  assert.ok(done?.type === 'done', what)
  assert.deepEqual(done.stages.map(costOf), simulated.stages.map(costOf), what)
}

/**
 * Returns a stage report without its elapsed time, which differs because real nodes check their deadlines
 * only periodically.
 */
function costOf({ elapsedMs: _, ...cost }: StageReport) {
  return cost
}

function countByKind(sent: readonly SearchMessage[]): Record<string, number> {
  const counts: Record<string, number> = Object.fromEntries(
    MESSAGE_KINDS.filter(kind => !['have', 'has', 'ping', 'pong'].includes(kind)).map(kind => [kind, 0])
  )
  for (const message of sent) {
    const kind = message.type === 'hits' && message.hits.length === 0 ? 'receipt' : message.type
    counts[kind] = (counts[kind] ?? 0) + 1
  }
  return counts
}

/** Returns the size of the encoded message, including its varint length prefix. */
function framedBytes(message: SearchMessage): number {
  const { length } = encodeSearchMessage(message)
  return length + (length < 0x80 ? 1 : length < 0x4000 ? 2 : 3)
}
