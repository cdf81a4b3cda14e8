import assert from 'node:assert/strict'
import { ClockSkewEstimate } from '../../../src/catalog/clock-skew-estimate.ts'

const NOW = 1_750_000_000_000
const MINUTE_MS = 60_000

describe('ClockSkewEstimate, which reads the timestamps of catalog heads (signed summaries),', () => {
  /**
   * `minutes` is how far the clock of each reporting peer is ahead. The remaining neighbours send no head.
   */
  const cases: Array<{ name: string; minutes: number[]; neighbours: number; expect: number }> = [
    { name: 'no peer', minutes: [], neighbours: 0, expect: 0 },
    { name: 'the only neighbour', minutes: [11], neighbours: 1, expect: 11 },
    { name: 'one of many neighbours', minutes: [11], neighbours: 9, expect: 0 },
    { name: 'a few neighbours whose clocks are ahead', minutes: [11, 12, 13], neighbours: 9, expect: 12 },
    {
      name: 'a few neighbours whose clocks are behind',
      minutes: [-60, -62, -61],
      neighbours: 9,
      expect: -61
    },
    {
      name: 'a few neighbours whose clocks differ only slightly',
      minutes: [10, 9, -10],
      neighbours: 9,
      expect: 0
    },
    {
      name: 'equal numbers of agreeing and disagreeing neighbours',
      minutes: [11, 11, 0, 0],
      neighbours: 9,
      expect: 0
    },
    {
      name: 'neighbours whose clocks disagree with each other',
      minutes: [-99, 11, 12, -50],
      neighbours: 9,
      expect: 0
    },
    { name: 'many peers that are not neighbours', minutes: [0, 11, 11, 11], neighbours: 1, expect: 0 }
  ]
  for (const { name, minutes, neighbours, expect } of cases) {
    it(`considers the local clock ${expect === 0 ? 'right' : 'wrong'} after heads from ${name}`, () => {
      const clocks = new ClockSkewEstimate()
      for (const [i, ahead] of minutes.entries()) clocks.onHead(`p${i}`, NOW + ahead * MINUTE_MS, NOW, true)
      const peers = Array.from({ length: neighbours }, (_, i) => `p${i}`)
      assert.equal(clocks.differenceMs(peers), expect * MINUTE_MS)
    })
  }

  it('ignores a past timestamp in a head that may be old, but treats a future timestamp as evidence of clock skew', () => {
    const clocks = new ClockSkewEstimate()
    clocks.onHead('ana', NOW - 11 * MINUTE_MS, NOW, false)
    assert.equal(clocks.differenceMs(['ana']), 0)
    clocks.onHead('ana', NOW + 11 * MINUTE_MS, NOW, false)
    assert.equal(clocks.differenceMs(['ana']), 11 * MINUTE_MS)
  })

  it('uses the latest catalog head of each peer, and discards all samples on forget()', () => {
    const clocks = new ClockSkewEstimate()
    clocks.onHead('ana', NOW + 11 * MINUTE_MS, NOW, true)
    clocks.onHead('ana', NOW, NOW, true)
    assert.equal(clocks.differenceMs(['ana']), 0)
    clocks.onHead('ana', NOW + 11 * MINUTE_MS, NOW, true)
    clocks.reset()
    assert.equal(clocks.differenceMs(['ana']), 0)
  })
})
