import assert from 'node:assert/strict'
import type { QueryDelivery } from '../../../src/base/flood-plan.ts'
import { boxAround, crosses, overlap, placeLabels } from '../../../src/page/network/map/labels.ts'
import { distance, type MapLayout, type MapSize, mapLayout } from '../../../src/page/network/map/layout.ts'

const WIDE: MapSize = { width: 940, height: 660, isNarrow: false }
const PHONE: MapSize = { width: 358, height: 450, isNarrow: true }

/** A tree whose nodes have as many children as `widths` says, hop by hop. Ids are in no order. */
function tree(...widths: number[]): QueryDelivery[] {
  const copies: QueryDelivery[] = []
  let above = ['me']
  for (const [i, width] of widths.entries()) {
    const next: string[] = []
    for (const from of above) {
      for (let k = 0; k < width; k++) {
        const peer = `${(copies.length * 7_919) % 10_007}-${i}`
        copies.push({ peer, from, hops: i + 1, hits: 0, again: false })
        next.push(peer)
      }
    }
    above = next
  }
  return copies
}

function assertApart({ you, marks }: MapLayout): void {
  for (const [i, mark] of marks.entries()) {
    assert.ok(distance(mark, you) > mark.radius + you.radius, `${mark.peer} lies on you`)
    for (const other of marks.slice(i + 1))
      assert.ok(distance(mark, other) > mark.radius + other.radius, `${mark.peer} touches ${other.peer}`)
  }
}

describe('the layout of the map', () => {
  for (const [title, copies] of [
    ['7 nodes', tree(3, 1)],
    ['40 nodes', tree(5, 3, 1)],
    ['40 neighbours', tree(40)],
    ['1,000 nodes', tree(10, 9, 10)],
    ['seven hops', tree(3, 2, 1, 1, 1, 1, 1)]
  ] as const) {
    it(`keeps dots apart and inside, with ${title}`, () => {
      for (const size of [WIDE, PHONE]) {
        const layout = mapLayout('me', copies, size)
        assertApart(layout)
        for (const { x, y, radius } of layout.marks) {
          assert.ok(x > radius && x < size.width - radius && y > radius && y < size.height - radius)
          assert.ok(radius >= 2, `a dot of ${radius} px is not seen`)
        }
      }
    })
  }

  it('leaves room for the names of the seas above the middle', () => {
    const { middle, marks } = mapLayout('me', tree(12, 3, 1), WIDE)
    for (const { x, y } of marks) assert.ok(y > middle.y || Math.abs(x - middle.x) > 40, `${x} ${y}`)
  })

  it('fills a box that is neither wide nor high', () => {
    const { seas } = mapLayout('me', tree(3), { width: 560, height: 660, isNarrow: false })
    const { rx = 0, ry = 0 } = seas.at(-1) ?? {}
    assert.ok(rx > 240 && ry > 290, `${rx} ${ry}`)
  })

  it('is the same whatever the order of the trace is', () => {
    const copies = tree(6, 4, 2)
    const placesOf = (given: readonly QueryDelivery[]) =>
      mapLayout('me', given, WIDE).marks.map(({ peer, x, y }) => `${peer} ${x} ${y}`)
    assert.deepEqual(placesOf(copies.toReversed()), placesOf(copies))
  })

  it('turns what lies behind the second hop into a number a branch when there are too many', () => {
    const copies = tree(10, 9, 10)
    const { marks } = mapLayout('me', copies, WIDE)
    assert.ok(marks.length <= 250)
    const folded = marks.filter(({ count }) => count > 1)
    assert.deepEqual([folded.length, folded[0]?.count], [90, 10])
    const few = mapLayout('me', copies, PHONE).marks.filter(({ count }) => count > 1)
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
      copies.length
    )
  })

  it('keeps who has something, and the way there', () => {
    const copies = tree(10, 9, 10).map((copy, i) => ({ ...copy, hits: i === 700 ? 3 : 0 }))
    const { marks } = mapLayout('me', copies, WIDE)
    const found = marks.find(({ hits }) => hits === 3)
    assert.deepEqual([found?.hops, found?.parent?.parent?.hops], [3, 1])
  })

  it('ends whatever peers say of themselves', () => {
    const copies = [
      { peer: 'a', from: 'b', hops: 3, hits: 1, again: false },
      { peer: 'b', from: 'a', hops: 3, hits: 0, again: false },
      { peer: 'me', from: 'a', hops: 1, hits: 9, again: false },
      ...tree(200)
    ]
    assertApart(mapLayout('me', copies, WIDE))
  })
})

describe('the names on the map', () => {
  const within = { x: 0, y: 0, width: 400, height: 300 }

  it('cover no dot and no other name, and lie inside', () => {
    const { marks } = mapLayout('me', tree(7, 2, 1), { width: 400, height: 300, isNarrow: false })
    const dots = marks.map(mark => boxAround(mark, 2 * mark.radius))
    const wishes = marks.map(mark => ({ key: mark.peer, at: mark, radius: mark.radius, width: 60 }))
    const labels = [...placeLabels(wishes, { taken: dots, lines: [], within }).values()]
    assert.ok(labels.length >= 7)
    for (const [i, label] of labels.entries()) {
      for (const other of [...dots, ...labels.slice(i + 1)]) assert.ok(!overlap(label, other))
      assert.ok(label.x >= 0 && label.y >= 0 && label.x + label.width <= 400 && label.y + label.height <= 300)
    }
  })

  it('keep off lines where another place is free', () => {
    const at = { x: 200, y: 150 }
    const line = { from: at, to: { x: 400, y: 150 } }
    const labels = placeLabels([{ key: 'ana', at, radius: 5, width: 40 }], {
      taken: [],
      lines: [line],
      within
    })
    assert.ok(labels.has('ana'))
    for (const box of labels.values()) assert.ok(!crosses(line, box))
    assert.ok(crosses(line, boxAround({ x: 300, y: 150 }, 20)))
  })
})
