/**
 * Fails the run if a node logs a programming error, in this process or in a `ProgramRun`.
 */
import { subscribe } from 'node:diagnostics_channel'
import { PROGRAMMING_ERROR_CHANNEL } from '../../src/base/programming-error.ts'

/** A test that provokes such an error puts this in the error's message. */
const EXPECTED = 'deliberate bug'

const reports = []
let title = 'setup'

subscribe(PROGRAMMING_ERROR_CHANNEL, text => {
  if (!text.includes(EXPECTED)) reports.push(`during or after "${title}": ${text}`)
})

export const mochaHooks = {
  beforeEach() {
    title = this.currentTest.fullTitle()
  },

  // A failing `afterEach` would skip all remaining tests.
  afterAll() {
    if (reports.length > 0) throw new Error(reports.splice(0).join('\n\n'))
  }
}
