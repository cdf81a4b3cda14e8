import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  DECOY_DELAY_MS,
  DECOY_TIMEOUT_MS,
  HONEST_VERDICT_TTL_MS,
  LIAR_VERDICT_TTL_MS,
  MAX_DECOYS,
  MAX_DECOYS_AFTER_LIAR_FOUND
} from '../../../../src/search/constants.ts'
import { HitVerifier, type StageHit } from '../../../../src/search/session/hit-verifier.ts'
import { Reputation } from '../../../../src/search/session/reputation.ts'
import type { SearchStage } from '../../../../src/search/session/results.ts'

function hit(cid: string, from: string, stage: SearchStage): StageHit {
  const entry = { cid, name: cid, path: cid, size: 1, mime: '', modified: 0 }
  const providers = [{ peerId: 'p', nickname: '', how: 'known' as const, confirmed: false }]
  return { stage, entry, providers, from }
}

const cids = (shown: readonly StageHit[]): string[] => shown.map(({ entry }) => entry.cid)

const DECOY_METHODS = { catalogue: undefined, neighbours: 'probe', index: 'index', flood: 'find' } as const

/** Creates the trust state of a search that started at time 0. */
function search(reputation = new Reputation(0)) {
  const trust = new HitVerifier({ onFakeHit: () => {}, reputation })
  return {
    trust,
    reputation,
    send: (cid: string, from: string, now = 100, stage: SearchStage = 'index') =>
      cids(trust.onHit(hit(cid, from, stage), DECOY_METHODS[stage], 0, now)),
    due: (now: number, isFinalRound = false) =>
      trust.takeDueDecoys(now, isFinalRound).map(({ peer }) => peer),
    answer: (peer: string, hits: number | null, now = 500) => cids(trust.onResponse(peer, hits, now)),
    lies: (peer: string, now = 1_000) => assert.deepEqual(trust.onResponse(peer, 1, now), [])
  }
}

describe('HitVerifier (a decoy is a query for a nonexistent file; a liar returns hits for it)', () => {
  it('immediately shows hits from a sender that cannot be tested with a decoy', () => {
    const { send, due } = search()
    assert.deepEqual(send('a', 'ann', 0, 'catalogue'), ['a'])
    assert.deepEqual(due(10_000, true), [])
  })

  it('tests the provider of a flood hit with a decoy immediately', () => {
    const { trust, send } = search()
    assert.deepEqual(send('a', 'ann', 100, 'flood'), [])
    assert.deepEqual(trust.takeDueDecoys(100, false), [{ peer: 'ann', way: 'find', stage: 'flood' }])
  })

  it('shows both peers’ hits, without a decoy, when a second peer returns the same file', () => {
    const { send, due } = search()
    assert.deepEqual(send('a', 'ann'), [])
    assert.deepEqual(send('a', 'bob', 100, 'neighbours'), ['a', 'a'])
    assert.deepEqual(send('a', 'cid'), ['a'], 'another provider of a row that is shown')
    assert.deepEqual(due(10_000, true), [])
  })

  it('counts a peer once even if it responds both as a neighbour and as an index server', () => {
    const { send, due } = search()
    send('a', 'ann', 100, 'neighbours')
    assert.deepEqual(send('a', 'ann', 200, 'index'), [])
    assert.deepEqual(due(10_000), ['ann'])
  })

  it('waits for a second peer to corroborate a peer’s hits, and sends the first peer a single decoy if none does', () => {
    const { send, due } = search()
    send('a', 'ann', 100)
    send('b', 'ann', 200)
    assert.deepEqual(due(100 + DECOY_DELAY_MS - 1), [])
    assert.deepEqual(due(100 + DECOY_DELAY_MS), ['ann'])
    assert.deepEqual(due(10_000, true), [])
  })

  it('trusts no untested peer while any peer is marked as a liar, and sends decoys immediately', () => {
    const reputation = new Reputation(0)
    reputation.record('liar', 'liar', 0)
    const { send, due, answer } = search(reputation)
    assert.deepEqual(send('a', 'ann'), [])
    assert.deepEqual(send('a', 'bob'), [], 'they may be accomplices')
    assert.deepEqual(due(100), ['ann'], 'one of them is enough')
    assert.deepEqual(answer('ann', 0), ['a', 'a'])
    const later = search(reputation)
    later.send('b', 'cid', LIAR_VERDICT_TTL_MS)
    assert.deepEqual(later.send('b', 'dan', LIAR_VERDICT_TTL_MS), ['b', 'b'])
  })

  it('never shows hits from colluding peers that all return hits for their decoys', () => {
    const reputation = new Reputation(0)
    reputation.record('liar', 'liar', 0)
    const { trust, send, due, answer } = search(reputation)
    for (const from of ['x', 'y', 'z']) send('fake', from)
    const tested: string[] = []
    for (let peersDue = due(100); peersDue.length > 0; peersDue = due(100)) {
      tested.push(...peersDue)
      for (const peer of peersDue) assert.deepEqual(answer(peer, 5), [])
    }
    assert.deepEqual(tested, ['x', 'y', 'z'])
    assert.equal(trust.withheldFileCount, 0)
    assert.deepEqual(trust.releaseAll(), [])
  })

  it('sends a decoy without waiting for a second peer once no more hits can arrive', () => {
    const { send, due } = search()
    send('a', 'ann', 100)
    assert.deepEqual(due(100, true), ['ann'])
  })

  it('shows a peer’s withheld hits once it passes the decoy test, and its later hits immediately', () => {
    const { send, due, answer, reputation } = search()
    send('a', 'ann')
    send('b', 'ann')
    due(1_000)
    assert.deepEqual(answer('ann', 0, 1_100), ['a', 'b'])
    assert.deepEqual(send('c', 'ann'), ['c'])
    assert.equal(reputation.verdictOf('ann', 1_100), 'passed')
    assert.deepEqual(search(reputation).send('d', 'ann', 1_200), ['d'], 'in the next search')
  })

  it('never shows a liar’s hits, even when the search ends, and counts them as fake', () => {
    const { trust, send, due, lies, reputation } = search()
    send('fake', 'liar')
    send('true', 'ann')
    assert.deepEqual(due(1_000), ['liar', 'ann'])
    lies('liar')
    assert.deepEqual(send('fake 2', 'liar'), [])
    assert.deepEqual(cids(trust.releaseAll()), ['true'])
    assert.equal(trust.fakeHitCount, 2)
    const next = search(reputation)
    assert.deepEqual(next.send('fake 3', 'liar', 600), [])
    assert.deepEqual([next.due(9_000, true), cids(next.trust.releaseAll())], [[], []])
  })

  it('shows a file returned by a liar if an honest peer also returns it', () => {
    const { send, due, answer, lies } = search()
    send('a', 'liar')
    due(1_000)
    lies('liar')
    assert.deepEqual(send('a', 'ann', 1_100), [])
    assert.deepEqual(due(2_000), ['ann'])
    assert.deepEqual(answer('ann', 0), ['a'])
  })

  it('does not let a liar corroborate another peer’s hit', () => {
    const { send, due, lies } = search()
    send('x', 'liar')
    due(1_000)
    lies('liar')
    send('a', 'ann', 1_100)
    assert.deepEqual(send('a', 'liar', 1_200), [])
  })

  it('withholds an index server’s hits until the search ends if the server does not respond to its decoy', () => {
    for (const isSilent of [true, false]) {
      const { trust, send, due, answer, reputation } = search()
      send('a', 'mute')
      due(1_000)
      assert.deepEqual(cids(trust.expire(1_000 + DECOY_TIMEOUT_MS - 1)), [])
      assert.equal(trust.isAwaitingDecoyResponse, true)
      if (isSilent) assert.deepEqual(cids(trust.expire(1_000 + DECOY_TIMEOUT_MS)), [])
      else assert.deepEqual(answer('mute', null, 1_100), [])
      assert.equal(trust.isAwaitingDecoyResponse, false)
      assert.deepEqual(cids(trust.releaseAll()), ['a'])
      assert.deepEqual(cids(trust.releaseAll()), [])
      assert.equal(reputation.verdictOf('mute', 2_000), undefined)
    }
  })

  it('shows a neighbour’s hits once a decoy has gone unanswered for twice as long as those hits took to arrive', () => {
    for (const { tookMs, patienceMs } of [
      { tookMs: 10, patienceMs: 200 },
      { tookMs: 300, patienceMs: 600 },
      { tookMs: 4_000, patienceMs: DECOY_TIMEOUT_MS }
    ]) {
      const { trust, send, due } = search()
      send('a', 'ann', tookMs, 'neighbours')
      due(5_000)
      assert.deepEqual(cids(trust.expire(5_000 + patienceMs - 1)), [])
      assert.deepEqual(cids(trust.expire(5_000 + patienceMs)), ['a'])
    }
  })

  it('marks a neighbour as a liar if it returns hits for a decoy after the timeout', () => {
    const { trust, send, due, answer, reputation } = search()
    send('a', 'late', 10, 'neighbours')
    due(1_000)
    trust.expire(1_200)
    answer('late', 5, 1_300)
    assert.equal(reputation.verdictOf('late', 1_300), 'liar')
    assert.deepEqual(send('b', 'late', 1_400), [])
  })

  it('still classifies an index server as honest or as a liar if its response to a decoy arrives after the timeout', () => {
    const { trust, send, due, answer, lies, reputation } = search()
    send('a', 'slow')
    send('b', 'liar')
    assert.deepEqual(due(1_000), ['slow', 'liar'])
    trust.expire(1_000 + DECOY_TIMEOUT_MS)
    assert.deepEqual(answer('slow', 0, 2_500), ['a'])
    lies('liar', 2_500)
    assert.equal(reputation.verdictOf('liar', 2_500), 'liar')
  })

  it('sends decoys only to the senders of the first ten results, and tests the next sender when one of them proves a liar', () => {
    const { send, due, answer } = search()
    for (const from of ['ann', 'bob', 'cid']) for (let i = 0; i < 5; i++) send(`${from} ${i}`, from)
    assert.deepEqual(due(1_000), ['ann', 'bob'])
    answer('ann', 5)
    assert.deepEqual(due(1_000), ['cid'])
  })

  it('sends a bounded number of decoys', () => {
    const { trust, send, due, answer } = search()
    for (let i = 0; i < 300; i++) for (let j = 0; j < 2; j++) send(`${i} ${j}`, `liar${i}`, 100, 'flood')
    const open = () => trust.takeDueDecoys(1_000, false, true).map(({ peer }) => peer)
    let tested = 0
    for (let peersDue = open(); peersDue.length > 0; peersDue = open()) {
      tested += peersDue.length
      assert.ok(peersDue.length <= MAX_DECOYS)
      assert.deepEqual(due(1_000), [])
      for (const peer of peersDue) answer(peer, 1)
    }
    assert.equal(tested, MAX_DECOYS_AFTER_LIAR_FOUND)
    assert.equal(trust.releaseAll().length, (300 - MAX_DECOYS_AFTER_LIAR_FOUND) * 2)
  })

  it('tests all senders of a file concurrently once one of them has lied', () => {
    const { trust, reputation, send, answer } = search()
    reputation.record('met before', 'liar', 0)
    for (const from of ['a', 'b', 'c', 'd']) send('fake', from, 100, 'flood')
    const open = () => trust.takeDueDecoys(1_000, false, true).map(({ peer }) => peer)
    assert.deepEqual(open(), ['a'])
    answer('a', 1)
    assert.deepEqual(open(), ['b', 'c', 'd'])
  })

  it('eventually shows every cid from honest peers, and none returned only by a liar', async () => {
    const step = fc.record({ cid: fc.nat(8), from: fc.nat(4) })
    await fc.assert(
      fc.property(fc.array(step), fc.nat(3), (steps, liars) => {
        const { trust, send, due, answer } = search()
        const shown = new Set<string>()
        const show = (some: readonly string[]): void => some.forEach(cid => void shown.add(cid))
        // Each liar invents its own cids, as a liar without accomplices would.
        const isLiar = (from: number): boolean => from < liars
        for (const { cid, from } of steps) show(send(isLiar(from) ? `${from} ${cid}` : `${cid}`, `${from}`))
        for (let peersDue = due(1_000, true); peersDue.length > 0; peersDue = due(1_000, true)) {
          for (const peer of peersDue) show(answer(peer, isLiar(Number(peer)) ? 1 : 0))
        }
        if (trust.isAwaitingDecoyResponse) return false
        show(cids(trust.releaseAll()))
        const honest = steps.filter(({ from }) => !isLiar(from)).map(({ cid }) => `${cid}`)
        const tooMany = [...shown].filter(cid => cid.includes(' '))
        return honest.every(cid => shown.has(cid)) && (shown.size >= 10 || tooMany.length === 0)
      })
    )
  })
})

describe('Reputation (a decoy test queries a nonexistent file; a liar returns hits for it)', () => {
  it('forgets a passed decoy test after minutes and a lie after an hour, so that peers are tested again', () => {
    const reputation = new Reputation(0)
    reputation.record('ann', 'passed', 1_000)
    reputation.record('liar', 'liar', 1_000)
    assert.equal(reputation.verdictOf('ann', 1_000 + HONEST_VERDICT_TTL_MS - 1), 'passed')
    assert.equal(reputation.verdictOf('ann', 1_000 + HONEST_VERDICT_TTL_MS), undefined)
    assert.equal(reputation.isLiar('liar', 1_000 + LIAR_VERDICT_TTL_MS - 1), true)
    assert.equal(reputation.isLiar('liar', 1_000 + LIAR_VERDICT_TTL_MS), false)
  })

  it('keeps a peer marked as a liar even if it passes a later decoy test', () => {
    const reputation = new Reputation(0)
    reputation.record('liar', 'liar', 0)
    reputation.record('liar', 'passed', 1_000)
    assert.equal(reputation.verdictOf('liar', 1_000), 'liar')
  })

  it('limits how many peers it remembers, and never forgets a liar to make space for peers that passed a decoy test', () => {
    const reputation = new Reputation(0)
    reputation.record('liar', 'liar', 0)
    for (let i = 0; i < 20_000; i++) reputation.record(`peer ${i}`, 'passed', 0)
    assert.equal(reputation.isLiar('liar', 0), true)
    assert.ok(reputation.size <= 4_097)
  })
})
