import assert from 'node:assert/strict'
import { DirectPathBackoff } from '../../../src/reach/direct-path-backoff.ts'

it('a direct path to a relayed peer is retried after 30 s, with the backoff doubling up to 10 minutes', () => {
  const retries = new DirectPathBackoff()
  let now = 1_000
  assert.equal(retries.isDue(now), false)
  for (const seconds of [30, 60, 120, 240, 480, 600, 600]) {
    retries.onAttempt(now)
    now += seconds * 1_000
    assert.deepEqual([retries.isDue(now - 1), retries.isDue(now)], [false, true], `${seconds} s`)
  }
})
