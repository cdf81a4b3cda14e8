/**
 * Runs a simulation: the same queries with every strategy, in one virtual network. The same options give the
 * same report.
 */
import { DEFAULT_LIMIT, TARGET_RESULT_COUNT } from '../search/index.ts'
import { natReport, simulateFetch } from './nat-report.ts'
import type { WorldOptions } from './options.ts'
import { type QueryOutcome, QueryRun } from './query-run.ts'
import {
  type QueryClassReport,
  type QueryResult,
  queryClassReport,
  type SimReport,
  type StrategyReport
} from './report.ts'
import { Routes } from './routes.ts'
import type { Strategy } from './strategies.ts'
import type { QueryCosts } from './virtual-network.ts'
import { VirtualNodes } from './virtual-nodes.ts'
import { QUERY_CLASSES, type SimQuery, sampleQueries } from './workload.ts'
import { World } from './world.ts'

export interface SimulationOptions extends Partial<WorldOptions> {
  strategies: readonly Strategy[]
  /** The number of queries per class. */
  queries: number
  /**
   * The number of queries per class for flood strategies. The default is small, because a flood costs as much
   * as thousands of other searches.
   */
  floodQueries?: number | undefined
  /**
   * The number of concurrent searches, which start a second apart and share the links' rate limits.
   * Default: 1.
   */
  together?: number | undefined
}

export interface SimProgress {
  strategy: string
  class: string
  done: number
  of: number
}

/** The number of top results that a user is assumed to read. */
const SHOWN_ROWS = 10
/**
 * The default number of flood queries per class, for a ttl of up to `FEW_HOPS`. Floods with a higher ttl
 * reach every node and always cost the same, so fewer samples are needed.
 */
const FLOOD_QUERIES = 20
const FEW_HOPS = 3
const START_INTERVAL_MS = 1_000
const FAR_FLOOD_QUERIES = 2

/** Runs the simulation. Yields after every query, so that the caller can show progress, pause or stop. */
export function* simulate(options: SimulationOptions): Generator<SimProgress, SimReport> {
  const { strategies, queries: _, floodQueries: __, together = 1, ...given } = options
  const world = new World(given)
  const reports: StrategyReport[] = []
  for (const strategy of strategies) {
    const classes: QueryClassReport[] = []
    const count = queriesFor(strategy, options)
    for (const queryClass of QUERY_CLASSES) {
      const results: QueryResult[] = []
      const queries = sampleQueries(world, queryClass, count)
      for (let i = 0; i < queries.length; i += together) {
        results.push(...runConcurrentQueries(world, queries.slice(i, i + together), strategy))
        yield { strategy: strategy.name, class: queryClass, done: results.length, of: queries.length }
      }
      classes.push(queryClassReport(queryClass, results))
    }
    reports.push({ strategy: strategy.name, classes })
  }
  const { nodes, seed, topology, filesPerNode, sessionMs, droppers, spammers, gang } = world.options
  const sizes = Array.from({ length: nodes }, (_, node) => world.library.fileCountOf(node))
    .filter(size => size > 0)
    .sort((a, b) => a - b)
  return {
    nodes,
    seed,
    topology,
    libraries: { filesPerNode, median: sizes[sizes.length >> 1] ?? 0, largest: sizes.at(-1) ?? 0 },
    together,
    sessionMs: Number.isFinite(sessionMs) ? sessionMs : null,
    droppers,
    spammers,
    gang,
    ...(world.nat && { nat: natReport(world, world.nat) }),
    strategies: reports
  }
}

function queriesFor({ session }: Strategy, { queries, floodQueries }: SimulationOptions): number {
  if (session.strategy !== 'flood') return queries
  return floodQueries ?? Math.min(queries, session.ttl <= FEW_HOPS ? FLOOD_QUERIES : FAR_FLOOD_QUERIES)
}

export function runConcurrentQueries(
  world: World,
  queries: readonly SimQuery[],
  strategy: Strategy
): QueryResult[] {
  const nodes = new VirtualNodes(world, strategy, queries[0]?.requester ?? 0)
  const runs = queries.map((query, i) => {
    const routes = world.nat && new Routes(world, world.nat, query.requester)
    const run = new QueryRun(world, query, strategy, routes, nodes)
    run.startIn(i * START_INTERVAL_MS)
    return { run, routes }
  })
  nodes.network.run()
  world.clear()
  return runs.map(({ run, routes }) => {
    const { outcome } = run
    const succeeded = hasSucceeded(run, outcome)
    const shown = outcome.rows.slice(0, SHOWN_ROWS)
    const found = outcome.rows.filter(row => run.isRealFile(row)).length
    return {
      ...outcome,
      costs: shareOf(outcome.costs, runs.length),
      succeeded,
      matches: run.matchCount,
      hasAll: found === run.matchCount || (!strategy.isExhaustive && found === DEFAULT_LIMIT),
      isSilentMiss: outcome.gaps.length === 0 && found < run.matchCount,
      fetch: routes && simulateFetch(world, routes, run, outcome, succeeded),
      shown: shown.length,
      fakesShown: shown.filter(row => !run.isRealFile(row)).length
    }
  })
}

function shareOf({ messages, ...others }: QueryCosts, parts: number): QueryCosts {
  const divided = <Counts extends Record<string, number>>(counts: Counts): Counts =>
    Object.fromEntries(Object.entries(counts).map(([name, count]) => [name, count / parts])) as Counts
  return { messages: divided(messages), ...divided(others) }
}

function hasSucceeded(run: QueryRun, { query, rows, targetMs }: QueryOutcome): boolean {
  if (query.target === undefined) return rows.length === 0
  return targetMs !== null || rows.filter(row => run.isRealFile(row)).length >= TARGET_RESULT_COUNT
}
