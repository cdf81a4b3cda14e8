import assert from 'node:assert/strict'
import { fairEvictions } from '../../../src/reach/fair-share.ts'
import {
  type Circuit,
  circuitsToEvict,
  MAX_CIRCUITS,
  MAX_CIRCUITS_TO_PEER
} from '../../../src/reach/relay-circuits.ts'

const networkOf = (holder: string) => holder[0]!

describe('fair slot eviction', () => {
  it('lets one network use all free slots', () => {
    assert.deepEqual(fairEvictions(['a1', 'a2'], 3, networkOf, 'a'), [])
  })

  it('evicts the newest slot of the network that has the most slots', () => {
    assert.deepEqual(fairEvictions(['a1', 'b1', 'a2', 'a3'], 4, networkOf, 'b'), ['a3'])
  })

  it('refuses a new slot to a network that has the most slots, or would then have the most', () => {
    for (const newcomer of ['a', 'b'])
      assert.equal(fairEvictions(['a1', 'b1', 'a2'], 3, networkOf, newcomer), undefined)
  })
})

describe('relay circuits', () => {
  const circuits = (count: number, to: (i: number) => string): Circuit[] =>
    Array.from({ length: count }, (_, i) => ({ ends: [`hog${i}`, to(i)], network: 'hog', usedAt: 10_000 }))

  it('are evicted, even if busy, to admit a circuit from another network, at both the total and the per-peer limit', () => {
    for (const open of [circuits(MAX_CIRCUITS, i => `to${i}`), circuits(MAX_CIRCUITS_TO_PEER, () => 'ana')]) {
      assert.equal(circuitsToEvict({ ends: ['hog', 'ana'], network: 'hog' }, open, 10_000), undefined)
      assert.deepEqual(circuitsToEvict({ ends: ['ben', 'ana'], network: 'home' }, open, 10_000), [
        open.at(-1)
      ])
    }
  })

  it('are evicted from a network with few circuits only after a long idle period', () => {
    const paused: Circuit = { ends: ['ben', 'ana'], network: 'home', usedAt: 5_000 }
    const open = [paused, ...circuits(MAX_CIRCUITS - 1, i => `to${i}`)]
    const next = { ends: ['hog', 'eve'], network: 'hog' } as const
    assert.equal(circuitsToEvict(next, open, 10_000), undefined)
    assert.deepEqual(circuitsToEvict(next, open, 25_000), [paused])
  })
})
