import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { unrefTimersOf } from '../../../src/cli/stop-timers.ts'

describe('unrefTimersOf', () => {
  it('releases the timers that a stop leaves behind, but no earlier or later one', async () => {
    using earlier = setTimeout(() => undefined, 60_000)
    let leftBehind: NodeJS.Timeout | undefined

    await unrefTimersOf(async () => {
      await nextTurn()
      leftBehind = setTimeout(() => undefined, 60_000)
      assert.ok(leftBehind.hasRef())
    })
    using later = setTimeout(() => undefined, 60_000)
    using during = leftBehind!

    assert.deepEqual([earlier.hasRef(), during.hasRef(), later.hasRef()], [true, false, true])
  })
})
