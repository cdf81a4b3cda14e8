import assert from 'node:assert/strict'
import { AcceptedSenders, MAX_DAILY_BYTES } from '../../../../../src/node/features/send/accepted-senders.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'

describe('AcceptedSenders', () => {
  it("stops automatically accepting a sender's transfers, even empty ones, once that sender reaches its daily byte limit", async () => {
    const clock = new ManualClock()
    const senders = new AcceptedSenders({ load: async () => ['ana', 'ben'], save: async () => {} }, clock)
    await senders.start()
    assert.equal(senders.admit('carla', 1), 'ask')
    assert.equal(senders.admit('ana', MAX_DAILY_BYTES + 1), 'over-limit')
    assert.equal(senders.admit('ana', MAX_DAILY_BYTES), 'accept')
    assert.equal(senders.admit('ana', 0), 'over-limit')
    assert.equal(senders.admit('ben', 1), 'accept')
    await clock.advance(24 * 60 * 60_000)
    assert.equal(senders.admit('ana', 1), 'accept')
  })
})
