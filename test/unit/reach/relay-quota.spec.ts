import assert from 'node:assert/strict'
import { RelayQuota } from '../../../src/reach/relay-quota.ts'

const MIB = 1024 * 1024
const DAY_MS = 24 * 60 * 60_000

describe('the relay quota', () => {
  it('grants each network 64 MiB a day, and after that limits its circuits to 128 KiB and two minutes', () => {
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

  it('grants each network a sixteenth of the total quota if that exceeds 64 MiB', () => {
    const quota = new RelayQuota(16_000 * MIB, 0)
    assert.deepEqual(quota.grant(['5.6.7.8'], 0), { bytes: 1_000 * MIB })
    assert.equal(quota.spend(['5.6.7.8'], 999 * MIB, 0), true)
    assert.equal(quota.spend(['5.6.7.8'], MIB, 0), false)
    assert.deepEqual(quota.grant(['9.9.9.9'], 0), { bytes: 1_000 * MIB })
  })

  it('counts traffic once if both ends are in the same network', () => {
    const quota = new RelayQuota(1024 * MIB, 0)
    quota.spend(['5.6.7.8', '5.6.7.8'], 10 * MIB, 0)
    assert.deepEqual(quota.grant(['5.6.7.8'], 0), { bytes: 54 * MIB })
  })

  it('limits all networks together to the configured total', () => {
    const quota = new RelayQuota(10 * MIB, 0)
    assert.equal(quota.spend(['5.6.7.8'], 9 * MIB, 0), true)
    assert.equal(quota.spend(['9.9.9.9'], MIB, 0), false)
    assert.deepEqual(quota.grant(['1.1.1.1'], 0), { bytes: 128 * 1024, ms: 120_000 })
  })
})
