import assert from 'node:assert/strict'
import { completeClock, nodeClock, systemClock } from '../../../../src/node/timing/system-clock.ts'
import { disposableTimer, sleep } from '../../../../src/node/timing/timers.ts'
import { ManualClock } from '../../../support/manual-clock.ts'

describe('the timers of a clock', () => {
  it('default to the system timers if the clock has only `now`', async () => {
    const { timers } = completeClock({ now: () => 0 })
    const fired: string[] = []
    timers.after(1, () => fired.push('cancelled'))()
    const { promise, resolve } = Promise.withResolvers<void>()
    const stop = timers.every(1, () => fired.push('tick') === 2 && timers.after(1, resolve) && stop())
    await promise
    assert.deepEqual(fired, ['tick', 'tick'])
  })

  it('fire in order of due time during ManualClock.advance(), and ignore the time that ManualClock.jump() skips', async () => {
    const clock = new ManualClock(1_000)
    const { timers } = completeClock(clock)
    const fired: string[] = []
    const record = (name: string) => () => fired.push(`${name} ${timers.uptime()}`)
    timers.every(20, record('tick'))
    timers.after(51, record('late'))
    timers.after(5, record('cancelled'))()
    timers.after(10, () => queueMicrotask(() => timers.after(15, record('nested'))))
    clock.jump(500)
    await clock.advance(50)
    assert.deepEqual(fired, ['tick 20', 'nested 25', 'tick 40'])
    assert.equal(clock.now(), 1_550)
  })
})

describe("a node's clock, which wraps a caller-supplied clock", () => {
  const supplying = (manual: ManualClock) => nodeClock({ now: () => manual.now(), timers: manual.timers })

  it('fires a timeout once, as soon as its delay has passed either in real time or on the supplied clock', async () => {
    const manual = new ManualClock(1_000)
    const clock = supplying(manual)
    const fired: string[] = []
    clock.timers.after(1, () => fired.push('real'))
    clock.timers.after(1, () => fired.push('cancelled'))()
    clock.timers.after(3_600_000, () => fired.push('advanced'))
    await sleep(clock, 2)
    assert.deepEqual([fired, clock.now()], [['real'], 1_000])
    const before = clock.steadyNow()
    await manual.advance(3_700_000)
    assert.deepEqual(fired, ['real', 'advanced'])
    assert.ok(clock.steadyNow() - before >= 3_600_000)
  })

  it("does not double an interval's ticks if the supplied clock's timers also run in real time", async () => {
    let [supplied, fired] = [0, 0]
    const every: typeof systemClock.timers.every = (ms, task) =>
      systemClock.timers.every(ms, () => {
        supplied++
        task()
      })
    const clock = nodeClock({ now: Date.now, timers: { ...systemClock.timers, every } })
    using _ticks = disposableTimer(clock.timers.every(10, () => fired++))
    while (supplied < 10) await sleep(systemClock, 10)
    assert.ok(fired < supplied * 1.5, `${fired} for ${supplied}`)
  })

  it('does not advance in real time if it wraps a ManualClock', async () => {
    const clock = nodeClock(new ManualClock())
    const before = clock.steadyNow()
    clock.timers.after(1, assert.fail)
    await sleep(systemClock, 5)
    assert.equal(clock.steadyNow(), before)
  })
})

describe('sleep', () => {
  it('keeps the process alive, unlike a plain timer, and can be aborted', async () => {
    const alive = (): number => process.getActiveResourcesInfo().filter(type => type === 'Timeout').length
    const before = alive()
    using _plain = disposableTimer(systemClock.timers.after(60_000, assert.fail))
    const stop = new AbortController()
    const sleeping = sleep(systemClock, 60_000, { signal: stop.signal })
    assert.equal(alive(), before + 1)
    stop.abort('stopped')
    await assert.rejects(sleeping, { name: 'AbortError', cause: 'stopped' })
  })
})
