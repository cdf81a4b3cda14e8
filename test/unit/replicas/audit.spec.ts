import assert from 'node:assert/strict'
import {
  addHolder,
  auditIntervalMs,
  isAuditDue,
  type RemoteReplica,
  type ReplicatedFile
} from '../../../src/replicas/index.ts'

const MIB = 1024 ** 2

function holding(size: number, copies = 1): RemoteReplica {
  const order = { author: 'ana', cid: 'c', name: 'n', size, copies, salt: new Uint8Array(16) }
  const file: ReplicatedFile = {
    order,
    envelope: new Uint8Array(),
    holders: [],
    authorAwayMs: 0,
    authorHeardAt: 0
  }
  return { file, holder: addHolder(file, 'ben', 0) }
}

describe('the replica audit schedule', () => {
  it('lengthens its interval as the number of replicas, or of bytes to rehash or sample, grows', () => {
    assert.equal(auditIntervalMs([holding(100 * MIB)], 1), 1)
    assert.equal(auditIntervalMs([holding(100 * 1024 * MIB, 3)], 1), 75)
    assert.equal(auditIntervalMs(Array(320).fill(holding(2 * MIB)), 1), 10)
    assert.equal(auditIntervalMs(Array(5_000).fill(holding(1)), 1), 5)
  })

  it('is not postponed by a clock that was set back', () => {
    const holder = { ...holding(1).holder, hasAll: true, verdict: 'passed' as const, auditedAt: 1_000 }
    assert.deepEqual(
      [1_050, 1_100, 500].map(now => isAuditDue(holder, now, 100)),
      [false, true, true]
    )
  })
})
