import assert from 'node:assert/strict'
import { Bitset } from '../../../src/base/bitset.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { FirstCopies, Swarm } from '../../../src/swarm/index.ts'

describe('FirstCopies', () => {
  it('admits one repeated block at a time while a first copy is being sent', () => {
    const copies = new FirstCopies()
    const first = copies.claim('ann', 'a', true)
    const repeat = copies.claim('bob', 'a', true)
    assert.ok(first && repeat)
    assert.equal(copies.claim('cid', 'a', true), undefined)
    assert.ok(copies.claim('dan', 'a', false), 'a peer without other sources is never refused')
    first(true)
    assert.ok(copies.claim('cid', 'a', true))
  })

  it('counts a block as unsent when it was cancelled, or its receiver has left', () => {
    const copies = new FirstCopies()
    copies.claim('ann', 'a', true)?.(false)
    copies.claim('bob', 'b', true)?.(true)
    copies.claim('cid', 'c', true)
    copies.claim('dan', 'c', true)
    assert.equal(copies.claim('eve', 'b', true), undefined)
    copies.leave('bob')
    assert.ok(copies.claim('eve', 'a', true) && copies.claim('eve', 'b', true))
  })
})

describe('a swarm in a crowd', () => {
  const requested = (swarm: Swarm, now: number) =>
    swarm.tick(now).flatMap(action => (action.kind === 'request' ? action.blocks : []))

  it('asks for another block at once when one is taken, and pauses when all are', () => {
    const swarm = new Swarm({ blocks: 4 }, seededRandom(1))
    swarm.addSource('seed', 'all', 0)
    const seen: number[] = []
    for (let round = 0; round < 3; round++) {
      const blocks = requested(swarm, 0)
      seen.push(...blocks)
      swarm.onRefused('seed', blocks, 'taken', undefined, 0)
    }
    assert.equal(new Set(seen.slice(0, 4)).size, 4)
    assert.deepEqual(requested(swarm, 100), [])
    assert.equal(requested(swarm, 600).length, 2)
  })

  it('cannot progress until a partial source reports a missing block, and then requests it', () => {
    const swarm = new Swarm({ blocks: 4 }, seededRandom(1))
    swarm.addSource('ann', new Bitset(4), 0)
    assert.deepEqual([swarm.canProgress, requested(swarm, 0)], [false, []])
    swarm.onPieces('ann', [{ first: 2, count: 1 }])
    assert.deepEqual([swarm.canProgress, requested(swarm, 0)], [true, [2]])
  })

  it('asks a source that returns for the block that it was sending', () => {
    const swarm = new Swarm({ blocks: 1_000 }, seededRandom(1))
    swarm.addSource('seed', 'all', 0)
    const before = requested(swarm, 0)
    swarm.removeSource('seed')
    swarm.addSource('seed', 'all', 0)
    assert.deepEqual(requested(swarm, 0), before)
  })
})
