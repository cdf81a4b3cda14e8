import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { EventHeap } from '../../../src/sim/event-heap.ts'
import { TOPOLOGIES } from '../../../src/sim/options.ts'
import { buildTopology, type Graph } from '../../../src/sim/topology.ts'

function degrees(graph: Graph): number[] {
  return Array.from({ length: graph.nodes }, (_, node) => graph.neighboursOf(node).length)
}

function reached(graph: Graph, from: number): number {
  const seen = new Set([from])
  for (const node of seen) for (const peer of graph.neighboursOf(node)) seen.add(peer)
  return seen.size
}

describe('virtual topologies', () => {
  for (const name of TOPOLOGIES) {
    it(`of kind ${name} are connected and symmetric, with no duplicate links or self-loops`, () => {
      const graph = buildTopology(name, 500, seededRandom(7))
      for (let node = 0; node < graph.nodes; node++) {
        const peers = [...graph.neighboursOf(node)]
        assert.equal(new Set(peers).size, peers.length)
        assert.ok(!peers.includes(node))
        for (const peer of peers) assert.ok(graph.neighboursOf(peer).includes(node))
      }
      assert.equal(reached(graph, 0), 500)
    })
  }

  it('give nearly every node of a random network 12 to 32 neighbours', () => {
    const all = degrees(buildTopology('random', 5_000, seededRandom(1)))
    assert.ok(Math.max(...all) <= 32)
    assert.ok(all.filter(degree => degree < 12).length < 25)
    const mean = all.reduce((sum, degree) => sum + degree, 0) / all.length
    assert.ok(mean > 21.7 && mean < 22.3, `${mean}`)
  })

  it('have hubs when they follow a power law', () => {
    const all = degrees(buildTopology('power-law', 5_000, seededRandom(1)))
    assert.ok(Math.max(...all) > 50)
    assert.ok(all.filter(degree => degree <= 8).length > 2_500)
  })

  it('are complete graphs if every node has capacity for all the others', () => {
    assert.deepEqual(
      degrees(buildTopology('random', 10, seededRandom(1))),
      Array.from({ length: 10 }, () => 9)
    )
  })
})

describe('EventHeap', () => {
  it('pops events by time, and ties in insertion order', () => {
    const heap = new EventHeap<number>()
    const random = seededRandom(3)
    const events = Array.from({ length: 5_000 }, (_, task) => ({ task, at: Math.floor(random.next() * 100) }))
    for (const { at, task } of events) heap.push(at, task)
    const order = events.toSorted((a, b) => a.at - b.at || a.task - b.task).map(({ task }) => task)
    const given = Array.from({ length: events.length }, () => heap.pop()?.task)
    assert.deepEqual(given, order)
    assert.equal(heap.pop(), undefined)
  })
})
