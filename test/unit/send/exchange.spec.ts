import assert from 'node:assert/strict'
import type { PeerKey } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import {
  CpaceError,
  ExchangeInitiator,
  ExchangeResponder,
  MAX_WRONG_CODE_ATTEMPTS
} from '../../../src/send/index.ts'

const SECRET = 'fox-violin'
const HOUR = 60 * 60_000
const random = seededRandom(1)

function guard({ self = 'ann', keep = false, secret = SECRET } = {}): ExchangeResponder {
  return new ExchangeResponder({ secret, self, keep, endsAt: HOUR, random }, 0)
}

function initiator(asker: PeerKey, sender = 'ann', secret = SECRET): ExchangeInitiator {
  return new ExchangeInitiator(secret, { initiator: asker, sender }, random)
}

/** Runs a complete exchange. Returns the sender's refusal, or whether the requester accepted its proof. */
function run(sender: ExchangeResponder, asker: PeerKey, secret = SECRET, now = 0): string {
  const side = initiator(asker, 'ann', secret)
  const share = sender.onRequest(asker, side.request, now)
  if (typeof share === 'string') return share
  const tag = sender.onTag(asker, side.prove(share))
  if (typeof tag === 'string') return tag
  return side.isValidSenderTag(tag) ? 'proved' : 'no proof'
}

describe('the handshake that verifies a transfer’s access code', () => {
  it('proves to both sides that the other knows the code, and authorises only that requester', () => {
    const sender = guard()
    assert.equal(sender.isAuthorised('bob'), false)
    assert.equal(run(sender, 'bob'), 'proved')
    assert.deepEqual(
      ['bob', 'carl'].map(peer => sender.isAuthorised(peer)),
      [true, false]
    )
  })

  it('rejects an impostor’s response and a replayed proof', () => {
    const side = initiator('bob')
    const eve = guard({ secret: 'fox-fox' })
    const share = eve.onRequest('bob', side.request, 0) as Uint8Array
    assert.equal(eve.onTag('bob', side.prove(share)), 'wrong')
    assert.equal(side.isValidSenderTag(new Uint8Array(64)), false)
    const sender = guard()
    const first = initiator('bob')
    const tag = sender.onTag('bob', first.prove(sender.onRequest('bob', first.request, 0) as Uint8Array))
    const second = initiator('bob')
    second.prove(sender.onRequest('bob', second.request, 0) as Uint8Array)
    assert.equal(second.isValidSenderTag(tag as Uint8Array), false)
  })

  it('treats a man in the middle as a peer with the wrong code', () => {
    const sender = guard()
    // Bob is connected to Mallory and takes her for the sender, while Ann takes her for the requester.
    const bob = initiator('bob', 'mallory')
    const share = sender.onRequest('mallory', bob.request, 0) as Uint8Array
    assert.equal(sender.onTag('mallory', bob.prove(share)), 'wrong')
    assert.deepEqual([sender.isAuthorised('mallory'), sender.wrongTagCount], [false, 1])
  })

  it('fails if a requester echoes the sender’s confirmation tag back as its own', () => {
    const sender = guard()
    const own = initiator('ann', 'ann')
    const share = sender.onRequest('ann', own.request, 0) as Uint8Array
    // The sender's tag is not valid as a requester's tag.
    const tag = sender.onTag('ann', own.prove(share)) as Uint8Array
    assert.equal(sender.onRequest('ann', own.request, 0) instanceof Uint8Array, true)
    assert.equal(sender.onTag('ann', tag), 'wrong')
  })
})

describe('a send code (the access phrase of a transfer)', () => {
  it('is revoked after five wrong guesses, after which even a peer with the correct code is refused', () => {
    const sender = guard()
    for (let i = 0; i < MAX_WRONG_CODE_ATTEMPTS; i++)
      assert.equal(run(sender, `eve${i}`, `fox-${i}`), 'wrong')
    assert.deepEqual([sender.hasTooManyWrongTags, run(sender, 'bob')], [true, 'over'])
  })

  it('allows 100 concurrent guessers five attempts in total @slow', () => {
    const sender = guard()
    const sides = Array.from({ length: 100 }, (_, i) => initiator(`eve${i}`, 'ann', `fox-${i}`))
    const shares = sides.map((side, i) => sender.onRequest(`eve${i}`, side.request, 0))
    const tried = shares.flatMap((share, i) => (typeof share === 'string' ? [] : [i]))
    assert.equal(tried.length, MAX_WRONG_CODE_ATTEMPTS)
    assert.ok(shares.filter(share => typeof share === 'string').every(share => share === 'busy'))
    for (const i of tried)
      assert.equal(sender.onTag(`eve${i}`, sides[i]!.prove(shares[i] as Uint8Array)), 'wrong')
    assert.equal(sender.wrongTagCount, MAX_WRONG_CODE_ATTEMPTS)
    assert.equal(run(sender, 'eve100'), 'over')
  })

  it('records no wrong guess when a peer abandons its handshake, or sends a confirmation tag without having started a handshake', () => {
    const sender = guard()
    for (let i = 0; i < MAX_WRONG_CODE_ATTEMPTS; i++)
      sender.onRequest(`eve${i}`, initiator(`eve${i}`).request, 0)
    assert.equal(run(sender, 'bob'), 'busy')
    assert.equal(sender.onTag('mallory', new Uint8Array(64)), 'busy')
    sender.onAbort('eve3')
    assert.deepEqual([run(sender, 'bob'), sender.wrongTagCount], ['proved', 0])
  })

  it('can be reused by the first peer that used it, and is refused to every other peer', () => {
    const sender = guard()
    assert.deepEqual(
      [run(sender, 'bob'), run(sender, 'carl'), run(sender, 'bob')],
      ['proved', 'used', 'proved']
    )
  })

  it('authorises only the peer that finishes its handshake first when two peers use it concurrently', () => {
    const sender = guard()
    const [bob, carl] = [initiator('bob'), initiator('carl')]
    const shares = [
      sender.onRequest('bob', bob.request, 0),
      sender.onRequest('carl', carl.request, 0)
    ] as Uint8Array[]
    assert.ok(sender.onTag('carl', carl.prove(shares[1]!)) instanceof Uint8Array)
    assert.equal(sender.onTag('bob', bob.prove(shares[0]!)), 'used')
  })

  it('can be used by several peers until it expires, if the `keep` option is set', () => {
    const sender = guard({ keep: true })
    assert.deepEqual(
      ['bob', 'carl'].map(peer => run(sender, peer)),
      ['proved', 'proved']
    )
    assert.equal(run(sender, 'dora', SECRET, HOUR), 'over')
  })

  it('can be attempted only at a limited rate @slow', () => {
    const sender = guard()
    const { request } = initiator('eve')
    const responses = Array.from({ length: 25 }, () => {
      const response = sender.onRequest('eve', request, 0)
      sender.onAbort('eve')
      return response
    })
    assert.equal(responses.filter(response => response === 'busy').length, 5)
    assert.equal(run(sender, 'bob', SECRET, 1_000), 'proved')
  })

  it('stays usable after an invalid CPace key share is rejected', () => {
    const sender = guard()
    const ask = { ...initiator('eve').request, share: new Uint8Array(32) }
    assert.throws(() => sender.onRequest('eve', ask, 0), CpaceError)
    assert.throws(() => initiator('bob').prove(new Uint8Array(32)), CpaceError)
    assert.equal(run(sender, 'eve'), 'proved')
  })
})
