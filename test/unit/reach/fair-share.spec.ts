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

  it('evicts nothing for a requester whose network already has the most slots, or would have the most afterwards', () => {
    for (const newcomer of ['a', 'b'])
      assert.equal(fairEvictions(['a1', 'b1', 'a2'], 3, networkOf, newcomer), undefined)
  })
})

describe('a relay at its circuit limit', () => {
  const circuits = (count: number, to: (i: number) => string): Circuit[] =>
    Array.from({ length: count }, (_, i) => ({ ends: [`hog${i}`, to(i)], network: 'hog', usedAt: 10_000 }))

  it('evicts a busy circuit of the network that fills the total or per-peer limit, to admit a circuit from another network', () => {
    for (const open of [circuits(MAX_CIRCUITS, i => `to${i}`), circuits(MAX_CIRCUITS_TO_PEER, () => 'ana')]) {
      assert.equal(circuitsToEvict({ ends: ['hog', 'ana'], network: 'hog' }, open, 10_000), undefined)
      assert.deepEqual(circuitsToEvict({ ends: ['ben', 'ana'], network: 'home' }, open, 10_000), [
        open.at(-1)
      ])
    }
  })

  it('evicts a network’s only circuit in favour of a network with many circuits only after that circuit has become idle', () => {
    const paused: Circuit = { ends: ['ben', 'ana'], network: 'home', usedAt: 5_000 }
    const open = [paused, ...circuits(MAX_CIRCUITS - 1, i => `to${i}`)]
    const next = { ends: ['hog', 'eve'], network: 'hog' } as const
    assert.equal(circuitsToEvict(next, open, 10_000), undefined)
    assert.deepEqual(circuitsToEvict(next, open, 25_000), [paused])
  })
})
