import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  HEDGE_DELAY_MS,
  IndexWalk,
  MAX_WALK_CANDIDATES,
  type WalkOptions
} from '../../../../src/search/word-index/index.ts'
import { type Machine, space, VirtualServers } from './virtual-servers.ts'

const KEY = 0x1234_5678

function walkTo(
  servers: VirtualServers,
  given: Partial<WalkOptions<number, number>> = {}
): IndexWalk<number, number> {
  return new IndexWalk({
    key: KEY,
    space,
    known: servers.peers.slice(0, 10),
    closest: 3,
    extra: 2,
    maxRequests: 24,
    timeoutMs: () => 1_500,
    ...given
  })
}

function machineOf(walk: IndexWalk<number, number>): Machine {
  return {
    get isDone() {
      return walk.isDone
    },
    next: now => walk.next(now),
    onResponse: (peer, _key, answer) => walk.onResponse(peer, answer),
    onFailed: peer => walk.onFailed(peer)
  }
}

const run = (servers: VirtualServers, walk: IndexWalk<number, number>): number =>
  servers.run(machineOf(walk), KEY)
const found = (count: number) => ({ kind: 'answer' as const, afterMs: 50, found: count })

describe('IndexWalk', () => {
  it('finds the closest of 2,000 servers starting from any ten, in at most 16 requests', () => {
    for (let seed = 1; seed <= 8; seed++) {
      const servers = new VirtualServers(2_000, { seed })
      for (const peer of servers.nearest(KEY, 3)) servers.set(peer, found(1))
      const walk = walkTo(servers)
      run(servers, walk)
      assert.deepEqual(walk.nearestServers, servers.nearest(KEY, 3), `seed ${seed}`)
      assert.ok(walk.requestCount <= 16, `${walk.requestCount} requests with seed ${seed}`)
    }
  })

  it('queries two more servers if the closest three have no hits', () => {
    const servers = new VirtualServers(200)
    const walk = walkTo(servers, { known: servers.peers })
    run(servers, walk)
    assert.deepEqual(new Set(servers.asked.map(({ peer }) => peer)), new Set(servers.nearest(KEY, 5)))
  })

  it('queries only three servers if one of them has hits', () => {
    const servers = new VirtualServers(200)
    servers.set(servers.nearest(KEY, 2)[1], found(1))
    const walk = walkTo(servers, { known: servers.peers })
    run(servers, walk)
    assert.equal(walk.requestCount, 3)
  })

  it('has at most three requests in flight', () => {
    const servers = new VirtualServers(200)
    const walk = walkTo(servers, { known: servers.peers, closest: 5 })
    assert.equal(walk.next(0).length, 3)
    assert.equal(walk.next(1).length, 0)
    walk.onResponse(servers.nearest(KEY, 1)[0] as number, { found: 0, closer: [] })
    assert.equal(walk.next(2).length, 1)
  })

  it('hedges a slow request with another server, and still accepts the late response', () => {
    const servers = new VirtualServers(200)
    const [slow, ...others] = servers.nearest(KEY, 4) as [number, number, number, number]
    const walk = walkTo(servers, { known: servers.peers })
    assert.deepEqual(
      walk.next(0).map(({ peer }) => peer),
      [slow, ...others.slice(0, 2)]
    )
    for (const peer of others.slice(0, 2)) walk.onResponse(peer, { found: 1, closer: [] })
    assert.deepEqual(walk.next(HEDGE_DELAY_MS - 1), [])
    assert.deepEqual(
      walk.next(HEDGE_DELAY_MS).map(({ peer }) => peer),
      others.slice(2)
    )
    walk.onResponse(others[2] as number, { found: 1, closer: [] })
    walk.next(HEDGE_DELAY_MS + 100)
    assert.equal(walk.isDone, false)
    walk.onResponse(slow, { found: 1, closer: [] })
    walk.next(1_000)
    assert.equal(walk.isDone, true)
    assert.deepEqual(walk.nearestServers, servers.nearest(KEY, 3))
  })

  it('continues past unresponsive servers until enough servers have responded', () => {
    const servers = new VirtualServers(500)
    const nearest = servers.nearest(KEY, 6)
    for (const peer of nearest.slice(0, 3)) servers.set(peer, { kind: 'silent' })
    const walk = walkTo(servers)
    const tookMs = run(servers, walk)
    assert.deepEqual(walk.nearestServers, nearest.slice(3))
    assert.ok(tookMs <= 2 * 1_500 + 1_000, `${tookMs} ms`)
  })

  it('waits for late responses if no server responds in time', () => {
    const servers = new VirtualServers(3)
    for (const peer of servers.peers) servers.set(peer, { kind: 'answer', afterMs: 900, found: 1 })
    const walk = walkTo(servers, { known: servers.peers, timeoutMs: () => 300 })
    assert.equal(run(servers, walk), 900)
    assert.equal(walk.nearestServers.length, 3)
  })

  it('ends when all servers fail', () => {
    const servers = new VirtualServers(5)
    for (const peer of servers.peers) servers.set(peer, { kind: 'error', afterMs: 10 })
    const walk = walkTo(servers)
    run(servers, walk)
    assert.deepEqual(walk.nearestServers, [])
  })

  it('ends immediately if no server is known', () => {
    const walk = walkTo(new VirtualServers(1), { known: [] })
    assert.deepEqual(walk.next(0), [])
    assert.equal(walk.isDone, true)
  })

  it('picks one index server per subnet, so that a single subnet cannot supply them all', () => {
    const servers = new VirtualServers(300)
    const nearest = servers.nearest(KEY, 8)
    const owned = new Set(nearest.slice(0, 6))
    const walk = walkTo(servers, {
      known: servers.peers,
      groupOf: peer => (owned.has(peer) ? '192.0.2' : undefined)
    })
    run(servers, walk)
    assert.deepEqual(walk.nearestServers, [nearest[0], ...nearest.slice(6, 8)])
  })

  it('queries the next server in a subnet if the closest one fails', () => {
    const servers = new VirtualServers(300)
    const nearest = servers.nearest(KEY, 4)
    servers.set(nearest[0], { kind: 'error', afterMs: 5 })
    const walk = walkTo(servers, {
      known: servers.peers,
      groupOf: peer => (nearest.slice(0, 2).includes(peer) ? 'same' : undefined)
    })
    run(servers, walk)
    assert.equal(walk.nearestServers[0], nearest[1])
  })

  it('stops after 24 requests if servers keep returning fake peers', () => {
    const servers = new VirtualServers(100)
    let invented = 1
    const fakePeers = () => Array.from({ length: 100 }, () => (KEY ^ invented++) >>> 0)
    for (const peer of servers.peers) servers.set(peer, { kind: 'answer', afterMs: 10, closer: fakePeers() })
    const walk = walkTo(servers)
    run(servers, walk)
    assert.equal(walk.requestCount, 24)
  })

  it('accepts at most eight closer peers per response', () => {
    const servers = new VirtualServers(100)
    const walk = walkTo(servers, { known: [servers.peers[0] as number], closest: 50, maxRequests: 60 })
    walk.next(0)
    walk.onResponse(servers.peers[0] as number, { found: 0, closer: servers.peers.slice(1, 40) })
    walk.next(1)
    assert.equal(walk.requestCount, 1 + 3)
    for (let now = 1; !walk.isDone && now < 50_000; now += 100) walk.next(now)
    assert.equal(walk.requestCount, 1 + 8)
  })

  it('keeps the 64 closest candidates, regardless of input order', () => {
    const servers = new VirtualServers(100)
    for (const peer of servers.peers) servers.set(peer, { kind: 'error', afterMs: 10 })
    const walk = walkTo(servers, { known: servers.peers, maxRequests: 1_000 })
    run(servers, walk)
    assert.deepEqual(
      servers.asked.map(({ peer }) => peer),
      servers.nearest(KEY, MAX_WALK_CANDIDATES)
    )
  })

  it('accepts responses from already queried servers, even after closer servers have filled its list of 64 candidates', () => {
    const servers = new VirtualServers(100)
    const sorted = servers.nearest(KEY, 100)
    const farthest = sorted.slice(-3)
    const walk = walkTo(servers, { known: farthest })
    assert.equal(walk.next(0).length, 3)
    walk.add(sorted.slice(0, 80))
    for (const peer of farthest) walk.onResponse(peer, { found: 0, closer: [] })
    assert.deepEqual(walk.responders, farthest)
  })

  it('ignores unsolicited responses', () => {
    const servers = new VirtualServers(100)
    const walk = walkTo(servers)
    walk.next(0)
    walk.onResponse(servers.peers[99] as number, { found: 5, closer: servers.peers })
    walk.onFailed(servers.peers[98] as number)
    assert.equal(walk.responders.length, 0)
  })

  it('always ends, queries no server twice, and stays within its request limit', async () => {
    const behaviour = fc.oneof(
      fc.record({
        kind: fc.constant('answer' as const),
        afterMs: fc.nat({ max: 4_000 }),
        found: fc.nat({ max: 3 })
      }),
      fc.record({ kind: fc.constant('error' as const), afterMs: fc.nat({ max: 2_000 }) }),
      fc.constant({ kind: 'silent' as const })
    )
    await fc.assert(
      fc.property(
        fc.array(behaviour, { minLength: 1, maxLength: 60 }),
        fc.nat({ max: 12 }),
        fc.nat(),
        (behaviours, known, seed) => {
          const servers = new VirtualServers(behaviours.length, { seed })
          behaviours.forEach((given, i) => {
            servers.set(servers.peers[i], given)
          })
          const walk = walkTo(servers, {
            known: servers.peers.slice(0, known),
            timeoutMs: peer => (peer % 2 ? 300 : 1_500)
          })
          run(servers, walk)
          const queried = servers.asked.map(({ peer }) => peer)
          assert.equal(new Set(queried).size, queried.length)
          assert.ok(queried.length <= 24)
          assert.deepEqual(walk.next(servers.now + 60_000), [])
        }
      ),
      { numRuns: 200 }
    )
  })
})
