import assert from 'node:assert/strict'
import { mapLayout } from '../../../src/page/network/map/layout.ts'
import { duplicateDeliveries, frameAt, lastMoment } from '../../../src/page/network/map/replay.ts'

const copy = (from: string, peer: string, hops: number, more = {}) => ({
  from,
  peer,
  hops,
  hits: 0,
  again: false,
  ...more
})

describe('the replay of a flood', () => {
  const copies = [
    copy('me', 'ann', 1),
    copy('me', 'bob', 1),
    copy('ann', 'cat', 2, { hits: 2 }),
    copy('bob', 'cat', 2, { again: true }),
    copy('cat', 'bob', 3, { again: true })
  ]
  const layout = mapLayout('me', copies, { width: 900, height: 640, isNarrow: false })
  const placeOf = (name: string) => {
    const { x, y } = layout.marks.find(({ peer }) => peer === name) ?? layout.you
    return { x, y }
  }

  it('sends the question outward, one hop after the other', () => {
    const first = frameAt(layout, 0.5)
    assert.deepEqual([first.questions.length, first.went.length, first.ahead.length], [2, 2, 3])
    const ann = placeOf('ann')
    const { x, y } = layout.middle
    const [question] = first.questions
    assert.ok(question !== undefined)
    assert.deepEqual(question.at, { x: (x + ann.x) / 2, y: (y + ann.y) / 2 })
    assert.equal(frameAt(layout, 1.5).questions.length, 1)
  })

  it('brings the answer back the way the question came', () => {
    assert.deepEqual(frameAt(layout, 1.9).answers, [])
    assert.deepEqual(frameAt(layout, 2).answers, [placeOf('cat')])
    const later = frameAt(layout, 3)
    assert.deepEqual(later.answers, [placeOf('ann')])
    assert.equal(later.back.length, 2)
    assert.equal(lastMoment(copies), 4)
    assert.deepEqual(frameAt(layout, 4).answers, [])
  })

  it('shows a pair once that asked each other twice', () => {
    assert.equal(duplicateDeliveries(layout, copies).length, 1)
  })
})
