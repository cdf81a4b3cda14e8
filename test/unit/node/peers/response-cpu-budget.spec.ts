import assert from 'node:assert/strict'
import {
  NEIGHBOUR_RESPONSE_CPU_RATE,
  RESPONSE_CPU_RATE,
  ResponseCpuBudget
} from '../../../../src/node/peers/response-cpu-budget.ts'

const { burst, perSecond } = NEIGHBOUR_RESPONSE_CPU_RATE

/** Works for a neighbour until it has no time left; returns for how many answers. */
function useUp(time: ResponseCpuBudget, peer: string, now: number, msEach: number): number {
  let answers = 0
  while (time.isLeft(peer, now)) {
    time.spent(peer, msEach, now)
    answers++
  }
  return answers
}

describe('ResponseCpuBudget', () => {
  it('lets a neighbour use up its time, and gives it more as time passes', () => {
    const time = new ResponseCpuBudget(0)
    assert.equal(useUp(time, 'ann', 0, 10), burst / 10)
    assert.equal(time.isLeft('ann', 0), false)
    assert.equal(useUp(time, 'ann', 1_000, 10), perSecond / 10)
  })

  it('charges a long answer in full, and makes the neighbour wait until that is paid off', () => {
    const time = new ResponseCpuBudget(0)
    time.spent('ann', burst + 4 * perSecond, 0)
    assert.equal(time.isLeft('ann', 3_999), false)
    assert.equal(time.isLeft('ann', 4_001), true)
  })

  it('does not charge time in which the thread did not run', () => {
    const time = new ResponseCpuBudget(0)
    time.spent('ann', burst - 20, 0)
    time.charge(
      'ann',
      () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40),
      () => 0
    )
    assert.equal(time.isLeft('ann', 0), true)
  })

  it('gives requests to this node their own time, and says when more is left', () => {
    const time = new ResponseCpuBudget(0)
    useUp(time, 'ann', 0, 10)
    assert.equal(time.waitMs('ann', 0), 0)
    time.spent('ann', 699, 0, 'request')
    assert.deepEqual([time.waitMs('ann', 0), time.waitMs('bob', 0)], [1_000, 0])
  })

  it('leaves time for others when one has used up its own', () => {
    const time = new ResponseCpuBudget(0)
    useUp(time, 'ann', 0, 10)
    assert.equal(time.isLeft('bob', 0), true)
  })

  it('takes no more than its part of a core, whoever asks', () => {
    const time = new ResponseCpuBudget(0)
    let workMs = 0
    for (let now = 0; now < 10_000; now += 1) {
      for (let i = 0; i < 40; i++) {
        if (!time.isLeft(`peer ${i}`, now)) continue
        workMs += 5
        time.spent(`peer ${i}`, 5, now)
      }
    }
    assert.ok(workMs <= RESPONSE_CPU_RATE.burst + 10 * RESPONSE_CPU_RATE.perSecond + 5, `${workMs} ms`)
    assert.ok(workMs >= 10 * RESPONSE_CPU_RATE.perSecond, `${workMs} ms`)
  })
})
