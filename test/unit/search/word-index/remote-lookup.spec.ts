import assert from 'node:assert/strict'
import { lookupKeys, RemoteLookup, requestTimeoutMs } from '../../../../src/search/word-index/index.ts'
import { type Machine, space, VirtualServers } from './virtual-servers.ts'

const WORD = 0x1111_1111
const NEXT = 0x5555_5555
const PAIR = 0x9999_9999
const KEYS = [WORD, PAIR, NEXT]

function lookup(
  servers: VirtualServers,
  keys = KEYS,
  known = servers.peers.slice(0, 10),
  hasEnough = false
): RemoteLookup<number, number> {
  return new RemoteLookup({ keys, space, known, timeoutMs: () => 1_500, hasEnoughResults: () => hasEnough })
}

function run(servers: VirtualServers, search: RemoteLookup<number, number>): void {
  const machine: Machine = {
    get isDone() {
      return search.isDone
    },
    next: now => search.next(now),
    onResponse: (...answer) => search.onResponse(...answer),
    onFailed: (...failed) => search.onFailed(...failed)
  }
  servers.run(machine, WORD)
}

const answer = (given: { found?: number; full?: boolean }) => ({
  kind: 'answer' as const,
  afterMs: 20,
  ...given
})

const queriedFor = (servers: VirtualServers, key: number): number[] =>
  servers.asked.filter(each => each.key === key).map(({ peer }) => peer)

describe('RemoteLookup', () => {
  it('queries only the rarest word if its index servers do not respond `full`', () => {
    const servers = new VirtualServers(500)
    for (const peer of servers.nearest(WORD, 3)) servers.set(peer, answer({ found: 2 }))
    const search = lookup(servers)
    run(servers, search)
    assert.equal(search.completeResponseCount, 3)
    assert.ok(servers.asked.every(({ key }) => key === WORD))
  })

  it('queries two more servers if the closest three return no usable hits', () => {
    const servers = new VirtualServers(200)
    const search = new RemoteLookup({
      keys: [WORD],
      space,
      known: servers.peers,
      timeoutMs: () => 1_500,
      hasEnoughResults: () => false
    })
    run(servers, search)
    assert.deepEqual(servers.asked.map(({ peer }) => peer).sort(), servers.nearest(WORD, 5).sort())
    assert.equal(search.completeResponseCount, 3)
  })

  it('queries the two-word key if the rarest word’s index servers respond `full`', () => {
    const servers = new VirtualServers(60)
    for (const peer of servers.nearest(WORD, 3)) servers.set(peer, answer({ found: 2, full: true }))
    for (const peer of servers.nearest(PAIR, 3)) servers.set(peer, answer({ found: 1 }))
    const search = lookup(servers, KEYS.slice(0, 2), servers.peers)
    run(servers, search)
    const ofPair = queriedFor(servers, PAIR)
    for (const peer of servers.nearest(PAIR, 3)) assert.ok(ofPair.includes(peer))
    // An empty result for the pair is inconclusive, because the file may be stored under the other word.
    assert.equal(search.completeResponseCount, 0)
  })

  it('also queries the second-rarest word if the rarest word is at its record limit and the two-word key has no hits', () => {
    const servers = new VirtualServers(60)
    for (const peer of servers.nearest(WORD, 3)) servers.set(peer, answer({ found: 2, full: true }))
    const search = lookup(servers, KEYS, servers.peers)
    run(servers, search)
    const ofNext = queriedFor(servers, NEXT)
    for (const peer of servers.nearest(NEXT, 3)) assert.ok(ofNext.includes(peer))
    assert.ok(queriedFor(servers, PAIR).length > 0)
    assert.equal(search.completeResponseCount, 3)
  })

  it('accepts an empty result for the two-word key as conclusive if both words are at their record limit', () => {
    const servers = new VirtualServers(60)
    for (const key of [WORD, NEXT])
      for (const peer of servers.nearest(key, 5)) servers.set(peer, answer({ found: 2, full: true }))
    const search = lookup(servers, KEYS, servers.peers)
    run(servers, search)
    assert.ok(queriedFor(servers, NEXT).length > 0)
    assert.equal(search.completeResponseCount, 3)
  })

  it('counts no response as conclusive if all are flagged `full`, because they may omit a match', () => {
    const servers = new VirtualServers(20)
    for (const peer of servers.peers) servers.set(peer, answer({ full: true }))
    const search = lookup(servers)
    run(servers, search)
    assert.equal(search.completeResponseCount, 0)
  })

  it('counts responses without the `full` flag as conclusive, even if another response has the flag', () => {
    const servers = new VirtualServers(60)
    servers.set(servers.nearest(WORD, 1)[0] as number, answer({ found: 2, full: true }))
    const search = lookup(servers, [WORD])
    run(servers, search)
    assert.equal(search.completeResponseCount, 2)
  })

  const single = [
    { name: 'there are already enough hits', keys: KEYS, hasEnough: true },
    { name: 'the query has only one word', keys: [WORD], hasEnough: false }
  ]
  for (const { name, keys, hasEnough } of single) {
    it(`queries only the first key, although its index servers respond \`full\`, when ${name}`, () => {
      const servers = new VirtualServers(500)
      for (const peer of servers.nearest(WORD, 3)) servers.set(peer, answer({ found: 2, full: true }))
      run(servers, lookup(servers, keys, servers.peers.slice(0, 10), hasEnough))
      assert.ok(servers.asked.every(({ key }) => key === WORD))
    })
  }

  it('makes at most 24 requests in total, whatever the servers respond', () => {
    const servers = new VirtualServers(500)
    let invented = 1
    for (const peer of servers.peers) {
      const closer = Array.from({ length: 8 }, () => (WORD ^ invented++) >>> 0)
      servers.set(peer, { ...answer({ full: true }), closer })
    }
    const search = lookup(servers)
    run(servers, search)
    assert.equal(servers.asked.length, 24)
  })

  it('counts no conclusive responses if no server responds', () => {
    const servers = new VirtualServers(20)
    for (const peer of servers.peers) servers.set(peer, { kind: 'silent' })
    const search = lookup(servers)
    run(servers, search)
    assert.equal(search.completeResponseCount, 0)
  })
})

describe('lookupKeys', () => {
  const cases = [
    { words: [], keys: [] },
    { words: ['live'], keys: ['live'] },
    { words: ['live', 'concert'], keys: ['live', 'live concert', 'concert'] },
    { words: ['live', 'concert', '2024'], keys: ['live', 'live concert', 'concert'] }
  ]
  for (const { words, keys } of cases) {
    it(`returns these index keys for a ${words.length}-word query: ${keys.join(', ') || 'none'}`, () => {
      assert.deepEqual(
        lookupKeys(words, some => some.join(' ')),
        keys
      )
    })
  }
})

describe('requestTimeoutMs', () => {
  const cases = [
    { isWarm: true, rttMs: null, ms: 300 },
    { isWarm: true, rttMs: 20, ms: 300 },
    { isWarm: true, rttMs: 200, ms: 800 },
    { isWarm: false, rttMs: null, ms: 1_500 },
    { isWarm: false, rttMs: 400, ms: 2_400 }
  ]
  for (const { isWarm, rttMs, ms } of cases) {
    it(`is ${ms} ms for a ${isWarm ? 'warm' : 'cold'} contact with a round trip of ${rttMs} ms`, () => {
      assert.equal(requestTimeoutMs({ isWarm, rttMs }), ms)
    })
  }
})
