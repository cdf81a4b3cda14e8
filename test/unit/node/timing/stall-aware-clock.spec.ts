import assert from 'node:assert/strict'
import { StallAwareClock } from '../../../../src/node/timing/stall-aware-clock.ts'

describe('StallAwareClock', () => {
  let real = 1_000
  const clock = (): StallAwareClock => new StallAwareClock({ now: () => real })

  it('follows the underlying clock while timers fire on time or nearly so', () => {
    const stallAware = clock()
    stallAware.expectTick(25)
    for (const ms of [25, 60, 120]) {
      real += ms
      stallAware.expectTick(25)
    }
    assert.equal(stallAware.now(), real)
  })

  it('subtracts the time by which a timer fired late', () => {
    const stallAware = clock()
    stallAware.expectTick(25)
    real += 25 + 700
    stallAware.expectTick(25)
    assert.equal(stallAware.now(), real - 700)
    real += 25 + 300
    stallAware.expectTick(25)
    assert.equal(stallAware.now(), real - 1_000)
  })

  it('does not treat the time after stopExpectingTick() as an event-loop stall', () => {
    const stallAware = clock()
    stallAware.expectTick(25)
    stallAware.stopExpectingTick()
    real += 5_000
    stallAware.expectTick(25)
    assert.equal(stallAware.now(), real)
  })
})
