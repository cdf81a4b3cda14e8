import assert from 'node:assert/strict'
import { setTimeout as wait } from 'node:timers/promises'
import { watchLoad } from '../../../../src/adapters/os/event-loop-load.ts'
import { eventually } from '../../../../src/testnet/index.ts'

describe('watchLoad', () => {
  it('reports a blocked event loop, and recovers when it is idle again @slow', async () => {
    await wait(1)
    const isBusy = watchLoad()
    assert.equal(isBusy(), false)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600)
    assert.equal(isBusy(), true)
    await eventually(() => !isBusy())
  })
})
