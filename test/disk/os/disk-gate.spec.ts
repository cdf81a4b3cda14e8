import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { DiskGate } from '../../../src/adapters/os/disk-gate.ts'
import { replaceBuiltin, stopPretending } from '../../support/pretend.ts'

describe('The gate of a network disk', () => {
  let gate: DiskGate
  let answer: PromiseWithResolvers<string>

  async function pass(seconds: number): Promise<void> {
    for (let i = 0; i < 2 * seconds; i++) {
      mock.timers.tick(500)
      await turn()
    }
  }

  beforeEach(() => {
    gate = new DiskGate('/nas')
    answer = Promise.withResolvers()
    mock.timers.enable({ apis: ['setInterval'] })
    replaceBuiltin(fs.promises, 'statfs', () => answer.promise)
  })
  afterEach(() => {
    answer.resolve('')
    stopPretending()
  })

  it('starts few calls, fails all while the disk is silent, and never runs them later', async () => {
    const call = mock.fn(() => answer.promise)
    const failing = Array.from({ length: 100 }, () =>
      assert.rejects(gate.run(call), { reason: 'disk-not-responding' })
    )
    await pass(10)
    await Promise.all([...failing, assert.rejects(gate.run(call), { reason: 'disk-not-responding' })])
    answer.resolve('back')
    await gate.responding()
    assert.ok(call.mock.callCount() <= 4)
    assert.equal(await gate.run(call), 'back')
  })

  it('waits for a long call while the disk answers others', async () => {
    replaceBuiltin(fs.promises, 'statfs', async () => undefined)
    const calling = gate.run(() => answer.promise)
    await pass(300)
    answer.resolve('done')
    assert.equal(await calling, 'done')
  })

  it('learns to wait for a disk on which every call is slow', async () => {
    const outcomes: string[] = []
    for (let i = 0; i < 4; i++) {
      answer = Promise.withResolvers()
      const calling = gate.run(() => answer.promise).catch(() => 'failed')
      await pass(12)
      answer.resolve('done')
      outcomes.push(await calling)
      await turn()
    }
    assert.deepEqual(outcomes, ['failed', 'failed', 'done', 'done'])
  })
})
