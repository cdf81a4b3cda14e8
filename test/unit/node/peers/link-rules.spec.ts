import assert from 'node:assert/strict'
import {
  linkRefusalReason,
  outboundLinkWins,
  SIMULTANEOUS_OPEN_MS
} from '../../../../src/node/peers/link-rules.ts'

describe('the neighbour link rules', () => {
  const state = { isStruckOut: false, isNeighbour: false, neighbours: 0, maxNeighbours: 2 }

  it('accept any peer while there is capacity, except a banned peer', () => {
    assert.equal(linkRefusalReason(state), undefined)
    assert.equal(linkRefusalReason({ ...state, neighbours: 2 }), 'full')
    assert.equal(linkRefusalReason({ ...state, isStruckOut: true }), 'blocked')
  })

  it('let an existing neighbour reopen its link even when all neighbour slots are taken', () => {
    assert.equal(linkRefusalReason({ ...state, neighbours: 2, isNeighbour: true }), undefined)
  })

  it('keep exactly one of two simultaneously opened links', () => {
    const crossed = { isHelloPending: true, age: undefined }
    assert.deepEqual(
      [outboundLinkWins('a', 'b', crossed), outboundLinkWins('b', 'a', crossed)],
      [true, false]
    )
    assert.equal(outboundLinkWins('a', 'b', { isHelloPending: false, age: SIMULTANEOUS_OPEN_MS - 1 }), true)
  })

  it('treat a later inbound link as a replacement for a link that the peer has lost', () => {
    assert.equal(outboundLinkWins('a', 'b', { isHelloPending: false, age: SIMULTANEOUS_OPEN_MS }), false)
    assert.equal(outboundLinkWins('a', 'b', { isHelloPending: false, age: undefined }), false)
  })
})
