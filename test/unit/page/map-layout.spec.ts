import assert from 'node:assert/strict'
import type { QueryDelivery } from '../../../src/base/flood-layout.ts'
import {
  boxAround,
  boxesOverlap,
  positionLabels,
  segmentCrossesBox
} from '../../../src/page/network/map/labels.ts'
import { distance, type MapLayout, type MapSize, mapLayout } from '../../../src/page/network/map/layout.ts'

const WIDE: MapSize = { width: 940, height: 660, isNarrow: false }
const PHONE: MapSize = { width: 358, height: 450, isNarrow: true }

/** Builds a tree in which each node at hop i has `widths[i]` children. Peer ids are unordered. */
function tree(...widths: number[]): QueryDelivery[] {
  const deliveries: QueryDelivery[] = []
  let parents = ['me']
  for (const [i, width] of widths.entries()) {
    const next: string[] = []
    for (const from of parents) {
      for (let k = 0; k < width; k++) {
        const peer = `${(deliveries.length * 7_919) % 10_007}-${i}`
        deliveries.push({ peer, from, hops: i + 1, hits: 0, again: false })
        next.push(peer)
      }
    }
    parents = next
  }
  return deliveries
}

function assertApart({ you, marks }: MapLayout): void {
  for (const [i, mark] of marks.entries()) {
    assert.ok(distance(mark, you) > mark.radius + you.radius, `${mark.peer} lies on you`)
    for (const other of marks.slice(i + 1))
      assert.ok(distance(mark, other) > mark.radius + other.radius, `${mark.peer} touches ${other.peer}`)
  }
}

describe('the network map layout', () => {
  for (const [title, deliveries] of [
    ['7 nodes', tree(3, 1)],
    ['40 nodes', tree(5, 3, 1)],
    ['40 neighbours', tree(40)],
    ['1,000 nodes', tree(10, 9, 10)],
    ['seven hops', tree(3, 2, 1, 1, 1, 1, 1)]
  ] as const) {
    it(`keeps dots apart and within bounds, with ${title}`, () => {
      for (const size of [WIDE, PHONE]) {
        const layout = mapLayout('me', deliveries, size)
        assertApart(layout)
        for (const { x, y, radius } of layout.marks) {
          assert.ok(x > radius && x < size.width - radius && y > radius && y < size.height - radius)
          assert.ok(radius >= 2, `a dot of ${radius} px is not seen`)
        }
      }
    })
  }

  it('leaves space for the ring labels above the centre', () => {
    const { middle, marks } = mapLayout('me', tree(12, 3, 1), WIDE)
    for (const { x, y } of marks) assert.ok(y > middle.y || Math.abs(x - middle.x) > 40, `${x} ${y}`)
  })

  it('fills a roughly square box', () => {
    const { rings } = mapLayout('me', tree(3), { width: 560, height: 660, isNarrow: false })
    const { rx = 0, ry = 0 } = rings.at(-1) ?? {}
    assert.ok(rx > 240 && ry > 290, `${rx} ${ry}`)
  })

  it('does not depend on the order of the entries in the search trace', () => {
    const deliveries = tree(6, 4, 2)
    const positionsOf = (given: readonly QueryDelivery[]) =>
      mapLayout('me', given, WIDE).marks.map(({ peer, x, y }) => `${peer} ${x} ${y}`)
    assert.deepEqual(positionsOf(deliveries.toReversed()), positionsOf(deliveries))
  })

  it('collapses nodes beyond the second hop into one count per branch if there are too many', () => {
    const deliveries = tree(10, 9, 10)
    const { marks } = mapLayout('me', deliveries, WIDE)
    assert.ok(marks.length <= 250)
    const folded = marks.filter(({ count }) => count > 1)
    assert.deepEqual([folded.length, folded[0]?.count], [90, 10])
    const few = mapLayout('me', deliveries, PHONE).marks.filter(({ count }) => count > 1)
    assert.deepEqual(
      few
        .slice(0, 1)
        .concat(few.slice(-1))
        .map(({ hops, count }) => [hops, count]),
      [
        [2, 9],
        [3, 90]
      ]
    )
    assert.equal(
      marks.reduce((sum, { count }) => sum + count, 0),
      deliveries.length
    )
  })

  it('never collapses a peer with hits, or the route to it', () => {
    const deliveries = tree(10, 9, 10).map((delivery, i) => ({ ...delivery, hits: i === 700 ? 3 : 0 }))
    const { marks } = mapLayout('me', deliveries, WIDE)
    const found = marks.find(({ hits }) => hits === 3)
    assert.deepEqual([found?.hops, found?.parent?.parent?.hops], [3, 1])
  })

  it('terminates even if peers report cyclic routes', () => {
    const deliveries = [
      { peer: 'a', from: 'b', hops: 3, hits: 1, again: false },
      { peer: 'b', from: 'a', hops: 3, hits: 0, again: false },
      { peer: 'me', from: 'a', hops: 1, hits: 9, again: false },
      ...tree(200)
    ]
    assertApart(mapLayout('me', deliveries, WIDE))
  })
})

describe('map labels', () => {
  const within = { x: 0, y: 0, width: 400, height: 300 }

  it('overlap no dot or other label, and stay within bounds', () => {
    const { marks } = mapLayout('me', tree(7, 2, 1), { width: 400, height: 300, isNarrow: false })
    const dots = marks.map(mark => boxAround(mark, 2 * mark.radius))
    const requests = marks.map(mark => ({ key: mark.peer, at: mark, radius: mark.radius, width: 60 }))
    const labels = [...positionLabels(requests, { taken: dots, lines: [], within }).values()]
    assert.ok(labels.length >= 7)
    for (const [i, label] of labels.entries()) {
      for (const other of [...dots, ...labels.slice(i + 1)]) assert.ok(!boxesOverlap(label, other))
      assert.ok(label.x >= 0 && label.y >= 0 && label.x + label.width <= 400 && label.y + label.height <= 300)
    }
  })

  it('avoid lines if another position is free', () => {
    const at = { x: 200, y: 150 }
    const line = { from: at, to: { x: 400, y: 150 } }
    const labels = positionLabels([{ key: 'ana', at, radius: 5, width: 40 }], {
      taken: [],
      lines: [line],
      within
    })
    assert.ok(labels.has('ana'))
    for (const box of labels.values()) assert.ok(!segmentCrossesBox(line, box))
    assert.ok(segmentCrossesBox(line, boxAround({ x: 300, y: 150 }, 20)))
  })
})
