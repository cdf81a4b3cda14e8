import assert from 'node:assert/strict'
import { TokenBucket } from '../../../src/base/token-bucket.ts'

describe('TokenBucket', () => {
  it('allows its burst immediately, then refills at its rate', () => {
    const bucket = new TokenBucket({ perSecond: 10, burst: 20 }, 0)
    assert.ok(bucket.take(20, 0))
    assert.ok(!bucket.take(1, 0))
    assert.equal(bucket.waitMs(5, 0), 500)
    assert.ok(!bucket.take(5, 499))
    assert.ok(bucket.take(5, 500))
  })

  it('does not accumulate more tokens than its burst', () => {
    const bucket = new TokenBucket({ perSecond: 10, burst: 20 }, 0)
    assert.ok(!bucket.take(21, 1_000_000))
  })

  it('grants no tokens until a negative balance is repaid', () => {
    const bucket = new TokenBucket({ perSecond: 10, burst: 20 }, 0)
    bucket.charge(50, 0)
    assert.equal(bucket.available(0), -30)
    assert.ok(!bucket.take(1, 3_000))
    assert.ok(bucket.take(1, 3_100))
  })

  it('keeps refilling after the clock is set back', () => {
    const bucket = new TokenBucket({ perSecond: 10, burst: 10 }, 1_000_000)
    assert.ok(bucket.take(10, 1_000_000))
    assert.ok(!bucket.take(1, 0))
    assert.ok(bucket.take(10, 1_000))
  })
})
