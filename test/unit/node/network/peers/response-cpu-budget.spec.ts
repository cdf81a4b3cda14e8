import assert from 'node:assert/strict'
import {
  NEIGHBOUR_RESPONSE_CPU_RATE,
  RESPONSE_CPU_RATE,
  ResponseCpuBudget
} from '../../../../../src/node/network/peers/response-cpu-budget.ts'

const { burst, perSecond } = NEIGHBOUR_RESPONSE_CPU_RATE

/** Charges responses to a neighbour until its budget is exhausted, and returns the number of responses. */
function useUp(budget: ResponseCpuBudget, peer: string, now: number, msEach: number): number {
  let responses = 0
  while (budget.hasBudget(peer, now)) {
    budget.recordUsage(peer, msEach, now)
    responses++
  }
  return responses
}

describe('ResponseCpuBudget', () => {
  it('lets a neighbour exhaust its budget, and refills the budget over time', () => {
    const budget = new ResponseCpuBudget(0)
    assert.equal(useUp(budget, 'ann', 0, 10), burst / 10)
    assert.equal(budget.hasBudget('ann', 0), false)
    assert.equal(useUp(budget, 'ann', 1_000, 10), perSecond / 10)
  })

  it("lets an expensive response overdraw a neighbour's CPU budget, and refuses that neighbour until the budget is positive again", () => {
    const budget = new ResponseCpuBudget(0)
    budget.recordUsage('ann', burst + 4 * perSecond, 0)
    assert.equal(budget.hasBudget('ann', 3_999), false)
    assert.equal(budget.hasBudget('ann', 4_001), true)
  })

  it('does not charge time in which the thread did not run', () => {
    const budget = new ResponseCpuBudget(0)
    budget.recordUsage('ann', burst - 20, 0)
    budget.charge(
      'ann',
      () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40),
      () => 0
    )
    assert.equal(budget.hasBudget('ann', 0), true)
  })

  it('has a separate budget for direct requests, and reports the wait until it refills', () => {
    const budget = new ResponseCpuBudget(0)
    useUp(budget, 'ann', 0, 10)
    assert.equal(budget.waitMs('ann', 0), 0)
    budget.recordUsage('ann', 699, 0, 'request')
    assert.deepEqual([budget.waitMs('ann', 0), budget.waitMs('bob', 0)], [1_000, 0])
  })

  it('still serves other neighbours when one neighbour has exhausted its budget', () => {
    const budget = new ResponseCpuBudget(0)
    useUp(budget, 'ann', 0, 10)
    assert.equal(budget.hasBudget('bob', 0), true)
  })

  it('limits the total CPU time across all neighbours', () => {
    const budget = new ResponseCpuBudget(0)
    let workMs = 0
    for (let now = 0; now < 10_000; now += 1) {
      for (let i = 0; i < 40; i++) {
        if (!budget.hasBudget(`peer ${i}`, now)) continue
        workMs += 5
        budget.recordUsage(`peer ${i}`, 5, now)
      }
    }
    assert.ok(workMs <= RESPONSE_CPU_RATE.burst + 10 * RESPONSE_CPU_RATE.perSecond + 5, `${workMs} ms`)
    assert.ok(workMs >= 10 * RESPONSE_CPU_RATE.perSecond, `${workMs} ms`)
  })
})
