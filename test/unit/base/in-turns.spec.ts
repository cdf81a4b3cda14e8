import assert from 'node:assert/strict'
import { inTurns } from '../../../src/base/in-turns.ts'

describe('inTurns', () => {
  it('takes one item of each group in turn, and keeps the order within a group', () => {
    const items = ['a1', 'a2', 'a3', 'b1', 'c1', 'c2']
    assert.deepEqual([...inTurns(items, item => item[0])], ['a1', 'b1', 'c1', 'a2', 'c2', 'a3'])
    assert.deepEqual([...inTurns([], String)], [])
  })
})
