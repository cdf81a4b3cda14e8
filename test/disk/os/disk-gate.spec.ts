import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { DiskGate } from '../../../src/adapters/os/disk-gate.ts'
import { replaceBuiltin, stopPretending } from '../../support/pretend.ts'

describe('The limiter for file system calls to a network disk', () => {
  let gate: DiskGate
  let response: PromiseWithResolvers<string>

  async function advance(seconds: number): Promise<void> {
    for (let i = 0; i < 2 * seconds; i++) {
      mock.timers.tick(500)
      await turn()
    }
  }

  beforeEach(() => {
    gate = new DiskGate('/nas')
    response = Promise.withResolvers()
    mock.timers.enable({ apis: ['setInterval'] })
    replaceBuiltin(fs.promises, 'statfs', () => response.promise)
  })
  afterEach(() => {
    response.resolve('')
    stopPretending()
  })

  it('limits concurrent calls, rejects all calls while the disk hangs, and never runs rejected calls later', async () => {
    const call = mock.fn(() => response.promise)
    const failing = Array.from({ length: 100 }, () =>
      assert.rejects(gate.run(call), { reason: 'disk-not-responding' })
    )
    await advance(10)
    await Promise.all([...failing, assert.rejects(gate.run(call), { reason: 'disk-not-responding' })])
    response.resolve('back')
    await gate.untilResponding()
    assert.ok(call.mock.callCount() <= 4)
    assert.equal(await gate.run(call), 'back')
  })

  it('waits for a long call as long as the disk responds to other calls', async () => {
    replaceBuiltin(fs.promises, 'statfs', async () => undefined)
    const calling = gate.run(() => response.promise)
    await advance(300)
    response.resolve('done')
    assert.equal(await calling, 'done')
  })

  it('extends its timeout for a disk on which every call is slow', async () => {
    const outcomes: string[] = []
    for (let i = 0; i < 4; i++) {
      response = Promise.withResolvers()
      const calling = gate.run(() => response.promise).catch(() => 'failed')
      await advance(12)
      response.resolve('done')
      outcomes.push(await calling)
      await turn()
    }
    assert.deepEqual(outcomes, ['failed', 'failed', 'done', 'done'])
  })
})
