import assert from 'node:assert/strict'
import { roundRobin } from '../../../src/base/round-robin.ts'

describe('roundRobin', () => {
  it('takes one item of each group in turn, and keeps the order within a group', () => {
    const items = ['a1', 'a2', 'a3', 'b1', 'c1', 'c2']
    assert.deepEqual([...roundRobin(items, item => item[0])], ['a1', 'b1', 'c1', 'a2', 'c2', 'a3'])
    assert.deepEqual([...roundRobin([], String)], [])
  })
})
