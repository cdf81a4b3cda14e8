import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { setImmediate as turn, setTimeout as wait } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { systemClock } from '../../../../src/node/timing/system-clock.ts'
import { timeLimit } from '../../../../src/node/timing/time-limit.ts'
import { eventually } from '../../../../src/testnet/eventually.ts'

describe('a time limit', () => {
  it('aborts after its time, and says so', async () => {
    using limit = timeLimit(systemClock, 1)
    await assert.rejects(wait(60_000, undefined, { signal: limit.signal }), { name: 'AbortError' })
    assert.equal(limit.signal.reason.name, 'TimeoutError')
  })

  it('aborts with the first signal that does, and with its reason', () => {
    const [first, second] = [new AbortController(), new AbortController()]
    using limit = timeLimit(systemClock, 60_000, first.signal, second.signal)
    second.abort('stopped')
    first.abort('late')
    assert.equal(limit.signal.reason, 'stopped')
  })

  it('is over at once when a signal has aborted before', () => {
    using limit = timeLimit(systemClock, 60_000, new AbortController().signal, AbortSignal.abort('gone'))
    assert.equal(limit.signal.reason, 'gone')
  })

  it('leaves nothing at a signal that lives as long as the node', () => {
    const running = new AbortController()
    for (let i = 0; i < 3; i++) {
      using limit = timeLimit(systemClock, 60_000, running.signal)
      assert.equal(limit.signal.aborted, false)
      assert.equal(getEventListeners(running.signal, 'abort').length, 1)
    }
    assert.equal(getEventListeners(running.signal, 'abort').length, 0)
  })

  it('goes from memory with the work, also when the work joined it to another signal @slow', async () => {
    setFlagsFromString('--expose-gc')
    const collect = runInNewContext('gc') as () => void
    const running = new AbortController()
    const work = (): WeakRef<AbortSignal> => {
      using limit = timeLimit(systemClock, 60_000, running.signal)
      AbortSignal.any([limit.signal, running.signal]).throwIfAborted()
      return new WeakRef(limit.signal)
    }
    const ended = Array.from({ length: 20 }, work)
    // A weak reference holds on to its target until the turn in which it was made has ended.
    // One collection does not always free every object.
    await eventually(async () => {
      await turn()
      collect()
      assert.equal(ended.filter(signal => signal.deref() !== undefined).length, 0)
    })
  })
})
