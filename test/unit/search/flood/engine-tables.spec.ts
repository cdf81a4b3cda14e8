import assert from 'node:assert/strict'
import { StrikeList } from '../../../../src/node/network/peers/strike-list.ts'
import {
  DEPARTED_PEER_TTL_MS,
  FLOOD_LIMITS,
  MAX_DEPARTED_PEERS,
  MAX_OWN_QUERIES,
  MAX_SEEN_QUERIES,
  QUERY_RATE,
  SEEN_QUERY_TTL_MS,
  type SearchAction,
  type SearchEngine,
  STRIKE_RATE_MULTIPLIER
} from '../../../../src/search/index.ts'
import {
  engine as engineWith,
  query as freshQuery,
  type QueryMessage,
  sentTo,
  strikes
} from './engine-fixture.ts'
import { hitOf } from './virtual-network.ts'

/** Creates an engine with no local hits. `isFree` disables the rate limit on neighbours. */
const engine = (neighbours: number, { isFree = false } = {}): SearchEngine<number> =>
  engineWith(neighbours, () => [], isFree ? { ...FLOOD_LIMITS, rate: undefined } : FLOOD_LIMITS)

const query = (given: Partial<QueryMessage> = {}): QueryMessage =>
  freshQuery({ ttl: 2, report: false, ...given })

describe('SearchEngine: remembered query ids', () => {
  const fill = (node: SearchEngine<number>, count: number, now = 0): void => {
    for (let i = 0; i < count; i++) node.onMessage(1, query({ ttl: 1, budget: 0 }), now)
  }
  const isForwarded = (node: SearchEngine<number>, message: QueryMessage, now: number): boolean =>
    sentTo(node.onMessage(1, message, now), 2).length === 1

  it('include at least the last 8,192 and at most the last 16,384, at any query rate @slow', () => {
    const node = engine(2, { isFree: true })
    const first = query()
    fill(node, MAX_SEEN_QUERIES / 2 - 1)
    assert.ok(isForwarded(node, first, 0))
    fill(node, MAX_SEEN_QUERIES / 2)
    assert.ok(!isForwarded(node, first, 0))
    fill(node, MAX_SEEN_QUERIES / 2)
    assert.ok(isForwarded(node, first, 0), 'forgotten, so it is a new one')
  })

  it('expire after two to four minutes', () => {
    const node = engine(2)
    const first = query()
    const seenAt = SEEN_QUERY_TTL_MS - 1
    const fillUntil = (from: number, to: number): void => {
      for (let now = from; now <= to; now += SEEN_QUERY_TTL_MS / 4) fill(node, 1, now)
    }
    fillUntil(0, seenAt)
    assert.ok(isForwarded(node, first, seenAt))
    fillUntil(SEEN_QUERY_TTL_MS, seenAt + SEEN_QUERY_TTL_MS)
    assert.ok(!isForwarded(node, first, seenAt + SEEN_QUERY_TTL_MS))
    fillUntil(2 * SEEN_QUERY_TTL_MS, seenAt + 2 * SEEN_QUERY_TTL_MS)
    assert.ok(isForwarded(node, first, seenAt + 2 * SEEN_QUERY_TTL_MS))
  })
})

describe('SearchEngine: running queries that this node started', () => {
  const request = { text: 'file', ttl: 3, budget: 9, ownOnly: false, report: true }

  it('are limited to 256: another query ends the oldest and sends a cancel for it', () => {
    const node = engine(1, { isFree: true })
    const ids = Array.from({ length: MAX_OWN_QUERIES }, () => node.startFlood(request, 0).id)
    const { actions } = node.startFlood(request, 0)
    assert.deepEqual(
      sentTo(actions, 1).map(({ type, ...rest }) => [type, 'id' in rest && rest.id === ids[0]]),
      [
        ['cancel', true],
        ['query', false]
      ]
    )
    const hitsOf = (id = ''): SearchAction<number>[] =>
      node.onMessage(1, { type: 'hits', id, hits: [hitOf(1)] }, 0)
    assert.equal(hitsOf(ids[0])[0]?.kind, 'hits-dropped')
    assert.equal(hitsOf(ids[1])[0]?.kind, 'hits')
  })

  it('free their slot when they are cancelled', () => {
    const node = engine(1, { isFree: true })
    const ids = Array.from({ length: MAX_OWN_QUERIES }, () => node.startFlood(request, 0).id)
    node.cancel(ids[7] as string, 0)
    assert.deepEqual(
      sentTo(node.startFlood(request, 0).actions, 1).map(({ type }) => type),
      ['query']
    )
  })
})

describe('SearchEngine: neighbours that send queries at the maximum rate', () => {
  const request = { text: 'file', ttl: 3, budget: 512, ownOnly: false, report: true }

  it('do not evict a running query that this node started @slow', () => {
    const node = engine(5)
    const { id } = node.startFlood(request, 0)
    for (let i = 0; i < MAX_SEEN_QUERIES; i++) node.onMessage(2 + (i % 4), query({ ttl: 1, budget: 0 }), 20)
    assert.equal(node.drops.get('over-rate'), 0)
    assert.equal(node.onMessage(1, { type: 'hits', id, hits: [hitOf(1)] }, 30)[0]?.kind, 'hits')
    const own = query({ id, ttl: 4 })
    assert.equal(sentTo(node.onMessage(1, own, 30), 2).length, 0, 'not carried as the query of somebody else')
    assert.equal(node.drops.get('duplicate'), 1)
  })
})

describe('SearchEngine: departed neighbours', () => {
  const costly = (): QueryMessage => query({ budget: QUERY_RATE.burst - 1 })
  const exhaustAndLeave = (node: SearchEngine<number>, peer: number, now: number): void => {
    node.addNeighbour(peer, now)
    node.onMessage(peer, costly(), now)
    node.removeNeighbour(peer, now)
  }
  const isAccepted = (node: SearchEngine<number>, peer: number, now: number): boolean => {
    const before = node.drops.get('over-rate')
    node.addNeighbour(peer, now)
    node.onMessage(peer, costly(), now)
    return node.drops.get('over-rate') === before
  }

  it('have their rate limit usage remembered, for at least the last 128 and at most the last 256 peers', () => {
    const node = engine(0)
    exhaustAndLeave(node, 1, 0)
    for (let peer = 2; peer <= MAX_DEPARTED_PEERS / 2; peer++) exhaustAndLeave(node, peer, 0)
    assert.ok(!isAccepted(node, 1, 0))
    node.removeNeighbour(1, 0)
    for (let peer = 1_000; peer <= 1_000 + MAX_DEPARTED_PEERS; peer++) exhaustAndLeave(node, peer, 0)
    assert.ok(isAccepted(node, 1, 0))
  })

  it('regain only the tokens that accrued while they were disconnected', () => {
    const node = engine(0)
    exhaustAndLeave(node, 1, 0)
    assert.ok(!isAccepted(node, 1, DEPARTED_PEER_TTL_MS / 10))
    const half = query({ budget: QUERY_RATE.perSecond * 6 - 1 })
    assert.equal(strikes(node.onMessage(1, half, DEPARTED_PEER_TTL_MS / 10)), 0)
    assert.equal(node.drops.get('over-rate'), 1)
  })
})

describe('SearchEngine: undeliverable messages', () => {
  it('counts dropped hits as `no-way-back` if the requester disconnected after the query’s final report, and as `cancelled` if it disconnected earlier', () => {
    const node = engine(3)
    const incoming = query({ report: true })
    const hits = (): SearchAction<number>[] =>
      node.onMessage(2, { type: 'hits', id: incoming.id, hits: [hitOf(node.drops.get('cancelled'))] }, 0)
    node.onMessage(1, incoming, 0)
    const counts = { nodes: 1, queries: 0, answers: 1, bytes: 40, duplicates: 0, truncated: false }
    for (const peer of [2, 3]) node.onMessage(peer, { type: 'report', id: incoming.id, ...counts }, 0)
    node.removeNeighbour(1, 0)
    assert.deepEqual(sentTo(hits(), 1), [])
    assert.deepEqual([node.drops.get('no-way-back'), node.drops.get('cancelled')], [1, 0])
    const other = query({ report: true })
    node.onMessage(3, other, 0)
    node.removeNeighbour(3, 0)
    node.onMessage(2, { type: 'hits', id: other.id, hits: [hitOf(1), hitOf(2)] }, 0)
    assert.deepEqual([node.drops.get('no-way-back'), node.drops.get('cancelled')], [1, 2])
  })

  it('counts failed sends, and refunds the cost of an unsent query', () => {
    const node = engine(1)
    const request = { text: 'file', ttl: 2, budget: 512, ownOnly: false, report: true }
    const sent = Array.from({ length: 100 }, () => {
      const [outgoing] = sentTo(node.startFlood(request, 0).actions, 1)
      if (outgoing !== undefined) node.onSendFailed(1, outgoing, 0)
      return outgoing
    })
    assert.ok(sent.every(outgoing => outgoing?.type === 'query' && outgoing.budget === 511))
    assert.equal(node.drops.get('send-failed'), 100)
    node.onSendFailed(1, { type: 'cancel', id: 'ab'.repeat(16) }, 0)
    assert.equal(node.drops.get('send-failed'), 101)
  })
})

describe('SearchEngine: a neighbour that exceeds its query rate limit', () => {
  /**
   * Simulates a neighbour that sends queries costing `perSecond` per second for `seconds`, alongside an
   * honest neighbour.
   */
  function flood({ perSecond, seconds }: { perSecond: number; seconds: number }) {
    const node = engine(3)
    const list = new StrikeList()
    const [honest, flooder] = [1, 2]
    let [struck, disconnectedAt] = [0, Number.POSITIVE_INFINITY]
    let honestDrops = 0
    let dropped = 0
    for (let now = 0; now < seconds * 1_000; now += 100) {
      const before = node.drops.get('over-rate')
      assert.equal(strikes(node.onMessage(honest, query({ budget: 40 }), now)), 0)
      honestDrops += node.drops.get('over-rate') - before
      for (let cost = 0; cost < perSecond / 10 && disconnectedAt === Number.POSITIVE_INFINITY; cost += 101) {
        for (const action of node.onMessage(flooder, query({ budget: 100 }), now)) {
          if (action.kind !== 'strike') continue
          assert.deepEqual(action, { kind: 'strike', peer: flooder, reason: 'flooding' })
          struck++
          if (!list.add(`${action.peer}`, now)) continue
          disconnectedAt = now
          node.removeNeighbour(flooder, now)
        }
      }
      dropped = node.drops.get('over-rate') - honestDrops
    }
    return {
      struck,
      dropped,
      honestDrops,
      cutOffAt: disconnectedAt,
      isOut: list.isBanned(`${flooder}`, seconds * 1_000)
    }
  }

  it('is disconnected at its third recorded violation, while an honest neighbour loses no queries', () => {
    const {
      struck,
      dropped,
      honestDrops,
      cutOffAt: disconnectedAt,
      isOut
    } = flood({ perSecond: 20_480, seconds: 10 })
    assert.deepEqual([struck, honestDrops, isOut], [3, 0, true])
    assert.ok(dropped > 500, `${dropped} dropped`)
    // Each strike needs a cost of just over 20,480, which takes one second.
    assert.ok(disconnectedAt >= 2_500 && disconnectedAt <= 3_500, `after ${disconnectedAt} ms`)
  })

  it('has its excess queries dropped, but is not penalised, when it sends at three times the limit', () => {
    const { struck, dropped, honestDrops } = flood({ perSecond: 3 * 512, seconds: 60 })
    assert.deepEqual([struck, honestDrops], [0, 0])
    assert.ok(dropped > 400, `${dropped} dropped`)
  })
})

describe('SearchEngine: a neighbour that repeats a query', () => {
  it('pays one rate-limit token per duplicate while within its limit, then pays the query’s full cost per duplicate until it is penalised', () => {
    const node = engine(2)
    const again = query({ ttl: 2, budget: 500 })
    node.onMessage(1, again, 0)
    const isDropped = (reason: 'duplicate' | 'over-rate'): boolean => {
      const before = node.drops.get(reason)
      assert.equal(strikes(node.onMessage(1, again, 0)), 0)
      return node.drops.get(reason) > before
    }
    // Each duplicate needs 501 tokens, of which 500 are refunded.
    for (let left = QUERY_RATE.burst - 501; left >= 501; left--) assert.ok(isDropped('duplicate'))
    assert.ok(isDropped('over-rate'))
    const noted = QUERY_RATE.burst + 501
    const most = STRIKE_RATE_MULTIPLIER * QUERY_RATE.perSecond * 10
    let sent = 0
    while (strikes(node.onMessage(1, again, 0)) === 0) assert.ok(++sent < 100)
    assert.equal(sent, Math.floor((most - noted + 500) / 501))
  })

  it('has its query forwarded only twice, however often it raises the ttl', () => {
    const node = engine(2, { isFree: true })
    const first = query({ ttl: 1, budget: 512 })
    const counts = { nodes: 1, queries: 0, answers: 1, bytes: 40, duplicates: 0, truncated: false }
    const forwarded = [1, 2, 3, 4, 5, 6, 7].map(ttl => {
      const sentQueries = sentTo(node.onMessage(1, { ...first, ttl, report: true }, 0), 2)
      node.onMessage(2, { type: 'report', id: first.id, ...counts }, 0)
      return sentQueries.flatMap(outgoing =>
        outgoing.type === 'query' ? [[outgoing.ttl, outgoing.budget]] : []
      )
    })
    // The query with ttl 1 has no hop left. The two that are forwarded share a single budget of 512.
    assert.deepEqual(forwarded, [[], [[1, 0]], [[2, 510]], [], [], [], []])
    assert.equal(node.drops.get('carried-enough'), 4)
  })
})
