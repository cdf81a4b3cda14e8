import assert from 'node:assert/strict'
import { sample, seededRandom } from '../../../src/base/random.ts'

describe('sample', () => {
  it('returns distinct items, at most the whole list, without modifying the input', () => {
    const items = [1, 2, 3, 4, 5]
    const random = seededRandom(7)
    for (let i = 0; i < 100; i++) assert.equal(new Set(sample(items, 3, random)).size, 3)
    assert.deepEqual(sample(items, 9, random).sort(), items)
    assert.deepEqual(items, [1, 2, 3, 4, 5])
  })

  it('is deterministic for a given seed', () => {
    assert.deepEqual(sample([1, 2, 3, 4, 5], 5, seededRandom(3)), sample([1, 2, 3, 4, 5], 5, seededRandom(3)))
  })
})
