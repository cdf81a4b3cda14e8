import assert from 'node:assert/strict'
import { ResponseCpuBudget } from '../../../../../src/node/network/peers/response-cpu-budget.ts'
import { ListingResponder } from '../../../../../src/node/network/restricted/listing-responder.ts'
import { completeClock } from '../../../../../src/node/timing/system-clock.ts'
import type { Entry } from '../../../../../src/wire/entry.ts'
import { entry } from '../../../catalog/fixtures.ts'

describe('ListingResponder', () => {
  it('pauses a search when the CPU budget is spent', async () => {
    const budget = new ResponseCpuBudget(0)
    const responder = new ListingResponder({
      library: {
        listingState: () => 'whole',
        textSummary: () => undefined,
        *matchingEntries(): Generator<Entry[], undefined> {
          yield [entry('song 1')]
          yield [entry('song 2')]
        }
      },
      budget,
      clock: completeClock({ now: () => 0 })
    })
    const leaving = new AbortController()
    const found = responder.respond('ana', { text: 'song', limit: 2 }, leaving.signal)
    assert.deepEqual((await found.next()).value, entry('song 1'))
    budget.recordUsage('ana', 10_000, 0, 'request')
    setTimeout(() => leaving.abort(), 20)
    await assert.rejects(found.next(), { name: 'AbortError' })
  })
})
