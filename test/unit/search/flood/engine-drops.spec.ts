import assert from 'node:assert/strict'
import { seededRandom } from '../../../../src/base/random.ts'
import {
  FLOOD_LIMITS,
  MAX_PENDING_FLOOD_ROUNDS,
  type SearchAction,
  SearchEngine
} from '../../../../src/search/index.ts'
import type { SearchMessage } from '../../../../src/wire/search-message.ts'
import { engine, feedHits, hitsSent, many, query, report, sentTo, strikes } from './engine-fixture.ts'
import { sizeOf, VirtualNetwork } from './virtual-network.ts'

describe('SearchEngine: forwarding for busy neighbours', () => {
  it('stays within the next hop’s rate limit and is not penalised while eleven neighbours send at their limit @slow', () => {
    const forwarder = engine(12)
    const next = new SearchEngine<number>({ respond: () => [], sizeOf, random: seededRandom(2) }, 0)
    // The next hop's other neighbours never respond, so it reports the cost of each query late.
    for (const peer of [0, 13, 14, 15]) next.addNeighbour(peer, 0)
    let forwarded = 0
    const deliver = (actions: SearchAction<number>[], now: number): void => {
      assert.equal(strikes(actions), 0, 'the forwarder punishes nobody')
      for (const message of sentTo(actions, 12)) {
        if (message.type === 'query') forwarded++
        const responseActions = next.onMessage(0, message, now)
        assert.equal(strikes(responseActions), 0, 'nobody punishes the forwarder')
        for (const response of sentTo(responseActions, 0))
          deliver(forwarder.onMessage(12, response, now), now)
      }
    }
    // Each neighbour sends 80 % of its allowed rate, a cost of 409 per second, for 20 s.
    for (let now = 0; now < 20_000; now += 250) {
      for (let peer = 1; peer <= 11; peer++)
        deliver(forwarder.onMessage(peer, query({ ttl: 3, budget: 101 }), now), now)
      for (const response of sentTo(next.tick(now), 0)) deliver(forwarder.onMessage(12, response, now), now)
      deliver(forwarder.tick(now), now)
    }
    assert.equal(forwarder.drops.get('over-rate'), 0)
    assert.equal(next.drops.get('over-rate'), 0)
    assert.ok(forwarder.drops.get('send-rate') > 0, 'it could not pass all of them on')
    assert.ok(forwarded > 500, `${forwarded} passed on`)
  })
})

describe('SearchEngine: dropped messages', () => {
  it('forwards a query at most twice when it is repeated with a growing ttl, and counts further repeats as drops', () => {
    const node = engine(3)
    const first = query({ ttl: 2 })
    const sent = [2, 3, 4, 5, 6].map(ttl => {
      const actions = node.onMessage(1, { ...first, ttl }, 0)
      assert.equal(strikes(actions), 0)
      return sentTo(actions, 2).filter(({ type }) => type === 'query').length
    })
    assert.deepEqual(sent, [1, 1, 0, 0, 0])
    assert.equal(node.drops.get('carried-enough'), 3)
  })

  it('counts duplicate queries, and reports them to their senders', () => {
    const node = engine(2)
    const first = query({ ttl: 3 })
    node.onMessage(1, first, 0)
    const [reply] = sentTo(node.onMessage(2, first, 0), 2)
    assert.equal(node.drops.get('duplicate'), 1)
    assert.ok(reply?.type === 'report' && reply.duplicates === 1)
  })

  it('counts neighbours that are skipped for lack of message budget', () => {
    const node = engine(5)
    const started = node.startFlood({ text: 'file', ttl: 2, budget: 3, ownOnly: false, report: true }, 0)
    assert.equal(started.queries, 3)
    assert.equal(node.drops.get('no-budget'), 2)
  })

  it('cancels a forwarded query once every neighbour that sent it has disconnected, and counts later hits as dropped', () => {
    const node = engine(3)
    const first = query({ ttl: 3, report: false })
    node.onMessage(1, first, 0)
    node.onMessage(2, { ...first, ttl: 5 }, 0)
    for (const peer of [1, 2]) node.removeNeighbour(peer, 0)
    assert.deepEqual(hitsSent(feedHits(node, 3, first.id, many(1, 3))), [])
    assert.equal(node.drops.get('cancelled'), 3)
  })

  it('closes the oldest forwarded query when too many are waiting for reports @slow', () => {
    const limits = { ...FLOOD_LIMITS, rate: undefined }
    const node = new SearchEngine<number>({ respond: () => [], sizeOf, random: seededRandom(1), limits }, 0)
    for (const peer of [1, 2]) node.addNeighbour(peer, 0)
    const first = query()
    node.onMessage(1, first, 0)
    let closed: SearchMessage[] = []
    for (let i = 0; i < MAX_PENDING_FLOOD_ROUNDS; i++) closed = sentTo(node.onMessage(1, query(), 0), 1)
    assert.equal(node.drops.get('rounds-full'), 1)
    assert.deepEqual(
      closed.map(message => message.type === 'report' && message.id),
      [first.id]
    )
  })
})

describe('SearchEngine: a neighbour that silently drops queries', () => {
  /**
   * Floods a query, to which only the `reporting` neighbours respond. Returns the budgets given to neighbours
   * 1 and 2.
   */
  const flood = (node: SearchEngine<number>, now: number, reporting: readonly number[]): number[] => {
    const started = node.startFlood({ text: 'file', ttl: 3, budget: 22, ownOnly: false, report: true }, now)
    const budgets = [1, 2].map(
      peer => sentTo(started.actions, peer).map(m => (m.type === 'query' ? m.budget : -1))[0] ?? -1
    )
    for (const peer of reporting) node.onMessage(peer, report(started.id), now)
    node.tick(now + 10_000)
    return budgets
  }

  it('gets no message budget after five queries without a report, until it reports again', () => {
    const node = engine(2)
    const budgets = Array.from({ length: 7 }, (_, i) => flood(node, i * 20_000, [2]))
    assert.deepEqual(budgets, [...Array.from({ length: 5 }, () => [10, 10]), [0, 20], [0, 20]])
    assert.equal(node.drops.get('no-report'), 7)
    flood(node, 200_000, [1, 2])
    assert.deepEqual(flood(node, 220_000, [2]), [10, 10])
  })

  it('keeps its message budget if it sends a report before five consecutive queries go unreported', () => {
    const node = engine(2)
    for (let i = 0; i < 4; i++) flood(node, i * 20_000, [2])
    flood(node, 100_000, [1, 2])
    for (let i = 0; i < 4; i++) flood(node, 200_000 + i * 20_000, [2])
    assert.deepEqual(flood(node, 300_000, [2]), [10, 10])
  })

  it('wastes only its own share of a flood’s message budget, and that share goes to the other neighbour after five floods', () => {
    // Node 1 drops every query. Node 2 has 20 more neighbours, enough to use the entire budget.
    const edges: Array<readonly [number, number]> = [
      [0, 1],
      [0, 2],
      ...Array.from({ length: 20 }, (_, i) => [2, i + 3] as const)
    ]
    const net = new VirtualNetwork({ nodes: 23, edges, sharers: new Map() })
    net.mute(1)
    const reached = Array.from({ length: 7 }, () => {
      net.ask(0, { ttl: 3, budget: 22 })
      net.run()
      const ended = net.actions.findLast(({ action }) => action.kind === 'ended')?.action
      return ended?.kind === 'ended' ? ended.report.nodes : undefined
    })
    assert.deepEqual(reached, [11, 11, 11, 11, 11, 21, 21])
  })
})
