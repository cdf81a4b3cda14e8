import assert from 'node:assert/strict'
import {
  MAX_UPLOAD_QUEUE,
  QUEUE_IDLE_MS,
  SLOT_GRACE_MS,
  SLOT_IDLE_MS,
  SLOT_TIME_SLICE_MS
} from '../../../src/swarm/constants.ts'
import { UploadSlots } from '../../../src/swarm/index.ts'

describe('UploadSlots', () => {
  it('serves as many peers as it has slots, and returns a queue position to the rest', () => {
    const slots = new UploadSlots(2)
    assert.deepEqual(slots.ask('ann', 0), { kind: 'go' })
    assert.deepEqual(slots.ask('bob', 0), { kind: 'go' })
    assert.deepEqual(slots.ask('cleo', 0), { kind: 'busy', position: 1 })
    assert.deepEqual(slots.ask('dan', 0), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.ask('ann', 1), { kind: 'go' })
  })

  it('gives a free slot to the head of the queue, not to the next peer that requests one', () => {
    const slots = new UploadSlots(1)
    slots.ask('ann', 0)
    slots.ask('bob', 0)
    slots.ask('cleo', 0)
    slots.leave('ann')
    assert.deepEqual(slots.ask('cleo', 1), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.ask('bob', 1), { kind: 'go' })
    assert.deepEqual(slots.ask('cleo', 2), { kind: 'busy', position: 1 })
  })

  it('reclaims a slot after its time slice, but only if other peers are waiting', () => {
    const slots = new UploadSlots(1)
    for (let now = 0; now <= 2 * SLOT_TIME_SLICE_MS; now += 1_000) slots.ask('ann', now)
    assert.deepEqual(slots.ask('ann', 2 * SLOT_TIME_SLICE_MS), { kind: 'go' })
    slots.ask('bob', 2 * SLOT_TIME_SLICE_MS)
    assert.deepEqual(slots.ask('ann', 2 * SLOT_TIME_SLICE_MS + 1), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.ask('bob', 2 * SLOT_TIME_SLICE_MS + 2), { kind: 'go' })
  })

  it('expires idle slots and queue positions', () => {
    const slots = new UploadSlots(1)
    slots.ask('ann', 0)
    slots.ask('bob', 0)
    assert.deepEqual(slots.ask('cleo', SLOT_IDLE_MS + 1), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.ask('cleo', QUEUE_IDLE_MS + 1), { kind: 'go' })
  })

  it('keeps a slot whose blocks are still being sent', () => {
    const slots = new UploadSlots(1)
    slots.ask('ann', 0)
    slots.work('ann', 'begins', 0)
    slots.touch('ann', SLOT_IDLE_MS)
    assert.deepEqual(slots.ask('bob', SLOT_IDLE_MS + 1), { kind: 'busy', position: 1 })
  })

  it('gives the slot of the longest-idle peer to a waiting peer after the grace period', () => {
    const slots = new UploadSlots(2)
    for (const [at, peer] of ['ann', 'bob'].entries()) {
      slots.ask(peer, at)
      slots.work(peer, 'begins', at)
      slots.work(peer, 'ends', at)
    }
    assert.deepEqual(slots.ask('cleo', SLOT_GRACE_MS), { kind: 'busy', position: 1 })
    assert.deepEqual(slots.ask('cleo', SLOT_GRACE_MS + 2), { kind: 'go' })
    assert.deepEqual(slots.ask('bob', SLOT_GRACE_MS + 2), { kind: 'go' })
    assert.deepEqual(slots.ask('ann', SLOT_GRACE_MS + 2), { kind: 'busy', position: 1 })
  })

  it('lets a peer keep its slot while one of its streams is active or no peer is waiting', () => {
    const slots = new UploadSlots(1)
    slots.ask('ann', 0)
    slots.work('ann', 'begins', 0)
    slots.work('ann', 'begins', 0)
    slots.work('ann', 'ends', 0)
    assert.deepEqual(slots.ask('bob', SLOT_GRACE_MS + 1), { kind: 'busy', position: 1 })
    slots.leave('bob')
    slots.work('ann', 'ends', 2 * SLOT_GRACE_MS)
    assert.deepEqual(slots.ask('ann', 4 * SLOT_GRACE_MS), { kind: 'go' })
  })

  it('bounds the queue', () => {
    const slots = new UploadSlots(1)
    for (let i = 0; i <= MAX_UPLOAD_QUEUE; i++) slots.ask(`peer-${i}`, 0)
    assert.deepEqual(slots.ask('one-more', 0), { kind: 'busy', position: undefined })
    assert.equal(slots.waiting, MAX_UPLOAD_QUEUE)
  })
})
