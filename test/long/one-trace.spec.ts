import assert from 'node:assert/strict'
import { Testnet } from '../../src/testnet/index.ts'
import { traceOfOneRun } from '../network/self-organising.ts'

describe('Sixteen self-organising nodes in virtual time', () => {
  afterEach(() => Testnet.stopAll())

  it('send the same messages at the same times in every run with one seed', async () => {
    const first = await traceOfOneRun(16, 1)

    for (let run = 0; run < 2; run++) assert.deepEqual(await traceOfOneRun(16, 1), first)
    assert.notDeepEqual(await traceOfOneRun(16, 2), first)
  })
})
