/**
 * Checks search cost and success rate against the project's targets, among 100,000 simulated nodes with
 * churn. `npm run bench -- sim-scale` fails if a target is missed.
 */
import assert from 'node:assert/strict'
import type { QueryClassReport, SimReport } from '../src/sim/report.ts'
import { type SimulationOptions, simulate } from '../src/sim/simulation.ts'
import { AUTO_STRATEGY } from '../src/sim/strategies.ts'
import type { QueryClass } from '../src/sim/workload.ts'

const WORLD = { nodes: 100_000, seed: 1, sessionMs: 3_600_000 }

function run(
  options: Partial<SimulationOptions> & Pick<SimulationOptions, 'strategies' | 'queries'>
): SimReport {
  const steps = simulate({ ...WORLD, ...options })
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

function find(report: SimReport, strategy: string, name: QueryClass): QueryClassReport {
  const found = report.strategies
    .find(each => each.strategy === strategy)
    ?.classes.find(each => each.class === name)
  if (found === undefined) throw new Error(`nothing was simulated of ${strategy}, ${name}`)
  return found
}

function print(report: SimReport): void {
  for (const { strategy, classes } of report.strategies) {
    for (const { class: name, queries, success, successInterval, ...rest } of classes) {
      const { messages, messageBytes, bytes, firstHitMs, fakesShown } = rest
      const found = `${(100 * (success ?? 0)).toFixed(2)} % of ${queries} (${successInterval})`
      const cost = `${messages} messages, ${messageBytes} bytes, ${bytes} with new links`
      const first = `first hit ${firstHitMs.p50} ms, of 99 in 100 ${firstHitMs.p99} ms`
      console.log(`  ${strategy}, ${name}: ${found}, ${cost}, ${first}, fakes ${fakesShown}`)
    }
  }
}

function scenario(title: string, measure: () => void): void {
  console.log(title)
  try {
    measure()
  } catch (error) {
    console.error(error)
    process.exitCode = 1
  }
}

export async function main(): Promise<void> {
  console.log('100,000 virtual nodes with sessions of an hour')
  scenario('find singletons for 45 messages, and popular files at once', () => {
    const report = run({ strategies: [AUTO_STRATEGY], queries: 2_000 })
    print(report)
    const singleton = find(report, 'auto', 'singleton')
    assert.ok((singleton.success ?? 0) >= 0.995)
    assert.ok(singleton.messages <= 45)
    assert.ok((singleton.firstHitMs.p50 ?? Infinity) <= 1_500)
    // Includes querying a provider known from the catalog, and responses that list many providers, but not
    // dialling. See docs/teaching/simulator.md.
    assert.ok(singleton.messageBytes <= 15_000)
    const popular = find(report, 'auto', 'popular')
    // Two of these messages are the request to a provider known from the catalog, and its response.
    assert.ok(popular.messages <= 66)
    assert.ok((popular.firstHitMs.p50 ?? Infinity) <= 100)
  })

  scenario('find singletons in spite of 10 % droppers', () => {
    const report = run({ strategies: [AUTO_STRATEGY], queries: 1_000, droppers: 0.1 })
    print(report)
    assert.ok((find(report, 'auto', 'singleton').success ?? 0) >= 0.985)
  })

  for (const gang of [false, true]) {
    scenario(
      `find singletons in spite of 10 % spammers${gang ? ' who are one gang' : ''}, and hardly show an invention`,
      () => {
        const report = run({ strategies: [AUTO_STRATEGY], queries: 1_000, spammers: 0.1, gang })
        print(report)
        assert.ok((find(report, 'auto', 'singleton').success ?? 0) >= 0.985)
        for (const { class: name } of report.strategies[0]?.classes ?? []) {
          assert.ok(find(report, 'auto', name).fakesShown <= 0.05, name)
        }
      }
    )
  }
}
