import assert from 'node:assert/strict'
import { Bitset } from '../../../../../src/base/bitset.ts'
import { progressMapOf } from '../../../../../src/node/files/download/pieces.ts'

const flags = (blocks: number, present: readonly number[]): Uint8Array => {
  const set = new Bitset(blocks)
  for (const block of present) set.add(block)
  return set.toBytes()
}

describe('the progress map of a download', () => {
  it('lists the piece states in file order', () => {
    const pieces = progressMapOf(flags(120, [0, 1, 2, 118, 119]), 120)
    assert.equal(pieces, `21${'0'.repeat(57)}2`)
  })

  it('has 60 cells even for a file of two blocks', () => {
    assert.equal(progressMapOf(flags(2, [1]), 2), '0'.repeat(30) + '2'.repeat(30))
  })

  it('is undefined if the block bitmap does not match the block count', () => {
    assert.equal(progressMapOf(flags(9, []), 120), undefined)
  })
})
