import assert from 'node:assert/strict'
import type { SearchAction } from '../../../../src/search/index.ts'
import { MAX_QUERY_HIT_BYTES } from '../../../../src/wire/limits.ts'
import {
  engine,
  feedHits,
  hitsSent,
  many,
  type QueryMessage,
  query,
  report,
  sentTo,
  strikes
} from './engine-fixture.ts'
import { hitOf, line, sizeOf, star, VirtualNetwork } from './virtual-network.ts'

describe('SearchEngine: this node’s own queries', () => {
  it('are not sent to excluded neighbours', () => {
    const request = { text: 'file', ttl: 1, budget: 512, ownOnly: false, report: false }
    const { actions } = engine(5).startFlood({ ...request, exclude: [2] }, 0)
    assert.deepEqual(
      actions.map(action => action.kind === 'send' && action.to),
      [1, 3, 4, 5]
    )
  })
})

describe('SearchEngine: malformed and unsolicited messages', () => {
  const malformed: Array<{ name: string; message: QueryMessage }> = [
    { name: 'ttl 0', message: query({ ttl: 0 }) },
    { name: 'ttl and hops that total 8', message: query({ ttl: 7, hops: 1 }) },
    { name: 'a budget above the maximum', message: query({ budget: 4_097 }) },
    { name: 'a non-integer ttl', message: query({ ttl: 1.5 }) }
  ]
  for (const { name, message } of malformed) {
    it(`records a protocol violation for ${name}`, () => {
      const node = engine()
      assert.deepEqual(node.onMessage(1, message, 0), [{ kind: 'strike', peer: 1, reason: 'malformed' }])
      assert.equal(node.drops.get('malformed'), 1)
    })
  }

  it('drops a query of more than eight words, and penalises the sender only if the sender started that query', () => {
    const node = engine(2)
    const text = 'a b c d e f g h i'
    assert.deepEqual(node.onMessage(1, query({ text }), 0), [
      { kind: 'strike', peer: 1, reason: 'malformed' }
    ])
    assert.deepEqual(node.onMessage(1, query({ text, hops: 1 }), 0), [])
    assert.equal(node.drops.get('too-many-words'), 2)
    assert.equal(sentTo(node.onMessage(1, query({ text: 'a b c d e f g h ext:pdf' }), 0), 2).length, 1)
  })

  it('forwards a query that it has no time to evaluate, and marks the report as truncated', () => {
    const node = engine(2, () => undefined)
    const search = query()
    assert.equal(sentTo(node.onMessage(1, search, 0), 2).length, 1)
    const [last] = sentTo(node.onMessage(2, report(search.id), 0), 1)
    assert.ok(last?.type === 'report')
    assert.deepEqual([last.nodes, last.truncated], [1, true])
    assert.equal(node.drops.get('no-time'), 1)
  })

  it('ignores messages from peers that are not neighbours', () => {
    const node = engine()
    assert.deepEqual(node.onMessage(9, query(), 0), [])
    assert.equal(node.drops.get('not-neighbour'), 1)
  })

  it('accepts hits and reports only from peers that were sent the query', () => {
    const node = engine(3)
    const search = query()
    node.onMessage(1, search, 0)
    assert.deepEqual(node.onMessage(1, { type: 'hits', id: search.id, hits: [hitOf(1)] }, 0), [])
    assert.deepEqual(node.onMessage(1, report(search.id), 0), [])
    assert.deepEqual(node.onMessage(2, { type: 'hits', id: 'ff'.repeat(16), hits: [hitOf(1)] }, 0), [])
    assert.equal(node.drops.get('unasked-hits'), 1)
    assert.equal(node.drops.get('unasked-report'), 1)
    assert.equal(node.drops.get('unknown-query'), 1)
  })

  it('accepts one report per forwarded query', () => {
    const node = engine(3)
    const search = query()
    node.onMessage(1, search, 0)
    node.onMessage(2, report(search.id), 0)
    node.onMessage(2, report(search.id), 0)
    assert.equal(node.drops.get('unasked-report'), 1)
    const [last] = sentTo(node.onMessage(3, report(search.id), 0), 1)
    assert.equal(last?.type === 'report' && last.nodes, 3)
  })

  it('clamps a report that claims more than its budget allows', () => {
    const node = engine(2)
    const search = query({ budget: 11 })
    node.onMessage(1, search, 0)
    const claim = report(search.id, { nodes: 1e6, queries: 1e6, answers: 1e9, bytes: 4e9, duplicates: 1e6 })
    const [last] = sentTo(node.onMessage(2, claim, 0), 1)
    assert.ok(last?.type === 'report')
    assert.deepEqual([last.nodes, last.queries, last.duplicates], [1 + 11, 1 + 10, 11])
    assert.ok(last.answers < 11 * 202 && last.bytes < 12 * 200_000, `${last.answers}, ${last.bytes} B`)
  })
})

describe('SearchEngine: drop notifications', () => {
  const own = { text: 'file', ttl: 2, budget: 9, ownOnly: false, report: true }
  const dropsOf = (actions: SearchAction<number>[]) =>
    actions.flatMap(action =>
      action.kind === 'hits-dropped' || action.kind === 'copies-dropped'
        ? [`${action.kind} ${action.reason} ${action.count}`]
        : []
    )

  it('are emitted when this node drops unsolicited, excess or late hits for a query that it started', () => {
    const node = engine(2)
    const { id } = node.startFlood({ ...own, exclude: [2] }, 0)
    assert.deepEqual(dropsOf(feedHits(node, 2, id, many(2, 3))), ['hits-dropped unasked-hits 3'])
    assert.deepEqual(dropsOf(feedHits(node, 1, id, many(1, 210))), ['hits-dropped hit-limit 10'])
    const ended = node.startFlood(own, 0)
    node.cancel(ended.id, 2)
    assert.deepEqual(dropsOf(feedHits(node, 1, ended.id, many(1, 2))), ['hits-dropped cancelled 2'])
  })

  it('are emitted when this node’s own query lacks budget for a neighbour, fails to send or gets no report', () => {
    const node = engine(5)
    const search = node.startFlood({ ...own, budget: 3 }, 0)
    assert.deepEqual(dropsOf(search.actions), ['copies-dropped no-budget 2'])
    const [first] = search.actions.flatMap(action => (action.kind === 'send' ? [action] : []))
    assert.ok(first !== undefined)
    assert.deepEqual(dropsOf(node.onSendFailed(first.to, first.message, 0)), ['copies-dropped send-failed 1'])
    const late = node.tick(10_000)
    assert.deepEqual(dropsOf(late), ['copies-dropped no-report 1', 'copies-dropped no-report 1'])
    assert.equal(late.at(-1)?.kind, 'ended')
  })

  it('are not emitted for other nodes’ queries', () => {
    const node = engine(3)
    const search = query({ budget: 1 })
    const actions = node.onMessage(1, search, 0)
    actions.push(...feedHits(node, 2, search.id, many(2, 230)), ...feedHits(node, 3, search.id, many(3, 230)))
    actions.push(...node.tick(10_000))
    assert.deepEqual(dropsOf(actions), [])
  })
})

describe('SearchEngine: rate limits', () => {
  it('drops queries above a neighbour’s rate, and records a protocol violation only at four times the rate', () => {
    const node = engine(2)
    let struck = 0
    let dropped = 0
    for (let sent = 101; sent <= 512 * 10 * 4; sent += 101) {
      struck += strikes(node.onMessage(1, query({ budget: 100, report: false }), 0))
      dropped = node.drops.get('over-rate')
    }
    assert.ok(dropped > 100, `${dropped} dropped`)
    assert.equal(struck, 0)
    for (let i = 0; i < 3; i++) struck += strikes(node.onMessage(1, query({ budget: 100 }), 0))
    assert.equal(struck, 1)
  })

  it('does not refill the token bucket of a neighbour that reconnects', () => {
    const node = engine(2)
    node.onMessage(1, query({ budget: 4_000, ttl: 2, report: false }), 0)
    node.removeNeighbour(1, 0)
    node.addNeighbour(1, 0)
    node.onMessage(1, query({ budget: 4_000, ttl: 2, report: false }), 0)
    assert.equal(node.drops.get('over-rate'), 1)
  })

  it('reserves capacity for own queries when forwarded queries have exhausted a link’s rate @slow', () => {
    const node = engine(30)
    for (let i = 0; i < 400; i++) node.onMessage(3 + (i % 28), query({ budget: 500, report: false }), 0)
    assert.ok(node.drops.get('send-rate') > 0)
    const own = { text: 'mine', ttl: 7, budget: 512, ownOnly: false, report: true }
    const search = node.startFlood(own, 0)
    assert.equal(search.queries, 30)
  })

  it('refunds unused budget, so that many consecutive floods all reach every node @slow', () => {
    const net = new VirtualNetwork({ nodes: 5, edges: line(5) })
    for (let i = 0; i < 100; i++) {
      net.ask(0, { text: `file ${i}`, ownOnly: true, budget: 4_096 })
      net.run()
    }
    const ended = net.actions.flatMap(({ action }) => (action.kind === 'ended' ? [action.report] : []))
    assert.equal(ended.length, 100)
    assert.ok(ended.every(({ nodes, truncated }) => nodes === 4 && !truncated))
    assert.deepEqual(net.strikes(), [])
  })

  it('continues the flood when a send fails, and counts the failure', () => {
    const node = engine(2)
    const search = node.startFlood({ text: 'file', ttl: 2, budget: 9, ownOnly: false, report: true }, 0)
    const [forwarded] = sentTo(search.actions, 1)
    assert.ok(forwarded !== undefined)
    node.onSendFailed(1, forwarded, 0)
    const [ended] = node.onMessage(2, report(search.id), 0)
    assert.ok(ended?.kind === 'ended')
    assert.equal(ended.report.queries, 2 - 1)
    assert.equal(ended.report.truncated, true)
    assert.equal(node.drops.get('send-failed'), 1)
  })
})

describe('SearchEngine: relaying hits', () => {
  it('relays at most 200 hits and 64 KiB per query @slow', () => {
    const net = new VirtualNetwork({
      nodes: 8,
      edges: [[0, 1], ...star(7).map(([, b]) => [1, b + 1] as const)],
      sharers: new Map([2, 3, 4, 5, 6, 7].map(node => [node, 200]))
    })
    net.ask(0)
    net.run()
    const hits = net.hitsAt(0)
    assert.ok(hits.length > 100 && hits.length <= 200, `${hits.length} hits`)
    const back = net.messages('hits').filter(({ to }) => to === 0)
    const bytes = back.reduce((sum, { message }) => sum + sizeOf(message), 0)
    assert.ok(bytes <= MAX_QUERY_HIT_BYTES, `${bytes} bytes`)
    assert.deepEqual(net.totals(), {
      queries: net.report(0)?.queries,
      answers: net.report(0)?.answers,
      bytes: net.report(0)?.bytes
    })
  })

  it('relays hits from its downstream neighbours round-robin', () => {
    const node = engine(4)
    const search = query()
    node.onMessage(1, search, 0)
    const greedy = feedHits(node, 2, search.id, many(2, 200))
    const modest = feedHits(node, 3, search.id, many(3, 40))
    assert.equal(hitsSent(greedy).length, 50, 'a quarter: three children and this node')
    assert.equal(hitsSent(modest).length, 40)
    node.onMessage(2, report(search.id), 2)
    node.onMessage(3, report(search.id), 2)
    const last = feedHits(node, 4, search.id, many(4, 60))
    const released = node.onMessage(4, report(search.id), 2)
    assert.equal(hitsSent(last).length, 50)
    const late = hitsSent(released).map(({ providers }) => providers[0]?.nickname)
    assert.equal(late.filter(name => name === 'n4').length, 10)
    assert.deepEqual(late.slice(0, 4), ['n2', 'n4', 'n2', 'n4'])
    assert.equal(released.at(-1)?.kind === 'send' && sentTo(released, 1).at(-1)?.type, 'report')
  })

  it('removes already relayed providers from a repeated hit, and drops the hit if no provider remains', () => {
    const node = engine(3)
    const search = query()
    node.onMessage(1, search, 0)
    const [first] = many(2, 1)
    assert.ok(first !== undefined)
    const both = { entry: first.entry, providers: [...first.providers, ...hitOf(5).providers] }
    assert.equal(hitsSent(feedHits(node, 2, search.id, [first])).length, 1)
    assert.deepEqual(hitsSent(feedHits(node, 3, search.id, [both]))[0]?.providers, hitOf(5).providers)
    assert.equal(hitsSent(feedHits(node, 2, search.id, [both])).length, 0)
    assert.equal(node.drops.get('hit-repeated'), 1)
  })

  it('delivers at most 200 hits per neighbour for an own query', () => {
    const node = engine(2)
    const search = node.startFlood({ text: 'file', ttl: 2, budget: 9, ownOnly: false, report: true }, 0)
    const got = feedHits(node, 1, search.id, many(1, 230))
    assert.equal(
      got.reduce((sum, action) => sum + (action.kind === 'hits' ? action.hits.length : 0), 0),
      200
    )
    assert.equal(node.drops.get('hit-limit'), 30)
  })

  it('tolerates hits that were in flight when the query was cancelled, but records a protocol violation for an excessive number of them @slow', () => {
    const node = engine(2)
    const search = node.startFlood({ text: 'file', ttl: 2, budget: 9, ownOnly: false, report: true }, 0)
    node.cancel(search.id, 0)
    const kinds = feedHits(node, 1, search.id, many(1, 200)).map(({ kind }) => kind)
    assert.ok(!kinds.includes('hits') && !kinds.includes('strike'), kinds.join())
    assert.equal(node.drops.get('cancelled'), 200)
    let struck = 0
    for (let i = 0; i < 410; i++) struck += strikes(feedHits(node, 1, search.id, many(1, 50)))
    assert.equal(struck, 1)
    assert.equal(node.drops.get('cancelled'), 200)
  })

  it('records a protocol violation for an excessive number of hits beyond the query’s limit @slow', () => {
    const node = engine(2)
    const search = node.startFlood({ text: 'file', ttl: 2, budget: 9, ownOnly: false, report: true }, 0)
    let struck = 0
    for (let i = 0; i < 420; i++) struck += strikes(feedHits(node, 1, search.id, many(1, 50)))
    assert.equal(struck, 1)
  })
})
