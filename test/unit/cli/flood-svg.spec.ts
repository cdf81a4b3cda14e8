import assert from 'node:assert/strict'
import { floodSvg } from '../../../src/cli/render/flood-svg.ts'

const visit = (from: string, peer: string, hops: number, more: { hits?: number; again?: boolean } = {}) => ({
  from,
  peer,
  hops,
  hits: 0,
  again: false,
  ...more
})
const count = (svg: string, part: string): number => svg.split(part).length - 1
/** Returns the SVG without its legend, which contains one sample of each element. */
const drawing = (svg: string): string => svg.split('<g class="foot"')[0] as string

interface Point {
  x: number
  y: number
}

const dots = (svg: string): Point[] =>
  [...drawing(svg).matchAll(/cx="([-\d.]+)" cy="([-\d.]+)"/g)].map(([, x, y]) => ({
    x: Number(x),
    y: Number(y)
  }))

const paths = (svg: string): Point[][] =>
  [...drawing(svg).matchAll(/ d="M([^"]+)"/g)].map(([, path]) =>
    (path as string).split('L').map(point => {
      const [x, y] = point.split(' ').map(Number) as [number, number]
      return { x, y }
    })
  )

/** Returns the shortest distance from the centre to the line segment from `a` to `b`. */
function distance(a: Point, b: Point): number {
  const [dx, dy] = [b.x - a.x, b.y - a.y]
  const part = Math.max(0, Math.min(1, -(a.x * dx + a.y * dy) / (dx * dx + dy * dy || 1)))
  return Math.hypot(a.x + part * dx, a.y + part * dy)
}

describe('floodSvg', () => {
  it('draws a dot for each node and a line for each forwarded query, and styles duplicates differently', () => {
    const visits = [
      visit('me', 'ann', 1),
      visit('me', 'bob', 1, { hits: 2 }),
      visit('ann', 'cat', 2),
      visit('bob', 'cat', 2, { again: true })
    ]
    const svg = floodSvg('me', 'summer', visits)
    assert.deepEqual(
      ['asker', 'node', 'hit', 'copy', 'again', 'ring'].map(name => count(drawing(svg), `class="${name}"`)),
      [1, 2, 1, 3, 1, 2]
    )
    assert.ok(svg.includes('>3 nodes, 4 copies of the query, 1 to nodes that had already received it<'))
    for (const words of ['origin of the query', 'answered with hits', 'copy of the query'])
      assert.ok(svg.includes(`>${words}<`), words)
  })

  it('draws the lines between remote nodes so that they avoid the dot of the node that started the query', () => {
    const around = Array.from({ length: 6 }, (_, i) => `n${i}`)
    const visits = [
      visit('me', 'ann', 1),
      ...around.map(peer => visit('ann', peer, 2)),
      ...around.flatMap(from => around.map(peer => visit(from, peer, 3, { again: true })))
    ]
    const others = paths(floodSvg('me', 'summer', visits)).slice(1)
    assert.equal(others.length, visits.length - 1)
    for (const path of others)
      for (const [i, point] of path.slice(1).entries()) assert.ok(distance(path[i] as Point, point) > 80)
  })

  it('keeps the dots of many nodes apart, and inside the view box', () => {
    const visits = Array.from({ length: 390 }, (_, i) =>
      i < 30 ? visit('me', `n${i}`, 1) : visit(`n${i % 30}`, `n${i}`, 2)
    )
    const svg = floodSvg('me', 'summer', visits)
    const [, box = ''] = /viewBox="([^"]+)"/.exec(svg) ?? []
    const [left, top, across, down] = box.split(' ').map(Number) as [number, number, number, number]
    const all = dots(svg)
    assert.equal(all.length, 391)
    for (const [i, a] of all.entries()) {
      assert.ok(a.x > left && a.x < left + across && a.y > top && a.y < top + down)
      for (const b of all.slice(i + 1)) assert.ok(Math.hypot(a.x - b.x, a.y - b.y) > 14)
    }
  })

  it('abbreviates node labels, and shows the full PeerId in a tooltip', () => {
    const [ann, bob] = [`12D3KooW${'a'.repeat(40)}Wxyz`, `12D3KooW${'b'.repeat(40)}Vuts`]
    const nicknames = new Map([[ann, 'the-machine-of-ann-in-the-kitchen']])
    const svg = floodSvg('me', 'summer', [visit('me', ann, 1), visit('me', bob, 1, { hits: 1 })], nicknames)
    assert.ok(svg.includes('>the-machine…~Wxyz</text>'))
    assert.ok(svg.includes('>~Vuts</text>'))
    assert.ok(svg.includes(`<title>${bob}, 1 hop away, 1 hit</title>`))
  })

  it('truncates a long query, and shows it in full in the title', () => {
    const words = 'blue danube '.repeat(20)
    const svg = floodSvg('me', words, [visit('me', 'ann', 1)])
    assert.equal(/<text class="words"[^>]*>([^<]*)</.exec(svg)?.[1], `${words.slice(0, 59)}…`)
    assert.ok(svg.includes(`<title>${words}: 1 node`))
  })

  it('renders inconsistent reports from peers, and escapes their text', () => {
    const visits = [
      visit('b', 'a', 2),
      visit('a', 'b', 3),
      visit('nobody', 'c"><script>', 7),
      visit('me', 'me', 1),
      visit('c', 'c', 1)
    ]
    const svg = floodSvg('me', '</title><script>', visits, new Map([['c', '<script>']]))
    assert.equal(count(svg, '<script'), 0)
    assert.ok(!/NaN|undefined/.test(svg))
  })
})
