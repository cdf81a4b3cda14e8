import assert from 'node:assert/strict'
import { timersOf } from '../../../../src/node/timing/timers.ts'
import { ManualClock } from '../../../support/manual-clock.ts'

describe('the timers of a clock', () => {
  it('are those of the system when it has only `now`', async () => {
    const timers = timersOf({ now: () => 0 })
    const fired: string[] = []
    timers.after(1, () => fired.push('cancelled'))()
    const { promise, resolve } = Promise.withResolvers<void>()
    const stop = timers.every(1, () => fired.push('tick') === 2 && timers.after(1, resolve) && stop())
    await promise
    assert.deepEqual(fired, ['tick', 'tick'])
  })

  it('fire in order when a manual clock advances, and not when it jumps', async () => {
    const clock = new ManualClock(1_000)
    const timers = timersOf(clock)
    const fired: string[] = []
    const note = (name: string) => () => fired.push(`${name} ${timers.uptime()}`)
    timers.every(20, note('tick'))
    timers.after(51, note('late'))
    timers.after(5, note('cancelled'))()
    timers.after(10, () => queueMicrotask(() => timers.after(15, note('nested'))))
    clock.jump(500)
    await clock.advance(50)
    assert.deepEqual(fired, ['tick 20', 'nested 25', 'tick 40'])
    assert.equal(clock.now(), 1_550)
  })
})
