import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { addDecimals, formatDecimal, parseDecimal, ZERO } from '../../../src/base/decimal.ts'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { type Edge, line, randomGraph, ring, star } from '../search/flood/virtual-network.ts'
import { EchoNetwork, type EchoOptions } from './echo-network.ts'

const complete = (nodes: number): Edge[] =>
  Array.from({ length: nodes }, (_, b) => Array.from({ length: b }, (_, a) => [a, b] as const)).flat()
const tree = (nodes: number): Edge[] =>
  Array.from({ length: nodes - 1 }, (_, i) => [Math.floor(i / 2), i + 1] as const)

/** Builds a random tree with `extra` additional links, or as many as fit. */
const someGraph = (nodes: number, extra: number, random: Random): Edge[] =>
  randomGraph(nodes, Math.min(extra, ((nodes - 1) * (nodes - 2)) / 2), random)

/** Returns the nodes that are reachable from `start` without passing through `removed`. */
function reachable(start: number, edges: readonly Edge[], removed: number): number[] {
  const found = new Set([start])
  for (const node of found) {
    for (const [a, b] of edges) {
      if (a === node && b !== removed) found.add(b)
      if (b === node && a !== removed) found.add(a)
    }
  }
  return [...found]
}

/** Returns a latency function with a fixed base latency per link, plus jitter per message. */
function jittery(seed: number): (a: number, b: number) => number {
  const random = seededRandom(seed)
  const links = new Map<string, number>()
  return (a, b) => {
    const key = a < b ? `${a} ${b}` : `${b} ${a}`
    const base = links.get(key) ?? 1 + random.next() * 80
    links.set(key, base)
    return base + random.next() * 20
  }
}

const sumOf = (outcome: { figures: { sum: Parameters<typeof formatDecimal>[0] }[] }, name = 0) =>
  formatDecimal(outcome.figures[name]?.sum ?? ZERO)

describe('an aggregate query (echo algorithm)', () => {
  const topologies: [name: string, edges: (nodes: number) => Edge[]][] = [
    ['a line', line],
    ['a ring', ring],
    ['a star', star],
    ['a tree', tree],
    ['a complete network', complete],
    ['a random network', nodes => someGraph(nodes, nodes, seededRandom(3))]
  ]
  for (const [name, edges] of topologies) {
    for (const nodes of [3, 4, 10, 31]) {
      it(`counts each of ${nodes} nodes of ${name} once, from any initiator`, () => {
        for (const initiator of [0, 1, nodes - 1]) {
          const net = new EchoNetwork({
            nodes,
            edges: edges(nodes),
            latency: jittery(initiator + 1),
            rttMs: () => 200
          })
          const outcome = net.runQuestion(initiator)
          assert.equal(outcome.nodes, nodes)
          assert.equal(sumOf(outcome), `${(nodes * (nodes - 1)) / 2}`)
          assert.deepEqual([outcome.trusted, outcome.failed, outcome.moreFailed], [0, [], 0])
          assert.equal(net.sent.length, 2 * edges(nodes).length)
          assert.equal(net.mostPerLink, 2)
          assert.deepEqual(net.strikes, [])
        }
      })
    }
  }

  it('is exact for any values in any network, with two messages per connection @slow', async () => {
    const values = fc.array(
      fc
        .tuple(fc.constantFrom('', '-'), fc.nat(), fc.nat())
        .map(([sign, whole, fraction]) => `${sign}${whole}.${fraction}`),
      { maxLength: 4 }
    )
    await fc.assert(
      fc.property(
        fc.array(values, { minLength: 1, maxLength: 24 }),
        fc.nat({ max: 30 }),
        fc.nat(),
        (held, extra, seed) => {
          const nodes = held.length
          const edges = someGraph(nodes, extra, seededRandom(seed))
          const net = new EchoNetwork({
            nodes,
            edges,
            latency: jittery(seed),
            rttMs: () => 200,
            values: node => held[node] as string[]
          })
          const outcome = net.runQuestion(seed % nodes)
          const all = held.flat().map(text => parseDecimal(text))
          assert.equal(outcome.nodes, nodes)
          assert.equal(outcome.figures[0]?.values, all.length)
          assert.deepEqual(outcome.figures[0]?.sum, all.reduce(addDecimals, ZERO))
          assert.equal(net.sent.length, 2 * edges.length)
          assert.equal(outcome.failed.length, 0)
        }
      ),
      { numRuns: 150 }
    )
  })

  it('computes the count, sum, minimum and maximum of several named values in one query, with two messages per connection', () => {
    const values = (node: number, name: string) =>
      name === 'a' ? ['1.5', `${-node}`] : name === 'b' && node === 3 ? ['7'] : []
    const net = new EchoNetwork({ nodes: 5, edges: ring(5), values })
    const { figures, nodes } = net.runQuestion(2, ['a', 'b', 'c'])
    assert.equal(nodes, 5)
    assert.deepEqual(figures, [
      { values: 10, sum: parseDecimal('-2.5'), min: parseDecimal('-4'), max: parseDecimal('1.5') },
      { values: 1, sum: parseDecimal('7'), min: parseDecimal('7'), max: parseDecimal('7') },
      { values: 0, sum: ZERO, min: null, max: null }
    ])
    assert.equal(net.sent.length, 10)
  })

  it('lists the contribution of each node with its peer id', () => {
    const net = new EchoNetwork({ nodes: 6, edges: ring(6) })
    const { contributions } = net.runQuestion(2)
    assert.deepEqual(
      contributions.map(({ peer, figures }) => [net.keys.indexOf(peer), sumOf({ figures })]).sort(),
      [0, 1, 2, 3, 4, 5].map(i => [i, `${i}`])
    )
    assert.equal(contributions[0]?.peer, net.keys[2])
  })

  it('completes immediately on a single node', () => {
    const outcome = new EchoNetwork({ nodes: 1, edges: [] }).runQuestion(0)
    assert.deepEqual([outcome.nodes, outcome.at, outcome.failed], [1, 0, []])
  })

  it('gives exact results when several initiators run queries concurrently @slow', () => {
    const edges = randomGraph(20, 15, seededRandom(5))
    const net = new EchoNetwork({ nodes: 20, edges, latency: jittery(5), rttMs: () => 200 })
    const ids = Array.from({ length: 50 }, (_, i) => net.startQuestion(i % 20, [`name ${i}`]))
    net.run()
    for (const id of ids) {
      const outcome = net.outcomeOf(id)
      assert.equal(outcome?.nodes, 20)
      assert.equal(sumOf(outcome as never), '190')
      assert.deepEqual(outcome?.failed, [])
    }
    assert.equal(net.sent.length, 50 * 2 * edges.length)
  })

  it('succeeds 50 times concurrently from one initiator, whose rate limit then blocks the 51st query and reports it as `unsent`', () => {
    const net = new EchoNetwork({ nodes: 3, edges: line(3) })
    const ids = Array.from({ length: 51 }, (_, i) => {
      assert.equal(net.engine(0).rateLimitWaitMs(0) > 0, i === 50)
      return net.startQuestion(0, [`name ${i}`])
    })
    net.run()
    const outcomes = ids.map(id => net.outcomeOf(id))
    assert.ok(outcomes.slice(0, 50).every(outcome => outcome?.nodes === 3 && outcome.failed.length === 0))
    assert.equal(outcomes[50]?.nodes, 1)
    assert.deepEqual(net.failures(outcomes[50] as never), [[0, 1, 'unsent']])
  })

  it('completes as soon as the last answer arrives', () => {
    const net = new EchoNetwork({ nodes: 9, edges: ring(9), latency: () => 10 })
    // The farthest nodes are 4 links away. Their questions cross on the link between them, and the answers
    // take 4 links back.
    assert.equal(net.runQuestion(0).at, 90)
  })

  it('travels at most 64 hops, and reports the connection where it stopped @slow', () => {
    const net = new EchoNetwork({ nodes: 70, edges: line(70), latency: () => 1 })
    const outcome = net.runQuestion(0, ['value'], 60_000)
    assert.equal(outcome.nodes, 65)
    assert.deepEqual(net.failures(outcome), [[64, 65, 'too-far']])
  })

  it('reports no failure at the hop limit if the next node is reached by another route @slow', () => {
    const net = new EchoNetwork({ nodes: 129, edges: ring(129), latency: () => 1 })
    const outcome = net.runQuestion(0, ['value'], 60_000)
    assert.deepEqual([outcome.nodes, outcome.failed], [129, []])
  })

  it('replaces individually signed values with subtotals in a network of over 256 nodes, and reports how many nodes are unverified @slow', () => {
    const run = (nodes: number, options: Partial<EchoOptions> = {}) =>
      new EchoNetwork({ nodes, edges: tree(nodes), ...options }).runQuestion(0)
    const all = run(256)
    assert.deepEqual([all.nodes, all.trusted, all.contributions.length], [256, 0, 256])
    assert.equal(sumOf(all), `${(256 * 255) / 2}`)
    const more = run(257)
    assert.deepEqual([more.nodes, more.trusted], [257, 256])
    assert.equal(sumOf(more), `${(257 * 256) / 2}`)
    const many = run(1_000, { edges: randomGraph(1_000, 3_000, seededRandom(1)) })
    assert.equal(many.nodes, 1_000)
    assert.equal(sumOf(many), '499500')
    assert.ok(many.trusted > 700)
  })

  it('uses a subtotal when the contributions do not fit in a frame @slow', () => {
    const long = (node: number) => `${node + 1}${'0'.repeat(998)}`
    const net = new EchoNetwork({
      nodes: 60,
      edges: line(60),
      latency: () => 1,
      values: node => [long(node)]
    })
    const outcome = net.runQuestion(0, ['value'], 60_000)
    assert.equal(outcome.nodes, 60)
    assert.equal(sumOf(outcome), `1830${'0'.repeat(998)}`)
    assert.ok(outcome.trusted > 0)
  })

  it('reports no failure if a rate limit stops a node from querying a neighbour that later sends it the same query', () => {
    const names = Array.from({ length: 8 }, (_, i) => `name ${i}`)
    // The values are so long that three contributions become a subtotal, which hides the identity of node 2.
    const values = () => ['9'.repeat(1_000)]
    const net = new EchoNetwork({ nodes: 6, edges: [...ring(3), [2, 4], [2, 5]], values })
    // Node 1 exhausts its rate limit towards nodes 0 and 2.
    for (let i = 0; i < 50; i++) net.engine(1).query({ names: [`${i}`], timeMs: 5_000 }, 0)
    net.join(1, 3)
    net.run(10)
    const outcome = net.runQuestion(0, names)
    assert.equal(outcome.trusted, 3)
    assert.deepEqual([outcome.nodes, outcome.failed], [6, []])
  })

  it('omits a node that joins during the query, and the next query counts that node', () => {
    const net = new EchoNetwork({ nodes: 5, edges: line(4) })
    const first = net.startQuestion(0)
    net.run(15)
    net.join(1, 4)
    net.run()
    assert.deepEqual([net.outcomeOf(first)?.nodes, net.outcomeOf(first)?.failed], [4, []])
    assert.equal(net.runQuestion(0).nodes, 5)
  })

  it("completes by the initiator's deadline if a node is silent", () => {
    const net = new EchoNetwork({ nodes: 8, edges: line(8), rttMs: () => 20 })
    net.mute(6)
    const outcome = net.runQuestion(0, ['value'], 2_000)
    assert.deepEqual([outcome.nodes, net.failures(outcome)], [6, [[5, 6, 'silent']]])
    assert.ok(outcome.at > 1_500 && outcome.at < 2_000, `${outcome.at}`)
  })

  it('leaves each hop enough time to report its silent neighbours', () => {
    for (const seed of [1, 2, 3]) {
      const random = seededRandom(seed)
      const edges = randomGraph(40, 20, random)
      const silent = [11, 23, 37]
      const fixed = new Map<string, number>()
      const latency = (a: number, b: number) => {
        const key = `${Math.min(a, b)} ${Math.max(a, b)}`
        const ms = fixed.get(key) ?? 1 + Math.floor(random.next() * 100)
        fixed.set(key, ms)
        return ms
      }
      const net = new EchoNetwork({ nodes: 40, edges, latency })
      for (const node of silent) net.mute(node)
      const outcome = net.runQuestion(0, ['value'], 10_000)
      assert.ok(outcome.at <= 10_000)
      assert.ok(outcome.failed.length > 0)
      for (const [, to, reason] of net.failures(outcome)) {
        assert.equal(reason, 'silent')
        assert.ok(silent.includes(to), `${to}`)
      }
    }
  })

  it('is not forwarded when it has no time left, and reports the skipped connection', () => {
    const net = new EchoNetwork({ nodes: 4, edges: line(4), latency: () => 100 })
    const outcome = net.runQuestion(0, ['value'], 600)
    assert.deepEqual([outcome.nodes, net.failures(outcome)], [3, [[2, 3, 'no-time']]])
  })
})

describe('an aggregate query (echo algorithm) when nodes die', () => {
  it('reports both connections of a dead node in a ring, and counts all other nodes', () => {
    const net = new EchoNetwork({ nodes: 6, edges: ring(6), latency: () => 10 })
    const id = net.startQuestion(0)
    net.at(25, () => net.kill(3))
    net.run()
    const outcome = net.outcomeOf(id)
    assert.equal(outcome?.nodes, 5)
    assert.equal(sumOf(outcome as never), '12')
    assert.deepEqual(net.failures(outcome as never), [
      [2, 3, 'gone'],
      [4, 3, 'gone']
    ])
    assert.ok((outcome?.at ?? 0) < 200, 'nobody waits for the dead')
  })

  it('reports only the connection leading to the dead node in a line topology, and omits the nodes beyond it', () => {
    const net = new EchoNetwork({ nodes: 6, edges: line(6), latency: () => 10 })
    const id = net.startQuestion(0)
    net.at(35, () => net.kill(2))
    net.run()
    assert.deepEqual(net.failures(net.outcomeOf(id) as never), [[1, 2, 'gone']])
    assert.equal(net.outcomeOf(id)?.nodes, 2)
  })

  it('is complete when a connection breaks between two counted nodes', () => {
    const net = new EchoNetwork({
      nodes: 4,
      edges: ring(4),
      latency: (a, b) => (a + b === 5 ? 30 : 10)
    })
    const id = net.startQuestion(0)
    // By then nodes 2 and 3 have sent each other the question, and neither message will arrive.
    net.at(25, () => net.breakLink(2, 3))
    net.run()
    const outcome = net.outcomeOf(id)
    assert.deepEqual([outcome?.nodes, outcome?.failed], [4, []])
  })

  it('sums exactly the counted nodes, and reports a failed connection if any node is missing @slow', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 4, max: 20 }),
        fc.nat({ max: 20 }),
        fc.nat(),
        fc.nat({ max: 300 }),
        (nodes, extra, seed, when) => {
          const random = seededRandom(seed)
          const edges = someGraph(nodes, extra, random)
          const victim = 1 + (seed % (nodes - 1))
          const net = new EchoNetwork({ nodes, edges, latency: jittery(seed), rttMs: () => 200 })
          const id = net.startQuestion(0)
          net.at(when, () => net.kill(victim))
          net.run()
          const outcome = net.outcomeOf(id)
          assert.ok(outcome !== undefined)
          const counted = outcome.contributions.map(({ peer }) => net.keys.indexOf(peer))
          assert.equal(outcome.nodes, new Set(counted).size)
          assert.equal(sumOf(outcome), `${counted.reduce((sum, node) => sum + node, 0)}`)
          // Nodes that are reachable only through the victim need not be counted or reported.
          const left = reachable(0, edges, victim)
          const isComplete = left.every(node => counted.includes(node))
          assert.ok(isComplete || outcome.failed.length > 0, 'something is missing and nobody says so')
          assert.ok(net.mostPerLink <= 2)
        }
      ),
      { numRuns: 200 }
    )
  })

  it('is dropped when its initiator has disconnected', () => {
    const net = new EchoNetwork({ nodes: 4, edges: line(4), latency: () => 10 })
    net.startQuestion(0)
    net.at(15, () => net.kill(0))
    net.run()
    assert.equal(net.engine(1).drops.get('parent-gone'), 1)
    assert.ok(net.engines.every(engine => engine.nextDeadline === undefined))
  })

  it('still includes a node that declined the query from a rate-limited neighbour, if another neighbour forwards the query', () => {
    const net = new EchoNetwork({ nodes: 3, edges: ring(3), latency: (a, b) => (a + b === 1 ? 1 : 30) })
    // Node 0 exhausts its rate limit at node 1.
    for (let i = 0; i < 50; i++) {
      net.inject(0, 1, {
        type: 'question',
        id: `${i}`.padStart(32, '0'),
        nonce: new Uint8Array(16),
        names: ['other'],
        hops: 0,
        timeLeftMs: 1
      })
    }
    net.run()
    net.now = 10
    net.sent.length = 0
    const outcome = net.runQuestion(0)
    assert.deepEqual([outcome.nodes, outcome.failed], [3, []])
    assert.equal(net.mostPerLink, 2)
  })
})
