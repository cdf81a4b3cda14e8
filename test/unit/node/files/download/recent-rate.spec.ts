import assert from 'node:assert/strict'
import { RecentRate } from '../../../../../src/node/files/download/recent-rate.ts'

describe('RecentRate', () => {
  it('ignores the wait for the first bytes', () => {
    const rate = new RecentRate()
    for (let second = 0; second <= 14; second++)
      rate.sample(500 + 100 * Math.max(0, second - 10), second * 1_000)
    assert.equal(rate.value, 100)
  })

  it('stays within a factor of two of the average rate of a bursty transfer', () => {
    const rate = new RecentRate()
    for (let s = 0; s <= 200; s++) {
      // Data arrives for 4 s in every 16 s, at four times the average rate.
      rate.sample(4_000 * (4 * Math.floor(s / 16) + Math.min(4, s % 16)), 1_000 * s)
      if (s >= 30)
        assert.ok((rate.value as number) > 500 && (rate.value as number) < 2_000, `${s} s: ${rate.value}`)
    }
  })

  it('excludes from the transfer rate any period in which the download had no source peer', () => {
    const rate = new RecentRate()
    rate.sample(0, 0)
    rate.sample(undefined, 1_000)
    rate.sample(0, 50_000)
    rate.sample(5_000, 55_000)
    assert.equal(rate.value, 1_000)
  })
})
