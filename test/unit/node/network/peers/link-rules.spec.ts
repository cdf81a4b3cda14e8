import assert from 'node:assert/strict'
import {
  linkRefusalReason,
  outboundLinkWins,
  SIMULTANEOUS_OPEN_MS
} from '../../../../../src/node/network/peers/link-rules.ts'

describe('the policy for links (long-lived query streams) to neighbours', () => {
  const state = { isStruckOut: false, isNeighbour: false, neighbours: 0, maxNeighbours: 2 }

  it('accepts any peer that is not banned while a neighbour slot is free', () => {
    assert.equal(linkRefusalReason(state), undefined)
    assert.equal(linkRefusalReason({ ...state, neighbours: 2 }), 'full')
    assert.equal(linkRefusalReason({ ...state, isStruckOut: true }), 'blocked')
  })

  it('lets an existing neighbour reopen its link even when all neighbour slots are taken', () => {
    assert.equal(linkRefusalReason({ ...state, neighbours: 2, isNeighbour: true }), undefined)
  })

  it('retains exactly one link when two peers open links to each other simultaneously', () => {
    const crossed = { isHelloPending: true, age: undefined }
    assert.deepEqual(
      [outboundLinkWins('a', 'b', crossed), outboundLinkWins('b', 'a', crossed)],
      [true, false]
    )
    assert.equal(outboundLinkWins('a', 'b', { isHelloPending: false, age: SIMULTANEOUS_OPEN_MS - 1 }), true)
  })

  it('replaces an established outbound link when the same peer later opens an inbound link', () => {
    assert.equal(outboundLinkWins('a', 'b', { isHelloPending: false, age: SIMULTANEOUS_OPEN_MS }), false)
    assert.equal(outboundLinkWins('a', 'b', { isHelloPending: false, age: undefined }), false)
  })
})
