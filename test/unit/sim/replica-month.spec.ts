import assert from 'node:assert/strict'
import {
  REPLICA_MONTH_DEFAULTS,
  type ReplicaMonthReport,
  simulateReplicaMonth
} from '../../../src/sim/replicas/month.ts'

function report(copies: number, given: Partial<typeof REPLICA_MONTH_DEFAULTS> = {}): ReplicaMonthReport {
  const days = simulateReplicaMonth({ ...REPLICA_MONTH_DEFAULTS, nodes: 200, days: 10, copies, ...given })
  for (;;) {
    const day = days.next()
    if (day.done === true) return day.value
  }
}

describe('the simulated month of replication', () => {
  it('is deterministic for a seed, and loses fewer files with more replicas @slow', () => {
    assert.deepEqual(report(2), report(2))
    const [one, three] = [report(1, { leavingPerWeek: 0.5 }), report(3, { leavingPerWeek: 0.5 })]
    assert.ok(one.aliveWithoutAuthor < three.aliveWithoutAuthor, JSON.stringify([one, three]))
    assert.ok(three.held >= 3)
  })

  it('needs no repairs if no node leaves', () => {
    const { alive, held, repairs } = report(2, { offlineMs: 1, onlineMs: 1e12, leavingPerWeek: 0 })
    assert.deepEqual([alive, held, repairs], [1, 2, 0])
  })
})
