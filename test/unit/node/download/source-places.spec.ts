import assert from 'node:assert/strict'
import { RecentRate } from '../../../../src/node/download/recent-rate.ts'
import { SourcePlaces } from '../../../../src/node/download/source-places.ts'

const at = (name: string, isUrgent = false) => ({ name, peers: [...name.replace(/\d/g, '')], isUrgent })
const many = (peer: string, count: number) => Array.from({ length: count }, (_, i) => at(`${peer}${i}`))
const names = (downloads: Array<{ name: string }>) => downloads.map(({ name }) => name).join(' ')

describe('SourcePlaces', () => {
  it('starts four downloads of each source, in order', () => {
    assert.equal(names(new SourcePlaces().fill([...many('a', 6), at('b0'), at('ac')])), 'a0 b0 ac a1 a2')
  })

  it('gives the last of sixteen places to an idle source', () => {
    const running = [...many('a', 3), ...many('b', 4), ...many('c', 4), ...many('d', 4)]
    assert.equal(names(new SourcePlaces(running).fill([at('a3'), at('e0'), at('f0')])), 'e0')
  })

  it('has eight more for readers and sends', () => {
    const urgent = many('a', 9).map(({ name }) => at(name, true))
    assert.equal(new SourcePlaces(many('a', 4)).fill(urgent).length, 8)
  })
})

describe('RecentRate', () => {
  it('is within a factor of two of a rate that comes in turns', () => {
    const rate = new RecentRate()
    for (let s = 0; s <= 200; s++) {
      // 4 s of every 16, at four times the average.
      rate.sample(4_000 * (4 * Math.floor(s / 16) + Math.min(4, s % 16)), 1_000 * s)
      if (s >= 30)
        assert.ok((rate.value as number) > 500 && (rate.value as number) < 2_000, `${s} s: ${rate.value}`)
    }
  })

  it('forgets a time without a source', () => {
    const rate = new RecentRate()
    rate.sample(0, 0)
    rate.sample(undefined, 1_000)
    rate.sample(0, 50_000)
    rate.sample(5_000, 55_000)
    assert.equal(rate.value, 1_000)
  })
})
