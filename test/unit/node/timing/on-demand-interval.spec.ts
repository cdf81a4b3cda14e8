import assert from 'node:assert/strict'
import { OnDemandInterval } from '../../../../src/node/timing/on-demand-interval.ts'
import { ManualClock } from '../../../support/manual-clock.ts'

function setUp(busyUntil: number) {
  const clock = new ManualClock(0)
  const runs: number[] = []
  const interval = new OnDemandInterval(clock, {
    intervalMs: 10,
    task: () => void runs.push(clock.now()),
    hasWork: () => clock.now() < busyUntil
  })
  return { clock, runs, interval }
}

describe('OnDemandInterval', () => {
  it('runs until no work is left, and again one interval after the first wake-up', async () => {
    const { clock, runs, interval } = setUp(20)
    interval.start()
    await clock.advance(100)

    interval.wake()
    await clock.advance(5)
    interval.wake()
    await clock.advance(100)
    assert.deepEqual(runs, [10, 20, 110])
  })

  it('ignores wake-ups before it starts and after it stops', async () => {
    const { clock, runs, interval } = setUp(Infinity)
    interval.wake()
    await clock.advance(100)

    interval.start()
    interval.stop()
    interval.wake()
    await clock.advance(100)
    assert.deepEqual(runs, [])
  })
})
