import assert from 'node:assert/strict'
import { Bitset } from '../../../src/base/bitset.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { Swarm, UnsentBlocksFirstPolicy, UploadBacklog } from '../../../src/swarm/index.ts'
import { BLOCK_BYTES } from '../../../src/wire/limits.ts'

describe('UnsentBlocksFirstPolicy', () => {
  it('refuses a third concurrent upload of the same block, unless the requester has no other source', () => {
    const copies = new UnsentBlocksFirstPolicy()
    const first = copies.claim('ann', 'a', true)
    const repeat = copies.claim('bob', 'a', true)
    assert.ok(first && repeat)
    assert.equal(copies.claim('cid', 'a', true), undefined)
    assert.ok(copies.claim('dan', 'a', false), 'a peer without other sources is never refused')
    first(true)
    assert.ok(copies.claim('cid', 'a', true))
  })

  it('treats a block as unsent again if its upload was cancelled or its receiver has left', () => {
    const copies = new UnsentBlocksFirstPolicy()
    copies.claim('ann', 'a', true)?.(false)
    copies.claim('bob', 'b', true)?.(true)
    copies.claim('cid', 'c', true)
    copies.claim('dan', 'c', true)
    assert.equal(copies.claim('eve', 'b', true), undefined)
    copies.endSession('bob')
    assert.ok(copies.claim('eve', 'a', true) && copies.claim('eve', 'b', true))
  })
})

describe('UploadBacklog', () => {
  it('admits a second peer’s request for a file on a slow uplink only after half of the first peer’s block is sent', () => {
    const backlog = new UploadBacklog(0)
    backlog.add('ann', 'film', 0)
    assert.equal(backlog.admits('bob', 'film', 0), false)
    assert.equal(backlog.admits('bob', 'other film', 0), true)
    backlog.onSent('ann', 'film', 0.6 * BLOCK_BYTES, 2_000)
    assert.equal(backlog.admits('bob', 'film', 2_000), true)
  })

  it('admits as many blocks as a fast uplink sends in a second', () => {
    const backlog = new UploadBacklog(0)
    backlog.onSent('ann', 'film', 10 * BLOCK_BYTES, 1_000)
    for (let i = 0; i < 8; i++) backlog.add(`peer ${i}`, 'film', 1_000)
    assert.equal(backlog.admits('bob', 'film', 1_000), true)
  })

  it('lets a peer queue several blocks, unless another peer’s request for the same file was recently refused', () => {
    const backlog = new UploadBacklog(0)
    backlog.add('ann', 'film', 0)
    assert.equal(backlog.admits('ann', 'film', 0), true)
    assert.equal(backlog.admits('bob', 'film', 0), false)
    assert.equal(backlog.admits('ann', 'film', 1_000), false)
    assert.equal(backlog.admits('ann', 'film', 2_000), true)
  })

  it('is not held up by a slow receiver, or by an abandoned block', () => {
    const backlog = new UploadBacklog(0)
    backlog.add('slow', 'film', 0)
    assert.equal(backlog.admits('bob', 'film', 5_000), true)
    backlog.add('ann', 'film', 5_000)()
    assert.equal(backlog.admits('bob', 'film', 5_000), true)
  })
})

describe('a swarm among many concurrent downloaders', () => {
  const requested = (swarm: Swarm, now: number) =>
    swarm.tick(now).flatMap(action => (action.kind === 'request' ? action.blocks : []))

  it('immediately requests a different block when a source refuses a block as `taken`, and backs off once the source has refused every block', () => {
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

  it('cannot progress until a partial source announces a block that this node lacks, and then requests that block', () => {
    const swarm = new Swarm({ blocks: 4 }, seededRandom(1))
    swarm.addSource('ann', new Bitset(4), 0)
    assert.deepEqual([swarm.canProgress, requested(swarm, 0)], [false, []])
    swarm.onPieces('ann', [{ first: 2, count: 1 }])
    assert.deepEqual([swarm.canProgress, requested(swarm, 0)], [true, [2]])
  })

  it('requests the same blocks again from a source that reconnects', () => {
    const swarm = new Swarm({ blocks: 1_000 }, seededRandom(1))
    swarm.addSource('seed', 'all', 0)
    const before = requested(swarm, 0)
    swarm.removeSource('seed')
    swarm.addSource('seed', 'all', 0)
    assert.deepEqual(requested(swarm, 0), before)
  })
})
