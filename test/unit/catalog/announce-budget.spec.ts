import assert from 'node:assert/strict'
import { MAX_BUDGETED_NEIGHBOURS } from '../../../src/base/shared-budget.ts'
import { AnnounceBudget } from '../../../src/catalog/announce-budget.ts'

const KIB = 1_024

describe('AnnounceBudget', () => {
  it('limits one neighbour to half of the burst allowance', () => {
    const budget = new AnnounceBudget(0)
    assert.equal(budget.take('ana', 128 * KIB, 0), 'forward')
    assert.equal(budget.take('ana', 1, 0), 'over-neighbour-share')
    assert.equal(budget.take('bob', 128 * KIB, 0), 'forward')
  })

  it('forwards no more than its burst allowance across all senders', () => {
    const budget = new AnnounceBudget(0)
    const verdicts = ['a', 'b', 'c', 'd', 'e'].map(from => budget.take(from, 64 * KIB, 0))
    assert.deepEqual(verdicts, ['forward', 'forward', 'forward', 'forward', 'over-budget'])
  })

  it('refills at 1 KiB per second, and at half that rate per neighbour', () => {
    const budget = new AnnounceBudget(0)
    for (const from of ['a', 'b']) budget.take(from, 128 * KIB, 0)
    assert.equal(budget.take('a', 513, 1_000), 'over-neighbour-share')
    assert.equal(budget.take('a', 512, 1_000), 'forward')
    assert.equal(budget.take('b', 512, 1_000), 'forward')
    assert.equal(budget.take('c', 1, 1_000), 'over-budget')
  })

  it("does not reduce a neighbour's allowance when it refuses an announcement because the total budget is spent", () => {
    const budget = new AnnounceBudget(0)
    for (const from of ['a', 'b']) budget.take(from, 128 * KIB, 0)
    assert.equal(budget.take('c', 64 * KIB, 0), 'over-budget')
    assert.equal(budget.take('c', 64 * KIB, 64_000), 'forward')
  })

  it('tracks a bounded number of neighbours, and does not evict an active one', () => {
    const budget = new AnnounceBudget(0)
    budget.take('loud', 128 * KIB, 0)
    for (let i = 0; i < 2 * MAX_BUDGETED_NEIGHBOURS; i++) {
      budget.take(`p${i}`, 1, 0)
      assert.equal(budget.take('loud', 1, 0), 'over-neighbour-share')
    }
  })
})
