import assert from 'node:assert/strict'
import { MdnsCache } from '../../../../../src/adapters/libp2p/discovery/mdns-cache.ts'
import { TokenBucket } from '../../../../../src/base/token-bucket.ts'

const TTL = 4_500
const SECOND = 1_000

function newCache(): MdnsCache {
  return new MdnsCache(new TokenBucket({ burst: 100, perSecond: 1 }, 0))
}

const names = (cache: MdnsCache, now: number): string[] => cache.knownAnswers(now).map(({ name }) => name)

describe('MdnsCache', () => {
  it('lists a node as a known answer while at least half of its TTL remains (RFC 6762, section 7.1)', () => {
    const cache = newCache()
    cache.onResponse({ name: 'ann', ttl: TTL, text: 'here' }, 0)
    assert.deepEqual(cache.knownAnswers(500 * SECOND), [{ name: 'ann', ttl: 4_000 }])
    assert.deepEqual(names(cache, 2_250 * SECOND), ['ann'])
    assert.deepEqual(names(cache, 2_251 * SECOND), [])
    cache.onResponse({ name: 'ann', ttl: TTL, text: 'here' }, 2_300 * SECOND)
    assert.deepEqual(names(cache, 2_300 * SECOND), ['ann'])
  })

  it('drops a node one second after its goodbye packet (RFC 6762, section 10.1)', () => {
    const cache = newCache()
    cache.onResponse({ name: 'ann', ttl: TTL, text: 'here' }, 0)
    assert.equal(cache.onResponse({ name: 'ann', ttl: 0, text: 'here' }, SECOND), false)
    assert.deepEqual(names(cache, SECOND), ['ann'])
    assert.deepEqual(names(cache, 2 * SECOND), [])
  })

  it('reports a changed record immediately, and an unchanged one once a minute', () => {
    const cache = newCache()
    const receive = (text: string, at: number): boolean =>
      cache.onResponse({ name: 'ann', ttl: TTL, text }, at)
    assert.equal(receive('here', 0), true)
    assert.equal(receive('here', 59 * SECOND), false)
    assert.equal(receive('here', 60 * SECOND), true)
    assert.equal(receive('there', 61 * SECOND), true)
  })

  it('admits a burst of 100 new nodes, then one per second, and does not list rejected nodes as known answers', () => {
    const cache = newCache()
    const admitted = Array.from({ length: 2_500 }, (_, i) => `made up ${i}`).filter(name =>
      cache.onResponse({ name, ttl: TTL, text: name }, 0)
    )
    assert.equal(admitted.length, 100)
    assert.equal(cache.knownAnswers(0).length, 100)
    assert.equal(cache.onResponse({ name: 'ann', ttl: TTL, text: 'here' }, 500), false)
    assert.equal(cache.onResponse({ name: 'ann', ttl: TTL, text: 'here' }, SECOND), true)
  })
})
