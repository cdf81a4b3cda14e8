import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  applyPollResponse,
  expiryReasonOf,
  type Holder,
  inPlacementOrder,
  isReplicaSurplus,
  REPLICA_DEFAULTS,
  type ReplicatedFile,
  recordMissedPoll,
  repairPlanOf
} from '../../../src/replicas/index.ts'

const HOUR_MS = 3_600_000
const order = { author: 'ann', cid: 'c', name: 'n', size: 10, copies: 2, salt: new Uint8Array(16) }

function holder(peer: string, given: Partial<Holder> = {}): Holder {
  return { peer, since: 0, checkedAt: null, awayMs: 0, hasAll: true, bytes: 10, ...given }
}

/** Builds the author's view of a file, or a holder's view if `copy` is given. */
function file(holders: Holder[], copy?: Partial<ReplicatedFile['copy']>): ReplicatedFile {
  const own = copy && { hasAll: true, since: 0, leaseUntil: 0, bytes: 10, stillMs: 0, ...copy }
  return { order, envelope: new Uint8Array(), copy: own, holders, authorAwayMs: 0, authorHeardAt: 0 }
}

describe('a replicated file', () => {
  const peers = ['bea', 'cay', 'dan', 'eve']
  const anyHolders = fc.uniqueArray(
    fc.record({ peer: fc.constantFrom(...peers), hasAll: fc.boolean(), awayMs: fc.constantFrom(0, HOUR_MS) }),
    { selector: ({ peer }) => peer }
  )

  it('is repaired by one node at a time: its author, or else the first host with a complete replica', async () => {
    await fc.assert(
      fc.property(anyHolders, fc.constantFrom(0, HOUR_MS), (all, authorAwayMs) => {
        const online = all.filter(({ awayMs }) => awayMs === 0)
        const repairers = online.filter(({ peer, hasAll }) => {
          const others = all.filter(each => each.peer !== peer).map(each => holder(each.peer, each))
          const view = { ...file(others, { hasAll }), authorAwayMs }
          return repairPlanOf(view, peer, REPLICA_DEFAULTS).isResponsible
        })
        const needsRepairer = authorAwayMs > 0 && online.some(({ hasAll }) => hasAll)
        assert.equal(repairers.length, needsRepairer ? 1 : 0)
        assert.ok(
          repairPlanOf(file(all.map(each => holder(each.peer, each))), 'ann', REPLICA_DEFAULTS).isResponsible
        )
      })
    )
  })

  it('needs a replacement host after a host is silent for an hour, and needs only the best-ranked hosts once the silent host returns', () => {
    const replicated = file([holder('bea'), holder('cay')])
    assert.equal(repairPlanOf(replicated, 'ann', REPLICA_DEFAULTS).missing, 0)
    recordMissedPoll(replicated, 'bea', HOUR_MS / 2, REPLICA_DEFAULTS)
    assert.equal(repairPlanOf(replicated, 'ann', REPLICA_DEFAULTS).missing, 0)
    recordMissedPoll(replicated, 'bea', HOUR_MS / 2, REPLICA_DEFAULTS)
    assert.equal(repairPlanOf(replicated, 'ann', REPLICA_DEFAULTS).missing, 1)
    replicated.holders.push(holder('dan'))
    applyPollResponse(replicated, 'bea', { state: 'here', bytes: 10 })
    const { missing, needed } = repairPlanOf(replicated, 'ann', REPLICA_DEFAULTS)
    assert.deepEqual([missing, needed.size], [0, 2])
    assert.deepEqual(
      [...needed],
      inPlacementOrder(replicated.holders, order)
        .slice(0, 2)
        .map(({ peer }) => peer)
    )
  })

  it('forgets a host that reports its replica as gone, or that has an incomplete replica and is silent for an hour', () => {
    const replicated = file([holder('bea'), holder('cay', { hasAll: false }), holder('dan')])
    applyPollResponse(replicated, 'bea', { state: 'gone', bytes: 0 })
    recordMissedPoll(replicated, 'cay', HOUR_MS, REPLICA_DEFAULTS)
    recordMissedPoll(replicated, 'dan', HOUR_MS, REPLICA_DEFAULTS)
    assert.deepEqual(
      replicated.holders.map(({ peer }) => peer),
      ['dan']
    )
  })

  it('treats the local replica as surplus only if its lease has expired and enough other online hosts have complete replicas', () => {
    const others = [holder('cay'), holder('dan')]
    assert.ok(isReplicaSurplus(file(others, { leaseUntil: 5 }), 6))
    assert.ok(!isReplicaSurplus(file(others, { leaseUntil: 5 }), 4))
    assert.ok(!isReplicaSurplus(file([holder('cay'), holder('dan', { awayMs: 1 })], {}), 6))
    assert.ok(!isReplicaSurplus(file([holder('cay'), holder('dan', { hasAll: false })], {}), 6))
  })

  it('expires at a replica host if its transfer stalls for ten minutes, or 90 days after the last contact with its author', () => {
    const { reserveMs, keepMs } = REPLICA_DEFAULTS
    assert.equal(
      expiryReasonOf(file([], { hasAll: false, stillMs: reserveMs }), 0, REPLICA_DEFAULTS),
      'nothing-came'
    )
    assert.equal(expiryReasonOf(file([], { stillMs: reserveMs }), keepMs, REPLICA_DEFAULTS), undefined)
    assert.equal(expiryReasonOf(file([], {}), keepMs + 1, REPLICA_DEFAULTS), 'author-gone')
    assert.equal(expiryReasonOf(file([]), keepMs + 1, REPLICA_DEFAULTS), undefined)
  })
})
