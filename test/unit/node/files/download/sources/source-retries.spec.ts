import assert from 'node:assert/strict'
import { SourceRetries } from '../../../../../../src/node/files/download/sources/source-retries.ts'

describe('SourceRetries', () => {
  it('retries a source peer that has delivered data, with exponential backoff from 250 ms to 30 s', () => {
    const retries = new SourceRetries()
    const delays: number[] = []
    let now = 0
    for (let i = 0; i < 10; i++) {
      retries.onLeft('ann', 'closed', i === 0, now)
      const since = now
      while (!retries.peersToRetry(now).includes('ann')) now += 50
      delays.push(now - since)
    }
    assert.deepEqual(delays.slice(0, 4), [250, 500, 1_000, 2_000])
    assert.equal(Math.max(...delays), 30_000)
  })

  it('resets the backoff when the source delivers a block', () => {
    const retries = new SourceRetries()
    for (let i = 0; i < 5; i++) retries.onLeft('ann', 'closed', true, 0)
    assert.equal(retries.mayTry('ann', 1_000), false)
    retries.onBlockDelivered('ann')
    retries.onLeft('ann', 'closed', true, 1_000)
    assert.ok(retries.mayTry('ann', 1_250))
  })

  it('waits longer before retrying a source that stopped responding, and schedules no retry for a source that delivered nothing', () => {
    const retries = new SourceRetries()
    retries.onLeft('silent', 'silent', true, 0)
    retries.onLeft('useless', 'closed', false, 0)
    assert.deepEqual(retries.peersToRetry(1_000), [])
    assert.deepEqual(retries.peersToRetry(60_000), ['silent'])
    assert.equal(retries.mayTry('useless', 9_000), false)
    assert.equal(retries.mayTry('useless', 10_000), true)
  })

  it('retries a source immediately when it reconnects, if it has delivered data before', () => {
    const retries = new SourceRetries()
    for (let i = 0; i < 8; i++) retries.onLeft('ann', 'closed', true, 1_000, 500)
    retries.resetBackoffIfReconnected(() => undefined)
    retries.resetBackoffIfReconnected(() => 500)
    assert.deepEqual(retries.peersToRetry(2_000), [])
    retries.resetBackoffIfReconnected(() => 1_500)
    assert.deepEqual(retries.peersToRetry(2_000), ['ann'])
  })

  it('tracks at most 256 sources', () => {
    const retries = new SourceRetries()
    for (let i = 0; i < 300; i++) retries.onLeft(`p${i}`, 'closed', true, 0)
    assert.equal(retries.peersToRetry(60_000).length, 256)
  })

  it("allows a retry within one second of a source's first refusal, and backs off after repeated refusals", () => {
    const retries = new SourceRetries()
    retries.onLeft('ann', 'refused', false, 0)
    assert.equal(retries.mayTry('ann', 1_000), true)
    for (let i = 0; i < 4; i++) retries.onLeft('ann', 'refused', false, 0)
    assert.equal(retries.mayTry('ann', 29_000), false)
  })

  it('retries a source that could not be dialled as soon as it is connected', () => {
    const retries = new SourceRetries()
    retries.onLeft('a', 'closed', false, 0)
    retries.resetBackoffIfReconnected(() => undefined)
    assert.deepEqual(retries.peersToRetry(1), [])

    retries.resetBackoffIfReconnected(() => 1)
    assert.deepEqual(retries.peersToRetry(1), ['a'])

    retries.onLeft('a', 'closed', false, 2, 1)
    retries.resetBackoffIfReconnected(() => 3)
    assert.equal(retries.mayTry('a', 3), false)
  })
})

describe('A source whose stream closed before it delivered anything', () => {
  it('is retried soon only if it is still connected, and only a few times', () => {
    const retries = new SourceRetries()
    retries.onLeft('connected', 'closed', false, 0, 1)
    retries.onLeft('gone', 'closed', false, 0)
    assert.deepEqual([retries.mayTry('connected', 500), retries.mayTry('gone', 500)], [true, false])

    for (let i = 0; i < 4; i++) retries.onLeft('connected', 'closed', false, 0, 1)
    assert.equal(retries.mayTry('connected', 29_000), false)
  })
})
