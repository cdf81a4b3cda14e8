import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { setImmediate as turn, setTimeout as wait } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { systemClock } from '../../../../src/node/timing/system-clock.ts'
import { timeLimit } from '../../../../src/node/timing/time-limit.ts'
import { eventually } from '../../../../src/testnet/eventually.ts'

describe('a time limit', () => {
  it('aborts with a TimeoutError when it expires', async () => {
    using limit = timeLimit(systemClock, 1)
    await assert.rejects(wait(60_000, undefined, { signal: limit.signal }), { name: 'AbortError' })
    assert.equal(limit.signal.reason.name, 'TimeoutError')
  })

  it('aborts with the reason of the first parent signal to abort', () => {
    const [first, second] = [new AbortController(), new AbortController()]
    using limit = timeLimit(systemClock, 60_000, first.signal, second.signal)
    second.abort('stopped')
    first.abort('late')
    assert.equal(limit.signal.reason, 'stopped')
  })

  it('is aborted immediately if a parent signal is already aborted', () => {
    using limit = timeLimit(systemClock, 60_000, new AbortController().signal, AbortSignal.abort('gone'))
    assert.equal(limit.signal.reason, 'gone')
  })

  it('leaves no listener on a long-lived parent signal', () => {
    const running = new AbortController()
    for (let i = 0; i < 3; i++) {
      using limit = timeLimit(systemClock, 60_000, running.signal)
      assert.equal(limit.signal.aborted, false)
      assert.equal(getEventListeners(running.signal, 'abort').length, 1)
    }
    assert.equal(getEventListeners(running.signal, 'abort').length, 0)
  })

  it('is garbage-collected after disposal, even if it was passed to AbortSignal.any @slow', async () => {
    setFlagsFromString('--expose-gc')
    const collect = runInNewContext('gc') as () => void
    const running = new AbortController()
    const work = (): WeakRef<AbortSignal> => {
      using limit = timeLimit(systemClock, 60_000, running.signal)
      AbortSignal.any([limit.signal, running.signal]).throwIfAborted()
      return new WeakRef(limit.signal)
    }
    const ended = Array.from({ length: 20 }, work)
    // A WeakRef keeps its target alive until the end of the event-loop tick in which it was created. One
    // garbage collection does not always free every object.
    await eventually(async () => {
      await turn()
      collect()
      assert.equal(ended.filter(signal => signal.deref() !== undefined).length, 0)
    })
  })
})
