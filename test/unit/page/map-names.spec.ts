import assert from 'node:assert/strict'
import { boxAround, boxesOverlap } from '../../../src/page/network/map/labels.ts'
import { type MapSize, mapLayout } from '../../../src/page/network/map/layout.ts'
import { type LabelText, labelsFor, shortName } from '../../../src/page/network/map/names.ts'

describe('node labels on the network map', () => {
  const size: MapSize = { width: 900, height: 640, isNarrow: false }
  const deliveries = Array.from({ length: 30 }, (_, i) => ({
    peer: `peer ${i}`,
    from: 'me',
    hops: 1,
    hits: i === 29 ? 2 : 0,
    again: false
  }))
  const layout = mapLayout('me', deliveries, size)
  const widthOf = ({ name, rest }: LabelText): number => 8 * (name.length + rest.length)

  it('omit the peer’s name rather than the number beside it when space runs out', () => {
    const labels = labelsFor(layout, size, () => ({ name: 'a rather long one', rest: '7' }), widthOf)
    assert.ok(labels.some(({ name }) => name !== ''))
    assert.ok(labels.some(({ name }) => name === ''))
    for (const [i, label] of labels.entries())
      for (const other of [
        ...labels.slice(i + 1),
        ...layout.marks.map(mark => boxAround(mark, 2 * mark.radius))
      ])
        assert.ok(!boxesOverlap(label, other))
  })

  it('are positioned first for peers with hits', () => {
    const [first] = labelsFor(layout, size, ({ peer }) => ({ name: peer, rest: '' }), widthOf)
    assert.equal(first?.name, 'peer 29')
  })

  it('are truncated between code points', () => {
    assert.equal(shortName('🦊'.repeat(20)), `${'🦊'.repeat(15)}…`)
    assert.equal(shortName('Ana'), 'Ana')
  })
})
