import assert from 'node:assert/strict'
import type { PeerKey } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { CodeGuard, CpaceError, ExchangeInitiator, MAX_WRONG_TAGS } from '../../../src/send/index.ts'

const SECRET = 'fox-violin'
const HOUR = 60 * 60_000
const random = seededRandom(1)

function guard({ self = 'ann', keep = false, secret = SECRET } = {}): CodeGuard {
  return new CodeGuard({ secret, self, keep, endsAt: HOUR, random }, 0)
}

function asking(asker: PeerKey, sender = 'ann', secret = SECRET): ExchangeInitiator {
  return new ExchangeInitiator(secret, { asker, sender }, random)
}

/** What a whole run comes to, as both see it. */
function run(sender: CodeGuard, asker: PeerKey, secret = SECRET, now = 0): string {
  const side = asking(asker, 'ann', secret)
  const share = sender.onAsk(asker, side.ask, now)
  if (typeof share === 'string') return share
  const tag = sender.onTag(asker, side.prove(share))
  if (typeof tag === 'string') return tag
  return side.isProof(tag) ? 'proved' : 'no proof'
}

describe('asker and sender', () => {
  it('prove to one another that they know the code, and what is sent is for that peer alone', () => {
    const sender = guard()
    assert.equal(sender.isFor('bob'), false)
    assert.equal(run(sender, 'bob'), 'proved')
    assert.deepEqual(
      ['bob', 'carl'].map(peer => sender.isFor(peer)),
      [true, false]
    )
  })

  it('find no proof in what somebody else answers, or says again', () => {
    const side = asking('bob')
    const eve = guard({ secret: 'fox-fox' })
    const share = eve.onAsk('bob', side.ask, 0) as Uint8Array
    assert.equal(eve.onTag('bob', side.prove(share)), 'wrong')
    assert.equal(side.isProof(new Uint8Array(64)), false)
    const sender = guard()
    const first = asking('bob')
    const tag = sender.onTag('bob', first.prove(sender.onAsk('bob', first.ask, 0) as Uint8Array))
    const second = asking('bob')
    second.prove(sender.onAsk('bob', second.ask, 0) as Uint8Array)
    assert.equal(second.isProof(tag as Uint8Array), false)
  })

  it('see somebody who passes all between them on as one who does not know the code', () => {
    const sender = guard()
    // Bob is connected to mallory, and takes her for the sender; ann takes her for the asker.
    const bob = asking('bob', 'mallory')
    const share = sender.onAsk('mallory', bob.ask, 0) as Uint8Array
    assert.equal(sender.onTag('mallory', bob.prove(share)), 'wrong')
    assert.deepEqual([sender.isFor('mallory'), sender.wrong], [false, 1])
  })

  it('are no one node that talks to itself', () => {
    const sender = guard()
    const own = asking('ann', 'ann')
    const share = sender.onAsk('ann', own.ask, 0) as Uint8Array
    // The tag of the sender is not that of an asker.
    const tag = sender.onTag('ann', own.prove(share)) as Uint8Array
    assert.equal(sender.onAsk('ann', own.ask, 0) instanceof Uint8Array, true)
    assert.equal(sender.onTag('ann', tag), 'wrong')
  })
})

describe('a code', () => {
  it('is over after five wrong tags, also for who knows it', () => {
    const sender = guard()
    for (let i = 0; i < MAX_WRONG_TAGS; i++) assert.equal(run(sender, `eve${i}`, `fox-${i}`), 'wrong')
    assert.deepEqual([sender.isGuessed, run(sender, 'bob')], [true, 'over'])
  })

  it('gives 100 peers that guess at once five tries together @slow', () => {
    const sender = guard()
    const sides = Array.from({ length: 100 }, (_, i) => asking(`eve${i}`, 'ann', `fox-${i}`))
    const shares = sides.map((side, i) => sender.onAsk(`eve${i}`, side.ask, 0))
    const tried = shares.flatMap((share, i) => (typeof share === 'string' ? [] : [i]))
    assert.equal(tried.length, MAX_WRONG_TAGS)
    assert.ok(shares.filter(share => typeof share === 'string').every(share => share === 'busy'))
    for (const i of tried)
      assert.equal(sender.onTag(`eve${i}`, sides[i]!.prove(shares[i] as Uint8Array)), 'wrong')
    assert.equal(sender.wrong, MAX_WRONG_TAGS)
    assert.equal(run(sender, 'eve100'), 'over')
  })

  it('takes a try back of who goes without a tag, and counts no tag without a try', () => {
    const sender = guard()
    for (let i = 0; i < MAX_WRONG_TAGS; i++) sender.onAsk(`eve${i}`, asking(`eve${i}`).ask, 0)
    assert.equal(run(sender, 'bob'), 'busy')
    assert.equal(sender.onTag('mallory', new Uint8Array(64)), 'busy')
    sender.onGone('eve3')
    assert.deepEqual([run(sender, 'bob'), sender.wrong], ['proved', 0])
  })

  it('is used by the first, who may come back', () => {
    const sender = guard()
    assert.deepEqual(
      [run(sender, 'bob'), run(sender, 'carl'), run(sender, 'bob')],
      ['proved', 'used', 'proved']
    )
  })

  it('is for the quicker one of two that know it', () => {
    const sender = guard()
    const [bob, carl] = [asking('bob'), asking('carl')]
    const shares = [sender.onAsk('bob', bob.ask, 0), sender.onAsk('carl', carl.ask, 0)] as Uint8Array[]
    assert.ok(sender.onTag('carl', carl.prove(shares[1]!)) instanceof Uint8Array)
    assert.equal(sender.onTag('bob', bob.prove(shares[0]!)), 'used')
  })

  it('is for several when it is kept, and ends with its time', () => {
    const sender = guard({ keep: true })
    assert.deepEqual(
      ['bob', 'carl'].map(peer => run(sender, peer)),
      ['proved', 'proved']
    )
    assert.equal(run(sender, 'dora', SECRET, HOUR), 'over')
  })

  it('is asked for only so often @slow', () => {
    const sender = guard()
    const { ask } = asking('eve')
    const answers = Array.from({ length: 25 }, () => {
      const answer = sender.onAsk('eve', ask, 0)
      sender.onGone('eve')
      return answer
    })
    assert.equal(answers.filter(answer => answer === 'busy').length, 5)
    assert.equal(run(sender, 'bob', SECRET, 1_000), 'proved')
  })

  it('is not hurt by a share that is none', () => {
    const sender = guard()
    const ask = { ...asking('eve').ask, share: new Uint8Array(32) }
    assert.throws(() => sender.onAsk('eve', ask, 0), CpaceError)
    assert.throws(() => asking('bob').prove(new Uint8Array(32)), CpaceError)
    assert.equal(run(sender, 'eve'), 'proved')
  })
})
