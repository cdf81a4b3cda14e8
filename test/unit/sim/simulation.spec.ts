import assert from 'node:assert/strict'
import { plot } from '../../../src/sim/plot.ts'
import { QueryRun } from '../../../src/sim/query-run.ts'
import { quantiles, queryClassReport, type SimReport, wilsonInterval } from '../../../src/sim/report.ts'
import { runConcurrentQueries, type SimulationOptions, simulate } from '../../../src/sim/simulation.ts'
import {
  AUTO_STRATEGY,
  EXHAUSTIVE_STRATEGY,
  floodStrategy,
  INDEX_ONLY_STRATEGY,
  strategyOf
} from '../../../src/sim/strategies.ts'
import { type SimQuery, sampleQueries } from '../../../src/sim/workload.ts'
import { World } from '../../../src/sim/world.ts'

function reportOf(options: SimulationOptions): SimReport {
  const steps = simulate(options)
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

/** Builds a query from `asker` for all words of a file that only `holder` has. */
function queryFor(world: World, requester: number, holder: number): SimQuery {
  const target = world.library.filesOf(holder).find(file => world.library.providersOf(file).length === 1)
  if (target === undefined) throw new Error(`node ${holder} has nothing of its own`)
  return { class: 'singleton', requester, words: [...world.library.wordsOf(target)], target }
}

/** Returns the first node, starting at `from`, with a file that no other node has. */
function sharerFrom(world: World, from: number): number {
  for (let node = from; ; node++) {
    if (world.library.filesOf(node).some(file => world.library.providersOf(file).length === 1)) return node
  }
}

describe('a simulation', () => {
  const options = {
    nodes: 240,
    seed: 5,
    sessionMs: 3_600_000,
    strategies: [AUTO_STRATEGY, floodStrategy(2)],
    queries: 3
  }

  it('produces identical reports for the same options, and a different one for another seed @slow @long', () => {
    const first = reportOf(options)
    assert.deepEqual(reportOf(options), first)
    assert.notDeepEqual(reportOf({ ...options, seed: 6 }), first)
  })

  it('reports every query class of every strategy, and plots the result @slow', () => {
    const report = reportOf(options)
    assert.deepEqual(
      report.strategies.map(({ strategy, classes }) => [strategy, classes.map(each => each.class)]),
      [AUTO_STRATEGY.name, 'flood-2'].map(name => [name, ['singleton', 'rare', 'popular', 'none']])
    )
    for (const { classes } of report.strategies) {
      for (const { queries, success, messages, bytes, firstHitMs } of classes) {
        assert.equal(queries, 3)
        assert.ok(success !== null && success >= 0 && success <= 1)
        assert.ok(messages > 0 && bytes > 0)
        assert.ok(firstHitMs.p50 === null || (firstHitMs.p99 ?? -1) >= firstHitMs.p50)
      }
    }
    const svg = plot(report)
    assert.match(svg, /^<svg [\s\S]*<\/svg>\n$/)
    assert.ok(svg.includes('240 nodes, sessions of 60 minutes, seed 5'))
  })

  it('finds files with a single provider by the index alone @slow', () => {
    const report = reportOf({ nodes: 500, seed: 1, strategies: [INDEX_ONLY_STRATEGY], queries: 10 })
    const [singleton, , , none] = report.strategies[0]?.classes ?? []
    assert.equal(singleton?.success, 1)
    assert.equal(none?.success, 1)
    assert.equal(singleton?.messagesByKind.query, 0)
    assert.equal(singleton?.messagesByKind.find, singleton?.messagesByKind.found)
  })
})

describe('virtual nodes with heavy-tailed libraries', () => {
  it('find every match among 300 nodes, with ten concurrent searches on rate-limited links @slow @long', function () {
    this.timeout(60_000)
    const report = reportOf({
      nodes: 300,
      filesPerNode: 'heavy',
      together: 10,
      strategies: [EXHAUSTIVE_STRATEGY],
      queries: 10
    })
    assert.equal(report.libraries.largest, 1_000_000)
    for (const { allFound, truncated } of report.strategies[0]!.classes)
      assert.deepEqual([allFound, truncated], [1, 0])
  })

  it('find files with a single provider by flooding 900 nodes, and show few fake hits despite 10 % spammers @slow', function () {
    this.timeout(240_000)
    const world = new World({ nodes: 900, filesPerNode: 'heavy', spammers: 0.1 })
    const results = sampleQueries(world, 'singleton', 5).flatMap(query =>
      runConcurrentQueries(world, [query], AUTO_STRATEGY)
    )
    const { withinPage, messagesByKind } = queryClassReport('singleton', results)
    assert.deepEqual([withinPage.targetFound, messagesByKind.report], [1, 0])
    assert.ok(messagesByKind.query > 3 * 900 && messagesByKind.query < 5 * 900, `${messagesByKind.query}`)
    assert.ok(results.reduce((sum, { fakesShown }) => sum + fakesShown, 0) <= results.length)
  })

  it('yield the statistically expected number of matches, although the simulator holds under 1 % of their files in memory', () => {
    const { library } = new World({ nodes: 300, filesPerNode: 'heavy' })
    const files = Array.from({ length: 300 }, (_, node) => library.fileCountOf(node)).reduce((a, b) => a + b)
    assert.ok(library.files < files / 100)
    const ratio = library.filesWithAll([500]).length / (files * library.wordProbability(500))
    assert.ok(Math.abs(ratio - 1) < 0.05, String(ratio))
  })
})

describe('a virtual flood', () => {
  const world = new World({ nodes: 40, seed: 3, topology: 'line' })

  it('travels ttl hops along a line, with one query and one report per link', () => {
    const holder = sharerFrom(world, 10)
    const near = new QueryRun(world, queryFor(world, holder - 3, holder), floodStrategy(3)).run()
    // The query crosses three links on each side of the requester. The single hit returns over three of them.
    const { query, hits, report, cancel } = near.costs.messages
    assert.deepEqual({ query, hits, report, cancel }, { query: 6, hits: 3, report: 6, cancel: 0 })
    assert.equal(near.nodesReached, 7)
    const roundTripMs = [3, 2, 1].reduce((sum, i) => sum + 2 * world.latencyMs(holder - i, holder - i + 1), 0)
    assert.ok(Math.abs((near.targetMs ?? 0) - roundTripMs) < 1e-6)
    const far = new QueryRun(world, queryFor(world, holder - 4, holder), floodStrategy(3)).run()
    assert.equal(far.targetMs, null)
  })

  it('reaches all 700 nodes with the simulator’s unbudgeted flood strategy, and under the real budget of 4,096 messages only in a second round @slow', () => {
    const wide = new World({ nodes: 700, seed: 1, filesPerNode: 3 })
    const [query] = sampleQueries(wide, 'none', 1) as [SimQuery]
    const free = new QueryRun(wide, query, floodStrategy(7)).run()
    assert.equal(free.nodesReached, 700)
    const { session } = floodStrategy(7)
    const real = new QueryRun(wide, query, { name: 'real', session }).run()
    const { firstRound } = real.stages.find(({ stage }) => stage === 'flood')!
    assert.ok(firstRound!.nodes < 699 && firstRound!.nodes + firstRound!.duplicates <= 4_096)
    assert.deepEqual([real.nodesReached, real.truncated], [700, false])
    assert.ok(free.costs.messages.query > 4_096)
  })

  it('stops at a node that drops queries and never responds', () => {
    const dropping = new World({ nodes: 40, seed: 3, topology: 'line', droppers: 0.3 })
    const dropper = Array.from({ length: 30 }, (_, i) => i + 5).find(
      node => !dropping.isHonest(node) && dropping.isHonest(node - 1)
    ) as number
    const run = new QueryRun(
      dropping,
      queryFor(dropping, dropper - 1, sharerFrom(dropping, dropper + 1)),
      floodStrategy(7)
    )
    const { targetMs, truncated } = run.run()
    assert.equal(targetMs, null)
    assert.equal(truncated, true)
  })
})

describe('virtual nodes that return fake hits', () => {
  for (const gang of [false, true]) {
    it(`are detected${gang ? ' although they collude' : ''}, so few fakes are shown and real files are found @slow`, () => {
      const report = reportOf({
        nodes: 400,
        seed: 2,
        spammers: 0.3,
        gang,
        strategies: [AUTO_STRATEGY],
        queries: 20
      })
      const [singleton, rare, , none] = report.strategies[0]?.classes ?? []
      // Files that only liars announced and signed are shown, and count as fakes here.
      for (const each of [singleton, rare]) assert.ok((each?.fakesShown ?? 1) < 0.15, `${each?.fakesShown}`)
      assert.deepEqual([singleton?.success, none?.success], [1, 1])
    })
  }

  it('fill the results of a classic flood with fakes, because their senders cannot be tested @slow @long', () => {
    const options = { nodes: 400, seed: 2, spammers: 0.3, queries: 5 }
    const report = reportOf({ ...options, strategies: [floodStrategy(3)] })
    assert.ok((report.strategies[0]?.classes[0]?.fakesShown ?? 0) > 0.5)
  })

  it('are the only cause of fake hits and missed files: a simulation without these nodes has neither @slow', () => {
    const report = reportOf({ nodes: 400, seed: 2, strategies: [AUTO_STRATEGY], queries: 20 })
    assert.deepEqual(
      report.strategies[0]?.classes.map(({ fakesShown, success }) => [fakesShown, success]),
      Array(4).fill([0, 1])
    )
  })

  it('are never chosen as requesters', () => {
    const world = new World({ nodes: 400, seed: 2, spammers: 0.3, droppers: 0.3 })
    for (const { requester } of sampleQueries(world, 'rare', 30)) assert.ok(world.isHonest(requester))
  })
})

describe('the simulation report', () => {
  it('summarises measurements by their median and 99th percentile', () => {
    assert.deepEqual(quantiles([]), { p50: null, p99: null })
    assert.deepEqual(quantiles([null, 7]), { p50: 7, p99: 7 })
    assert.deepEqual(quantiles(Array.from({ length: 200 }, (_, i) => 200 - i)), { p50: 100, p99: 198 })
  })

  it('includes a Wilson confidence interval', () => {
    // The Wilson score interval for 10 of 10 starts at 0.7225.
    assert.deepEqual(wilsonInterval(10, 10), [0.7225, 1])
    assert.deepEqual(wilsonInterval(0, 10), [0, 0.2775])
  })

  it('accepts a strategy name such as `flood-4`, but not an unknown name or a ttl outside 1 to 7', () => {
    assert.equal(strategyOf('flood-4')?.session.ttl, 4)
    for (const name of ['flood-0', 'flood-8', 'flood', 'best', '']) assert.equal(strategyOf(name), undefined)
  })
})
