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
    assert.deepEqual(slots.request('ann', 0), { kind: 'go' })
    assert.deepEqual(slots.request('bob', 0), { kind: 'go' })
    assert.deepEqual(slots.request('cleo', 0), { kind: 'busy', position: 1 })
    assert.deepEqual(slots.request('dan', 0), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.request('ann', 1), { kind: 'go' })
  })

  it('reserves a freed slot for the first peer in the queue, even if a peer behind it retries sooner', () => {
    const slots = new UploadSlots(1)
    slots.request('ann', 0)
    slots.request('bob', 0)
    slots.request('cleo', 0)
    slots.release('ann')
    assert.deepEqual(slots.request('cleo', 1), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.request('bob', 1), { kind: 'go' })
    assert.deepEqual(slots.request('cleo', 2), { kind: 'busy', position: 1 })
  })

  it('reclaims a slot after its time slice, but only if other peers are waiting', () => {
    const slots = new UploadSlots(1)
    for (let now = 0; now <= 2 * SLOT_TIME_SLICE_MS; now += 1_000) slots.request('ann', now)
    assert.deepEqual(slots.request('ann', 2 * SLOT_TIME_SLICE_MS), { kind: 'go' })
    slots.request('bob', 2 * SLOT_TIME_SLICE_MS)
    assert.deepEqual(slots.request('ann', 2 * SLOT_TIME_SLICE_MS + 1), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.request('bob', 2 * SLOT_TIME_SLICE_MS + 2), { kind: 'go' })
  })

  it('expires idle slots and queue positions', () => {
    const slots = new UploadSlots(1)
    slots.request('ann', 0)
    slots.request('bob', 0)
    assert.deepEqual(slots.request('cleo', SLOT_IDLE_MS + 1), { kind: 'busy', position: 2 })
    assert.deepEqual(slots.request('cleo', QUEUE_IDLE_MS + 1), { kind: 'go' })
  })

  it('does not expire a peer’s slot as idle while blocks are still being sent to that peer', () => {
    const slots = new UploadSlots(1)
    slots.request('ann', 0)
    slots.onStreamActivity('ann', 'begins', 0)
    slots.touch('ann', SLOT_IDLE_MS)
    assert.deepEqual(slots.request('bob', SLOT_IDLE_MS + 1), { kind: 'busy', position: 1 })
  })

  it('gives the slot of the longest-idle peer to a waiting peer after the grace period', () => {
    const slots = new UploadSlots(2)
    for (const [at, peer] of ['ann', 'bob'].entries()) {
      slots.request(peer, at)
      slots.onStreamActivity(peer, 'begins', at)
      slots.onStreamActivity(peer, 'ends', at)
    }
    assert.deepEqual(slots.request('cleo', SLOT_GRACE_MS), { kind: 'busy', position: 1 })
    assert.deepEqual(slots.request('cleo', SLOT_GRACE_MS + 2), { kind: 'go' })
    assert.deepEqual(slots.request('bob', SLOT_GRACE_MS + 2), { kind: 'go' })
    assert.deepEqual(slots.request('ann', SLOT_GRACE_MS + 2), { kind: 'busy', position: 1 })
  })

  it('lets a peer keep its slot while one of its streams is active or no peer is waiting', () => {
    const slots = new UploadSlots(1)
    slots.request('ann', 0)
    slots.onStreamActivity('ann', 'begins', 0)
    slots.onStreamActivity('ann', 'begins', 0)
    slots.onStreamActivity('ann', 'ends', 0)
    assert.deepEqual(slots.request('bob', SLOT_GRACE_MS + 1), { kind: 'busy', position: 1 })
    slots.release('bob')
    slots.onStreamActivity('ann', 'ends', 2 * SLOT_GRACE_MS)
    assert.deepEqual(slots.request('ann', 4 * SLOT_GRACE_MS), { kind: 'go' })
  })

  it('bounds the queue', () => {
    const slots = new UploadSlots(1)
    for (let i = 0; i <= MAX_UPLOAD_QUEUE; i++) slots.request(`peer-${i}`, 0)
    assert.deepEqual(slots.request('one-more', 0), { kind: 'busy', position: undefined })
    assert.equal(slots.queue(0).length, MAX_UPLOAD_QUEUE)
  })
})
