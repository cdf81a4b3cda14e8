/**
 * Compares the simulator's constructed steady state of the catalogs with the state to which real catalogs
 * converge.
 */
import assert from 'node:assert/strict'
import { CACHE_LIMITS, estimateEntryBytes } from '../../../src/catalog/index.ts'
import { KnownProviders } from '../../../src/sim/known-providers.ts'
import type { TopologyName } from '../../../src/sim/options.ts'
import type { Graph } from '../../../src/sim/topology.ts'
import { World } from '../../../src/sim/world.ts'
import { EvolvedCatalogues } from './evolved-catalogues.ts'

const FILES_PER_NODE = 6

/**
 * Asserts that both states agree. From the first hop that does not fit, a cache keeps only some providers,
 * depending on which heads arrive first. There only the entry counts must agree; at closer hops the providers
 * must too.
 */
export function compareCatalogues(options: {
  nodes: number
  topology: TopologyName
  maxEntries: number
}): void {
  const { nodes, topology, maxEntries } = options
  const world = new World({ nodes, topology, seed: 11, filesPerNode: FILES_PER_NODE })
  const limits = { ...CACHE_LIMITS, maxEntries, maxBytes: Number.MAX_SAFE_INTEGER }
  const sizeOf = (node: number): number => world.library.filesOf(node).length
  const entry = (file: number) => world.names.entryOf(file, world.library.wordsOf(file))
  const constructed = new KnownProviders({
    graph: world.graph,
    seed: 5,
    entriesOf: sizeOf,
    bytesPerEntry: estimateEntryBytes([entry(0)]),
    limits
  })
  const evolved = new EvolvedCatalogues(
    world.graph,
    node => Array.from(world.library.filesOf(node), entry),
    limits
  )
  evolved.converge()

  let partialNodes = 0
  for (let node = 0; node < nodes; node++) {
    const hops = hopsFrom(world.graph, node)
    const expected = new Set(constructed.providersCachedBy(node).filter(provider => sizeOf(provider) > 0))
    const actual = evolved.knownTo(node)
    const isLeftOut = (provider: number): boolean =>
      provider !== node && sizeOf(provider) > 0 && !expected.has(provider)
    const firstPartialHop = Math.min(...hops.filter((_, provider) => isLeftOut(provider)))
    const near = (provider: number): boolean => (hops[provider] as number) < firstPartialHop
    assert.deepEqual([...actual].filter(near).sort(), [...expected].filter(near).sort(), `node ${node}`)
    const entries = (of: Set<number>): number => [...of].reduce((sum, provider) => sum + sizeOf(provider), 0)
    const largest = Math.max(...[...expected, ...actual].map(sizeOf))
    // Both caches stop when no further provider fits.
    assert.ok(Math.abs(entries(actual) - entries(expected)) < largest, `node ${node}`)
    // Above the limit on uncached heads, which heads are kept depends on the order in which neighbours send
    // them.
    const heads = constructed.headsAt(node).map(({ provider }) => provider)
    if (nodes <= limits.maxUncachedHeads)
      assert.deepEqual(evolved.censusOf(node).sort(), heads.sort(), `node ${node}`)
    else
      assert.ok(
        evolved.censusOf(node).length >= Math.min(heads.length, limits.maxUncachedHeads),
        `node ${node}`
      )
    if (actual.size < nodes - 1) partialNodes++
  }
  // The test would prove little if every node knew every provider.
  assert.ok(partialNodes > nodes / 2, `${partialNodes} nodes know a part`)
}

function hopsFrom(graph: Graph, from: number): number[] {
  const hops: number[] = []
  hops[from] = 0
  const queue = [from]
  for (const node of queue) {
    for (const peer of graph.neighboursOf(node)) {
      if (hops[peer] !== undefined) continue
      hops[peer] = (hops[node] as number) + 1
      queue.push(peer)
    }
  }
  return hops
}
