import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { floodTree } from '../../../src/base/flood-tree.ts'

const draw = (visits: Parameters<typeof floodTree>[0]['visits'], ttl: number) =>
  floodTree({ origin: 'n0', text: 'note', ttl, visits, nameOf: String }).slice(1)
const visit = (from: string, peer: string, hops: number, hits = 0, again = false) => ({
  from,
  peer,
  hops,
  hits,
  again
})

describe('the tree of a flood', () => {
  it('shows hits, TTLs, duplicates, and a query that overtook a shorter path', () => {
    const visits = [
      ...[visit('n0', 'ana', 1), visit('n0', 'ben', 1, 0, true), visit('n0', 'eva', 1)],
      ...[visit('ana', 'ben', 2, 2), visit('ben', 'dan', 2, 1), visit('ana', 'dan', 2, 0, true)]
    ]
    assert.deepEqual(draw(visits, 2), [
      '├─ ana: no hits; forwards with TTL 1',
      '│  ├─ ben: 2 hits; TTL used up, does not forward',
      '│  └─ dan: duplicate, dropped',
      '├─ ben: duplicate, but forwards it with the higher TTL 1',
      '│  └─ dan: 1 hit; TTL used up, does not forward',
      '└─ eva: no hits; no further hop'
    ])
  })

  it('fits on a screen, shows a hit, and accounts for every delivery of any flood', () => {
    const deliveries = fc.array(fc.tuple(fc.nat(), fc.nat(150), fc.nat(9)), { maxLength: 400, size: 'max' })

    return fc.assert(
      fc.property(deliveries, drawn => {
        const hops = new Map([['n0', 0]])
        const visits = drawn.map(([sender, receiver, luck]) => {
          const senders = [...hops].filter(([, count]) => count < 7)
          const [from, count] = senders[sender % senders.length]!
          const again = hops.has(`n${receiver}`)
          if (!again) hops.set(`n${receiver}`, count + 1)
          return visit(from, `n${receiver}`, count + 1, Number(!again && luck === 0), again)
        })

        const lines = draw(visits, 7)
        const counts = lines.flatMap(line =>
          line.includes('…') ? (line.match(/\d+(?= more| dup)/g) ?? []) : ['1']
        )
        assert.ok(lines.length <= 25)
        assert.equal(
          counts.reduce((sum, count) => sum + Number(count), 0),
          visits.length
        )
        assert.equal(
          lines.some(line => line.includes(': 1 hit')),
          visits.some(({ hits }) => hits > 0)
        )
      })
    )
  })
})
