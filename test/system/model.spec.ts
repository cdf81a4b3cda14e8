import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { runSequence } from '../network/model/sequences.ts'
import { requires } from '../support/platform.ts'

describe('a random sequence of user actions and faults', function () {
  this.timeout(300_000)

  it('never makes a node report a false success, lose data or expose private content', async function () {
    requires(this, 'POSIX file names')
    const counts = await runSequence(fc.readConfigureGlobal().seed!, 10)
    assert.ok(counts.size >= 4, `only these steps ran: ${[...counts.keys()]}`)
  })
})
