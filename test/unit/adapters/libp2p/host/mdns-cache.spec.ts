import assert from 'node:assert/strict'
import { MdnsCache } from '../../../../../src/adapters/libp2p/host/mdns-cache.ts'
import { TokenBucket } from '../../../../../src/base/token-bucket.ts'

const TTL = 4_500
const SECOND = 1_000

function heardNodes(): MdnsCache {
  return new MdnsCache(new TokenBucket({ burst: 100, perSecond: 1 }, 0))
}

const names = (heard: MdnsCache, now: number): string[] => heard.known(now).map(({ name }) => name)

describe('MdnsCache', () => {
  it('names whom it knows while half of the life of the answer is left (RFC 6762, section 7.1)', () => {
    const heard = heardNodes()
    heard.onAnswer({ name: 'ann', ttl: TTL, text: 'here' }, 0)
    assert.deepEqual(heard.known(500 * SECOND), [{ name: 'ann', ttl: 4_000 }])
    assert.deepEqual(names(heard, 2_250 * SECOND), ['ann'])
    assert.deepEqual(names(heard, 2_251 * SECOND), [])
    heard.onAnswer({ name: 'ann', ttl: TTL, text: 'here' }, 2_300 * SECOND)
    assert.deepEqual(names(heard, 2_300 * SECOND), ['ann'])
  })

  it('forgets one who says goodbye, a second later (RFC 6762, section 10.1)', () => {
    const heard = heardNodes()
    heard.onAnswer({ name: 'ann', ttl: TTL, text: 'here' }, 0)
    assert.equal(heard.onAnswer({ name: 'ann', ttl: 0, text: 'here' }, SECOND), false)
    assert.deepEqual(names(heard, SECOND), ['ann'])
    assert.deepEqual(names(heard, 2 * SECOND), [])
  })

  it('passes on what is new, and what is not once a minute', () => {
    const heard = heardNodes()
    const says = (text: string, at: number): boolean => heard.onAnswer({ name: 'ann', ttl: TTL, text }, at)
    assert.equal(says('here', 0), true)
    assert.equal(says('here', 59 * SECOND), false)
    assert.equal(says('here', 60 * SECOND), true)
    assert.equal(says('there', 61 * SECOND), true)
  })

  it('takes 100 new nodes at once, then one a second, and asks the others again', () => {
    const heard = heardNodes()
    const told = Array.from({ length: 2_500 }, (_, i) => `made up ${i}`).filter(name =>
      heard.onAnswer({ name, ttl: TTL, text: name }, 0)
    )
    assert.equal(told.length, 100)
    assert.equal(heard.known(0).length, 100)
    assert.equal(heard.onAnswer({ name: 'ann', ttl: TTL, text: 'here' }, 500), false)
    assert.equal(heard.onAnswer({ name: 'ann', ttl: TTL, text: 'here' }, SECOND), true)
  })
})
