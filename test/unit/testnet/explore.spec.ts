import assert from 'node:assert/strict'
import { BUILT_IN_STEPS } from '../../../src/testnet/explore/built-in-steps.ts'
import { isSameFailure } from '../../../src/testnet/explore/failure.ts'
import { drawHistory } from '../../../src/testnet/explore/history.ts'
import { planOf, type Scenario } from '../../../src/testnet/explore/options.ts'
import { shrink } from '../../../src/testnet/explore/shrink.ts'

const scenario: Scenario = { network: { nodes: 3 }, check: () => {} }

describe('drawHistory', () => {
  const draw = (seed: number, more: Partial<Scenario> = {}) => {
    const { kinds, nodes } = planOf({ ...scenario, ...more }, { seeds: [seed] })
    return drawHistory(kinds, { seed, nodes, length: 300 })
  }

  it('draws every built-in step, the same for equal seeds', () => {
    assert.deepEqual(new Set(draw(1).map(([name]) => name)), new Set(Object.keys(BUILT_IN_STEPS)))
    assert.deepEqual(draw(1), draw(1))
    assert.notDeepEqual(draw(1), draw(2))
  })

  it('draws additional steps, and none of weight 0', () => {
    const names = draw(1, { steps: { mine: { run() {} } }, weights: { kill: 0 } }).map(([name]) => name)

    assert.ok(names.includes('mine'))
    assert.ok(!names.includes('kill'))
  })

  it('refuses arguments that are not JSON', () => {
    const steps = { mine: { draw: () => [Number.NaN], run() {} } }

    assert.throws(() => draw(1, { steps }), /"mine" must draw an array of JSON values/)
  })
})

describe('shrink', () => {
  const items = Array.from({ length: 40 }, (_, i) => i)
  const needing = (needed: number[]) => async (list: readonly number[]) => needed.every(i => list.includes(i))

  for (const needed of [[], [0], [39], [3, 30], [1, 2, 17, 18, 38]])
    it(`keeps only [${needed}]`, async () => {
      const shrunk = await shrink(items, needing(needed), 100)

      assert.deepEqual(shrunk.items, needed)
      assert.ok(shrunk.isMinimal)
    })

  it('removes an item that only a removed one needed', async () => {
    const fails = async (list: readonly number[]) =>
      list.includes(2) && (list.includes(1) || !list.includes(0))

    assert.deepEqual((await shrink([0, 1, 2], fails, 100)).items, [2])
  })

  it('stops at its limit with a list that still fails', async () => {
    const shrunk = await shrink(items, needing([3, 30]), 5)

    assert.deepEqual([shrunk.runs, shrunk.isMinimal], [5, false])
    assert.ok(await needing([3, 30])(shrunk.items))
  })
})

describe('isSameFailure', () => {
  const errorOf = (message: string, cause?: Error): Error => new Error(message, { cause })
  const isSame = (a: unknown, b: unknown): boolean =>
    isSameFailure({ stage: 'the check', error: a }, { stage: 'the check', error: b })

  it('ignores messages, even those that quote a stack', () => {
    const [a, b] = ['bafy1', 'bafy2\n    at f (/tmp/x.js:1:2)'].map(message => errorOf(message))

    assert.ok(isSame(a, b))
  })

  it('tells apart two callers of one helper', () => {
    assert.ok(!isSame(errorOf('missing'), errorOf('missing')))
  })

  it('tells apart causes, codes and stages', () => {
    const [a, b] = [errorOf('one'), errorOf('other')].map(cause => errorOf('timeout', cause))
    const [c, d] = ['ENOENT', 'EIO'].map(code => Object.assign(errorOf('read'), { code }))

    assert.ok(!isSame(a, b))
    assert.ok(!isSame(c, d))
    assert.ok(!isSameFailure({ stage: 'the check', error: a }, { stage: 'the set-up', error: a }))
  })
})

describe('the options of explore', () => {
  it('take seeds as digits', () => {
    assert.deepEqual(planOf(scenario, { seeds: ['17', 3] }).seeds, [17, 3])
  })

  const cases: Array<[scenario: object, options: object, message: RegExp]> = [
    [{ check: undefined }, {}, /"check" must be a function/],
    [{ network: undefined }, {}, /"network" must be like/],
    [{ network: { nodes: 0 } }, {}, /"network.nodes" must be a whole number of at least 1/],
    [{ network: { nodes: 2, time: 'real' } }, {}, /time is always virtual/],
    [{ network: { nodes: 2, seed: 4 } }, {}, /in favour of "seeds"/],
    [{ setup() {} }, {}, /valid options of a scenario .* setUp/],
    [{ within: Infinity }, {}, /"within" must be a whole number/],
    [{ steps: { kill: { run() {} } } }, {}, /"kill" is built in/],
    [{ steps: { mine() {} } }, {}, /"steps.mine" must be an object with the function "run"/],
    [{ weights: { kil: 1 } }, {}, /may name one of share, .* got "kil"/],
    [{}, { seeds: 200 }, /"seeds" must be an array/],
    [{}, { seeds: [] }, /"seeds" must be an array/],
    [{}, { seeds: ['x1'] }, /"seeds" must be an array/],
    [{}, { history: [['mine', 1]] }, /"history" must be an array of steps that start with one of share/]
  ]
  for (const [more, options, message] of cases)
    it(`are refused with ${message}`, () => {
      assert.throws(() => planOf({ ...scenario, ...more }, { seeds: [1], ...options }), message)
    })
})
