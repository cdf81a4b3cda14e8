/**
 * The arguments of `explore`, and their validation.
 */
import { inspect } from 'node:util'
import { checkOptions } from '../check-options.ts'
import type { TestnetOptions } from '../testnet.ts'
import { BUILT_IN_STEPS, type BuiltInStep } from './built-in-steps.ts'
import { DEFAULT_WEIGHT, type DrawnKind, type Json, type Step } from './history.ts'
import type { World } from './world.ts'

export interface StepKind<State = undefined> extends Pick<DrawnKind, 'draw'> {
  /** Must do nothing if the step does not apply, because shrinking removes the steps before it. */
  run(world: World<State>, ...args: Json[]): unknown
}

export interface Scenario<State = undefined> {
  /** The options of every run's network. */
  network: Omit<TestnetOptions, 'seed' | 'time' | 'isolation' | 'folder'>
  /** Runs before the steps. Its result is the world's `state`. */
  setUp?(world: World): State | Promise<State>
  /** Additional steps, by name. */
  steps?: Readonly<Record<string, StepKind<State>>>
  /** How often each step is drawn, relative to the others; 0 for never. Additional steps have 2. */
  weights?: Readonly<Record<string, number>>
  /** Runs after all faults have ended. Fails if it throws or returns false. */
  check(world: World<State>): unknown
  /** The virtual deadline of each step and each other stage of a run, in ms. Default: 600,000. */
  within?: number
}

export interface ExploreOptions {
  /** One run for each seed, given as a number or as digits. */
  seeds: readonly (number | string)[]
  /** The number of steps to draw for each seed. Default: 40. */
  length?: number
  /** Steps to run instead of drawn ones. They are not shrunk. */
  history?: readonly Step[]
  /** The maximum number of runs spent on shrinking. Default: 100. */
  maxShrinkRuns?: number
}

/** Valid arguments, with their defaults. */
export interface Plan {
  scenario: Scenario<unknown>
  kinds: ReadonlyMap<string, BuiltInStep>
  nodes: readonly number[]
  within: number
  seeds: readonly number[]
  length: number
  history: readonly Step[] | undefined
  maxShrinkRuns: number
}

const MAX_WEIGHT = 1_000
/** The longest delay of a timer. */
const MAX_WITHIN_MS = 2 ** 31 - 1

/** @throws TypeError or RangeError that names the invalid option */
export function planOf(scenario: Scenario<unknown>, options: ExploreOptions): Plan {
  checkOptions('a scenario', scenario, ['network', 'setUp', 'steps', 'weights', 'check', 'within'])
  checkOptions("explore's second argument", options, ['seeds', 'length', 'history', 'maxShrinkRuns'])

  const { network, setUp, check, within = 600_000 } = scenario
  const { seeds, length = 40, history, maxShrinkRuns = 100 } = options
  checkNetwork(network)
  expect(typeof check === 'function', 'check', 'a function', check)
  expect(setUp === undefined || typeof setUp === 'function', 'setUp', 'a function', setUp)
  expectInteger('within', within, 1, MAX_WITHIN_MS)
  expectInteger('length', length, 0)
  expectInteger('maxShrinkRuns', maxShrinkRuns, 0)

  const isSeed = (seed: unknown): boolean => /^\d{1,15}$/.test(String(seed))
  const areSeeds = Array.isArray(seeds) && seeds.length > 0 && seeds.every(isSeed)
  expect(areSeeds, 'seeds', 'an array of whole numbers, such as [1, 2, 3]', seeds)

  const kinds = kindsOf(scenario)
  const isStep = (step: Step): boolean => Array.isArray(step) && kinds.has(step[0])
  const isHistory = history === undefined || (Array.isArray(history) && history.every(isStep))
  expect(isHistory, 'history', `an array of steps that start with ${namesOf(kinds)}`, history)

  const nodes = Array.from({ length: network.nodes }, (_, index) => index)
  return { scenario, kinds, nodes, within, seeds: seeds.map(Number), length, history, maxShrinkRuns }
}

function checkNetwork(network: TestnetOptions): void {
  expect(typeof network === 'object' && network !== null, 'network', 'like { nodes: 3 }', network)
  expectInteger('network.nodes', network.nodes, 1)

  const { seed, folder, time = 'virtual', isolation = 'memory' } = network
  expect(seed === undefined, 'network.seed', 'omitted in favour of "seeds"', seed)
  expect(folder === undefined, 'network.folder', 'omitted, because every run needs a new one', folder)
  expect(time === 'virtual', 'network.time', 'omitted, because time is always virtual', time)
  expect(isolation === 'memory', 'network.isolation', 'omitted, because nodes run in memory', isolation)
}

function kindsOf({ steps = {}, weights = {} }: Scenario<unknown>): Map<string, BuiltInStep> {
  const kinds = new Map(Object.entries(BUILT_IN_STEPS))
  for (const [name, kind] of Object.entries(steps)) {
    if (kinds.has(name)) throw new RangeError(`the step "${name}" is built in; choose another name`)

    const isKind = typeof kind?.run === 'function' && ['function', 'undefined'].includes(typeof kind.draw)
    expect(isKind, `steps.${name}`, 'an object with the function "run", and optionally "draw"', kind)
    checkOptions(`the step "${name}"`, kind, ['draw', 'run'])
    kinds.set(name, kind)
  }

  for (const [name, weight] of Object.entries(weights)) {
    const kind = kinds.get(name)
    if (kind === undefined) throw new RangeError(`"weights" may name ${namesOf(kinds)}; got "${name}"`)

    expectInteger(`weights.${name}`, weight, 0, MAX_WEIGHT)
    kinds.set(name, { ...kind, weight })
  }

  const canDraw = kinds.values().some(({ weight = DEFAULT_WEIGHT }) => weight > 0)
  expect(canDraw, 'weights', 'above 0 for at least one step', weights)
  return kinds
}

function namesOf(kinds: ReadonlyMap<string, unknown>): string {
  return `one of ${[...kinds.keys()].join(', ')}`
}

function expectInteger(name: string, value: number, min: number, max = Infinity): void {
  const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`
  expect(Number.isInteger(value) && value >= min && value <= max, name, `a whole number ${range}`, value)
}

function expect(isValid: boolean, name: string, expected: string, value: unknown): void {
  if (!isValid) throw new TypeError(`the option "${name}" must be ${expected}; got ${inspect(value)}`)
}
