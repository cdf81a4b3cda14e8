import assert from 'node:assert/strict'
import { CROSSING_MS, keepsOwnLink, refusalOf } from '../../../../src/node/peers/link-rules.ts'

describe('who becomes a neighbour', () => {
  const facts = { isStruckOut: false, isNeighbour: false, neighbours: 0, maxNeighbours: 2 }

  it('is anybody while there is room, and nobody who broke the rules', () => {
    assert.equal(refusalOf(facts), undefined)
    assert.equal(refusalOf({ ...facts, neighbours: 2 }), 'full')
    assert.equal(refusalOf({ ...facts, isStruckOut: true }), 'blocked')
  })

  it('may open its link again when there is no room for others', () => {
    assert.equal(refusalOf({ ...facts, neighbours: 2, isNeighbour: true }), undefined)
  })

  it('keeps exactly one of two links that crossed', () => {
    const crossed = { isAsked: true, age: undefined }
    assert.deepEqual([keepsOwnLink('a', 'b', crossed), keepsOwnLink('b', 'a', crossed)], [true, false])
    assert.equal(keepsOwnLink('a', 'b', { isAsked: false, age: CROSSING_MS - 1 }), true)
  })

  it('takes a new link for one that the peer has lost', () => {
    assert.equal(keepsOwnLink('a', 'b', { isAsked: false, age: CROSSING_MS }), false)
    assert.equal(keepsOwnLink('a', 'b', { isAsked: false, age: undefined }), false)
  })
})
