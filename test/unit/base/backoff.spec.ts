import assert from 'node:assert/strict'
import { backoffMs } from '../../../src/base/backoff.ts'

describe('backoffMs', () => {
  it('doubles up to the maximum, and stays there after any number of attempts', () => {
    assert.deepEqual(
      [0, 1, 2, 3, 32, 5_000].map(attempt => backoffMs(attempt, 100, 500)),
      [100, 200, 400, 500, 500, 500]
    )
  })
})
