import assert from 'node:assert/strict'
import fc from 'fast-check'
import {
  expiryReasonOf,
  type Holder,
  inPlacementOrder,
  isSurplus,
  onResponse,
  onSilence,
  REPLICA_DEFAULTS,
  type ReplicatedFile,
  repairPlanOf
} from '../../../src/replicas/index.ts'

const HOUR_MS = 3_600_000
const order = { author: 'ann', cid: 'c', name: 'n', size: 10, copies: 2, salt: new Uint8Array(16) }

function holder(peer: string, given: Partial<Holder> = {}): Holder {
  return { peer, since: 0, checkedAt: null, awayMs: 0, hasAll: true, bytes: 10, ...given }
}

/** As its author sees it; with `copy` as a holder does. */
function file(holders: Holder[], copy?: Partial<ReplicatedFile['copy']>): ReplicatedFile {
  const own = copy && { hasAll: true, since: 0, leaseUntil: 0, bytes: 10, stillMs: 0, ...copy }
  return { order, envelope: new Uint8Array(), copy: own, holders, authorAwayMs: 0, authorHeardAt: 0 }
}

describe('a file that several nodes keep', () => {
  const peers = ['bea', 'cay', 'dan', 'eve']
  const anyHolders = fc.uniqueArray(
    fc.record({ peer: fc.constantFrom(...peers), hasAll: fc.boolean(), awayMs: fc.constantFrom(0, HOUR_MS) }),
    { selector: ({ peer }) => peer }
  )

  it('is the care of one node at a time: its author, or else the first holder that has it', () => {
    fc.assert(
      fc.property(anyHolders, fc.constantFrom(0, HOUR_MS), (all, authorAwayMs) => {
        const there = all.filter(({ awayMs }) => awayMs === 0)
        const caring = there.filter(({ peer, hasAll }) => {
          const others = all.filter(each => each.peer !== peer).map(each => holder(each.peer, each))
          const view = { ...file(others, { hasAll }), authorAwayMs }
          return repairPlanOf(view, peer, REPLICA_DEFAULTS).isMine
        })
        const hasSomebody = authorAwayMs > 0 && there.some(({ hasAll }) => hasAll)
        assert.equal(caring.length, hasSomebody ? 1 : 0)
        assert.ok(
          repairPlanOf(file(all.map(each => holder(each.peer, each))), 'ann', REPLICA_DEFAULTS).isMine
        )
      })
    )
  })

  it('gets another holder when one was silent for an hour, and keeps the one that comes back until there are enough', () => {
    const kept = file([holder('bea'), holder('cay')])
    assert.equal(repairPlanOf(kept, 'ann', REPLICA_DEFAULTS).missing, 0)
    onSilence(kept, 'bea', HOUR_MS / 2, REPLICA_DEFAULTS)
    assert.equal(repairPlanOf(kept, 'ann', REPLICA_DEFAULTS).missing, 0)
    onSilence(kept, 'bea', HOUR_MS / 2, REPLICA_DEFAULTS)
    assert.equal(repairPlanOf(kept, 'ann', REPLICA_DEFAULTS).missing, 1)
    kept.holders.push(holder('dan'))
    onResponse(kept, 'bea', { state: 'here', bytes: 10 })
    const { missing, needed } = repairPlanOf(kept, 'ann', REPLICA_DEFAULTS)
    assert.deepEqual([missing, needed.size], [0, 2])
    assert.deepEqual(
      [...needed],
      inPlacementOrder(kept.holders, order)
        .slice(0, 2)
        .map(({ peer }) => peer)
    )
  })

  it('forgets who says that it has nothing, and who never got it and is silent', () => {
    const kept = file([holder('bea'), holder('cay', { hasAll: false }), holder('dan')])
    onResponse(kept, 'bea', { state: 'gone', bytes: 0 })
    onSilence(kept, 'cay', HOUR_MS, REPLICA_DEFAULTS)
    onSilence(kept, 'dan', HOUR_MS, REPLICA_DEFAULTS)
    assert.deepEqual(
      kept.holders.map(({ peer }) => peer),
      ['dan']
    )
  })

  it('loses a copy only when nobody counts on it and enough others have theirs', () => {
    const others = [holder('cay'), holder('dan')]
    assert.ok(isSurplus(file(others, { leaseUntil: 5 }), 6))
    assert.ok(!isSurplus(file(others, { leaseUntil: 5 }), 4))
    assert.ok(!isSurplus(file([holder('cay'), holder('dan', { awayMs: 1 })], {}), 6))
    assert.ok(!isSurplus(file([holder('cay'), holder('dan', { hasAll: false })], {}), 6))
  })

  it('ends at a holder when nothing comes for ten minutes, and 90 days after its author was heard', () => {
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
