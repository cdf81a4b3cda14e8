import assert from 'node:assert/strict'
import { mapLayout } from '../../../src/page/network/map/layout.ts'
import { duplicateDeliveries, frameAt, replayLength } from '../../../src/page/network/map/replay.ts'

const delivery = (from: string, peer: string, hops: number, more = {}) => ({
  from,
  peer,
  hops,
  hits: 0,
  again: false,
  ...more
})

describe('the flood replay', () => {
  const deliveries = [
    delivery('me', 'ann', 1),
    delivery('me', 'bob', 1),
    delivery('ann', 'cat', 2, { hits: 2 }),
    delivery('bob', 'cat', 2, { again: true }),
    delivery('cat', 'bob', 3, { again: true })
  ]
  const layout = mapLayout('me', deliveries, { width: 900, height: 640, isNarrow: false })
  const positionOf = (name: string) => {
    const { x, y } = layout.marks.find(({ peer }) => peer === name) ?? layout.you
    return { x, y }
  }

  it('moves the query outward one hop at a time', () => {
    const first = frameAt(layout, 0.5)
    assert.deepEqual([first.queries.length, first.travelled.length, first.ahead.length], [2, 2, 3])
    const ann = positionOf('ann')
    const { x, y } = layout.middle
    const [query] = first.queries
    assert.ok(query !== undefined)
    assert.deepEqual(query.at, { x: (x + ann.x) / 2, y: (y + ann.y) / 2 })
    assert.equal(frameAt(layout, 1.5).queries.length, 1)
  })

  it('returns the response along the query’s route', () => {
    assert.deepEqual(frameAt(layout, 1.9).responses, [])
    assert.deepEqual(frameAt(layout, 2).responses, [positionOf('cat')])
    const later = frameAt(layout, 3)
    assert.deepEqual(later.responses, [positionOf('ann')])
    assert.equal(later.back.length, 2)
    assert.equal(replayLength(deliveries), 4)
    assert.deepEqual(frameAt(layout, 4).responses, [])
  })

  it('shows duplicate queries once per pair of nodes', () => {
    assert.equal(duplicateDeliveries(layout, deliveries).length, 1)
  })
})
