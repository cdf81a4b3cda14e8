import assert from 'node:assert/strict'
import { RecordQuota } from '../../../../../src/adapters/libp2p/host/record-quota.ts'

describe('the quota of provider records', () => {
  it('evicts the oldest record of the network that has the most records', () => {
    const quota = new RecordQuota(3)
    assert.equal(quota.add('home', 'small'), undefined)
    const evicted = ['a', 'b', 'c', 'd'].map(record => quota.add(record, 'large'))
    assert.deepEqual(evicted, [undefined, undefined, 'a', 'b'])
    assert.equal(quota.add('new', 'third'), 'c')
    assert.equal(quota.add('e', 'large'), 'd')
  })

  it('treats a renewed record as the newest without using a second slot, and frees the slot of a deleted record', () => {
    const quota = new RecordQuota(2)
    const evicted = ['a', 'b', 'a', 'c'].map(record => quota.add(record, 'one'))
    assert.deepEqual(evicted, [undefined, undefined, undefined, 'b'])
    quota.delete('a')
    assert.equal(quota.add('d', 'one'), undefined)
  })
})
