import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { AcceptedSenders } from '../../../../../src/node/features/send/accepted-senders.ts'
import { IncomingOffers } from '../../../../../src/node/features/send/incoming-offers.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'

describe('Unanswered transfer offers', () => {
  it('are limited to 64, and expire unless their sender repeats them', async () => {
    const clock = new ManualClock()
    const offers = new IncomingOffers({
      clock,
      senders: new AcceptedSenders({ load: async () => [], save: async () => {} }, clock),
      receiving: { downloadOffer: () => assert.fail() },
      downloads: { recordsWithSendCode: () => [], watch: () => assert.fail(), cancel: () => assert.fail() },
      mayOffer: () => true,
      deviceOf: peerId => ({ peerId, nickname: null }),
      random: { bytes: randomBytes } as never,
      onChange: () => {},
      onFailure: assert.ifError,
      onError: assert.ifError
    })
    const propose = (peer: string) =>
      offers.respond(peer, { type: 'propose', code: '4821-apricot-fox-violin', size: 1 } as never).state
    offers.start()
    for (let i = 0; i < 64; i++) assert.equal(propose(`device ${i}`), 'pending')
    await clock.advance(20_000)
    assert.deepEqual([propose('late'), propose('device 0')], ['busy', 'pending'])
    await clock.advance(20_000)
    assert.equal(propose('late'), 'pending')
    assert.deepEqual(
      offers.list().offers.map(({ from }) => from.peerId),
      ['device 0', 'late']
    )
  })
})
