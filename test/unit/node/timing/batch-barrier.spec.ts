import assert from 'node:assert/strict'
import { BatchBarrier } from '../../../../src/node/timing/batch-barrier.ts'
import { ManualClock } from '../../../support/manual-clock.ts'

describe('BatchBarrier', () => {
  const cases = [
    { name: 'releases the last expected caller at once', callers: 1, expected: 0, afterMs: 0 },
    { name: 'waits briefly for a few more callers', callers: 1, expected: 1, afterMs: 100 },
    { name: 'waits longer while many callers are expected', callers: 2, expected: 8, afterMs: 1_000 },
    { name: 'releases a full batch at once', callers: 8, expected: 8, afterMs: 0 }
  ]

  for (const { name, callers, expected, afterMs } of cases)
    it(name, async () => {
      const clock = new ManualClock()
      const barrier = new BatchBarrier(clock, { size: 8, waitMs: 100, longWaitMs: 1_000 })
      const startedAt = clock.steadyNow()
      const waits = Array.from({ length: callers }, () =>
        barrier.join(expected).then(() => clock.steadyNow() - startedAt)
      )

      await Promise.resolve()
      await clock.advance(2_000)
      assert.deepEqual(await Promise.all(waits), Array(callers).fill(afterMs))
    })
})
