import assert from 'node:assert/strict'
import { DialBackLimits } from '../../../src/reach/dial-back-limits.ts'

const at = (ip: string, port = 4_801) => ({ ip, port })

describe('dial-back limits', () => {
  it('allow only one IP per request, and no privileged port except 443', () => {
    const limits = new DialBackLimits()
    assert.equal(limits.admitDial([], 0), 'unwilling')
    assert.equal(limits.admitDial([at('5.6.7.8'), at('5.6.7.9')], 0), 'unwilling')
    assert.equal(limits.admitDial([at('5.6.7.8', 25)], 0), 'unwilling')
    assert.equal(limits.admitDial([at('5.6.7.8', 1_023)], 0), 'unwilling')
    assert.equal(limits.admitDial([at('5.6.7.8', 443), at('5.6.7.8', 1_024)], 0), 'call')
  })

  it('allow one dial-back per IP every 30 s', () => {
    const limits = new DialBackLimits()
    assert.equal(limits.admitDial([at('5.6.7.8')], 0), 'call')
    assert.equal(limits.admitDial([at('5.6.7.8', 5_000)], 29_999), 'over-rate')
    assert.equal(limits.admitDial([at('5.6.7.8')], 30_000), 'call')
  })

  it('allow six dial-backs per minute', () => {
    const limits = new DialBackLimits()
    const results = Array.from({ length: 8 }, (_, i) => limits.admitDial([at(`5.6.7.${i}`)], i))
    assert.deepEqual(results, [...Array(6).fill('call'), 'over-rate', 'over-rate'])
    assert.equal(limits.admitDial([at('5.6.8.1')], 60_000), 'call')
  })
})
