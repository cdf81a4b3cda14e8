import assert from 'node:assert/strict'
import { RelayQuota } from '../../../src/reach/relay-quota.ts'

const MIB = 1024 * 1024
const DAY_MS = 24 * 60 * 60_000

describe('what a relay passes on', () => {
  it('is 64 MiB a day for a network, and then what a search takes', () => {
    const quota = new RelayQuota(1024 * MIB, 0)
    const ends = ['5.6.7.8', '5.6.7.9']
    assert.deepEqual(quota.grant(ends, 0), { bytes: 64 * MIB })
    assert.equal(quota.spend(ends, 63 * MIB, 0), true)
    assert.deepEqual(quota.grant(['5.6.7.8', '9.9.9.9'], 0), { bytes: MIB })
    assert.equal(quota.spend(ends, MIB, 0), false)
    assert.deepEqual(quota.grant(ends, 0), { bytes: 128 * 1024, ms: 120_000 })
    assert.deepEqual(quota.grant(['9.9.9.9'], 0), { bytes: 64 * MIB })
    assert.deepEqual(quota.grant(ends, DAY_MS), { bytes: 64 * MIB })
  })

  it('is a sixteenth of a larger total for each network', () => {
    const quota = new RelayQuota(16_000 * MIB, 0)
    assert.deepEqual(quota.grant(['5.6.7.8'], 0), { bytes: 1_000 * MIB })
    assert.equal(quota.spend(['5.6.7.8'], 999 * MIB, 0), true)
    assert.equal(quota.spend(['5.6.7.8'], MIB, 0), false)
    assert.deepEqual(quota.grant(['9.9.9.9'], 0), { bytes: 1_000 * MIB })
  })

  it('is counted once where both ends are in one network', () => {
    const quota = new RelayQuota(1024 * MIB, 0)
    quota.spend(['5.6.7.8', '5.6.7.8'], 10 * MIB, 0)
    assert.deepEqual(quota.grant(['5.6.7.8'], 0), { bytes: 54 * MIB })
  })

  it('is no more than its owner gives, for all together', () => {
    const quota = new RelayQuota(10 * MIB, 0)
    assert.equal(quota.spend(['5.6.7.8'], 9 * MIB, 0), true)
    assert.equal(quota.spend(['9.9.9.9'], MIB, 0), false)
    assert.deepEqual(quota.grant(['1.1.1.1'], 0), { bytes: 128 * 1024, ms: 120_000 })
  })
})
