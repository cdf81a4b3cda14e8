import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { TARGET_NEIGHBOURS } from '../../../src/node/network/discovery/overlay-plan.ts'
import {
  DEFAULT_RELAY_BYTES,
  MAX_PUBLIC_NEIGHBOURS,
  MAX_RESERVATIONS,
  RESERVATIONS_PER_CLIENT
} from '../../../src/reach/limits.ts'
import { INDEX_RECORD_LIMITS } from '../../../src/search/word-index/index.ts'
import { NatNetwork } from '../../../src/sim/nat-network.ts'
import { QueryMatches } from '../../../src/sim/query-matches.ts'
import { RequestSimulator } from '../../../src/sim/request-simulator.ts'
import { Routers, type RouterType } from '../../../src/sim/routers.ts'
import { Routes } from '../../../src/sim/routes.ts'
import { VirtualNetwork } from '../../../src/sim/virtual-network.ts'
import { World } from '../../../src/sim/world.ts'

function aNetwork(nodes: number, nat: number): NatNetwork {
  return new NatNetwork(nodes, new Routers({ nodes, nat, seed: 1 }), seededRandom(1))
}

describe('a virtual network with NAT', () => {
  it('links each NATed node to as many public nodes as a real node dials, with relay reservations on some of them', () => {
    const network = aNetwork(500, 0.8)
    assert.equal(network.natNodes.length, 400)
    for (const client of network.natNodes) {
      const neighbours = [...network.graph.neighboursOf(client)]
      const relays = network.reservationsOf(client)
      assert.equal(new Set(neighbours).size, TARGET_NEIGHBOURS)
      assert.ok(neighbours.every(node => network.routers.isPublic(node)))
      assert.equal(relays.length, RESERVATIONS_PER_CLIENT)
      assert.ok(relays.every(relay => neighbours.includes(relay)))
    }
  })

  it('fills the only public node to its neighbour and relay reservation limits, with every neighbour from a different network', () => {
    const network = aNetwork(400, 0.999)
    const { graph, natNodes, routers } = network
    assert.deepEqual(network.publicNodes, [0])
    assert.equal(graph.neighboursOf(0).length, MAX_PUBLIC_NEIGHBOURS)
    assert.equal(network.reservationsOf(0).length, MAX_RESERVATIONS)
    assert.equal(
      natNodes.filter(client => network.reservationsOf(client).length > 0).length,
      MAX_RESERVATIONS
    )
    const networks = new Set(Array.from(graph.neighboursOf(0), client => routers.networkOf(client)))
    assert.equal(networks.size, MAX_PUBLIC_NEIGHBOURS)
  })
})

describe('NAT traversal in the simulator', () => {
  const world = new World({ nodes: 1_000, filesPerNode: 1, nat: 0.8, sessionMs: 3_600_000 })
  const nat = world.nat as NatNetwork
  const all = [...nat.publicNodes, ...nat.natNodes]

  /**
   * Picks two nodes without a link or a common neighbour. The requester has the provider's current addresses
   * unless `ageMs` is given.
   */
  function aPair(
    from: RouterType,
    to: RouterType,
    ageMs = 0
  ): { asker: number; provider: number; routes: Routes } {
    const asker = all.find(node => nat.routers.routerOf(node) === from) as number
    const near = new Set([asker, ...world.graph.neighboursOf(asker)])
    const provider = all.find(
      node =>
        nat.routers.routerOf(node) === to &&
        ![node, ...world.graph.neighboursOf(node)].some(each => near.has(each))
    ) as number
    const routes = new Routes(world, nat, asker)
    routes.recordAddressAge(provider, ageMs)
    return { asker, provider, routes }
  }

  for (const [from, to, path] of [
    ['symmetric', 'none', 'direct'],
    ['symmetric', 'mapping', 'direct'],
    ['none', 'symmetric', 'direct'],
    ['mapping', 'symmetric', 'direct'],
    ['punchable', 'punchable', 'direct'],
    ['punchable', 'symmetric', 'relayed'],
    ['symmetric', 'punchable', 'relayed']
  ] as const) {
    it(`yields the path type "${path}" for a requester with NAT type "${from}" and a provider with NAT type "${to}"`, () => {
      const { provider, routes } = aPair(from, to)
      assert.equal(routes.pathTo(provider, 1_000_000), path)
    })
  }

  it("finds no path to a provider that needs a relay if the file exceeds the relay's quota", () => {
    const { provider, routes } = aPair('symmetric', 'symmetric')
    assert.equal(routes.pathTo(provider, DEFAULT_RELAY_BYTES / 2), 'none')
  })

  it("finds no path to a provider whose known relays have all left, until the requester learns the provider's current addresses", () => {
    const { provider, routes } = aPair('none', 'punchable', Number.MAX_VALUE)
    assert.equal(routes.pathTo(provider, 1), 'none')
    routes.recordAddressAge(provider, 0)
    assert.equal(routes.pathTo(provider, 1), 'direct')
  })

  it('charges a relayed request two dials, two messages and more time than a direct request', () => {
    const { asker, provider, routes } = aPair('punchable', 'punchable')
    const [direct, relayed] = [undefined, routes].map(known => {
      const network = new VirtualNetwork({ world, nodeAt: () => undefined, onEngineEvent: () => {} })
      new RequestSimulator(world, network, asker, known).send('have', provider, 45, () => {})
      network.run()
      return { counts: [network.costs.dials, network.costs.messages.have], ms: network.now }
    })
    assert.deepEqual(
      [direct?.counts, relayed?.counts],
      [
        [1, 1],
        [2, 2]
      ]
    )
    assert.ok(Number(relayed?.ms) > Number(direct?.ms))
  })

  it('is never needed for index servers, because only public nodes serve the index', () => {
    const { contacts, keySpace } = world.index
    const servers = contacts.nearest(nat.natNodes[0] as number, keySpace.keyOf([1]), 64)
    assert.equal(servers.length, 64)
    assert.ok(servers.every(server => nat.routers.isPublic(server)))
  })
})

describe('an overloaded virtual index server', () => {
  it('refuses records beyond its limit, and reports that it is full @slow', () => {
    const world = new World({ nodes: 100, filesPerNode: 250, nat: 0.999 })
    const { records } = world.index
    const stored = records.loadOf(0).records
    assert.ok(
      stored <= INDEX_RECORD_LIMITS.records && stored > 0.9 * INDEX_RECORD_LIMITS.records,
      `${stored}`
    )
    const responses = Array.from({ length: 200 }, (_, file) => {
      const words = [...world.library.wordsOf(file)]
      return records.find(0, new QueryMatches(world, words), words.slice(0, 1))
    })
    assert.ok(responses.every(({ full }) => full))
    // The server has capacity for two fifths of the 125,000 records; some files have several.
    const found = responses.filter(({ hits }) => hits.length > 0).length
    assert.ok(found > 60 && found < 120, `${found}`)
  })

  it('returns no address for the providers that published least recently @slow', () => {
    const world = new World({ nodes: 20_000, filesPerNode: 2, nat: 0.99999 })
    const ages = Array.from({ length: 200 }, (_, i) => world.index.records.addressAgeMs(0, i + 1, [1]))
    const kept = ages.filter(ageMs => ageMs !== undefined)
    assert.ok(kept.length > 100 && kept.length < 195, `${kept.length}`)
  })
})
