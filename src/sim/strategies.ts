/**
 * The search strategies that the simulator compares.
 */
import type { FloodLimits, Forward, SearchSessionOptions } from '../search/index.ts'
import { MAX_QUERY_HOPS } from '../wire/limits.ts'

/** How a virtual node searches. */
export interface Strategy {
  name: string
  session: Pick<SearchSessionOptions, 'strategy' | 'ttl'> & { wide?: true }
  /** Whether the search continues until there are no more results. */
  isExhaustive?: true
  /** The number of providers from which a network counts as large. Default: the real node's threshold. */
  smallNetwork?: number
  /** The limits of the flood engines. Default: the real node's limits. */
  limits?: FloodLimits
  /** Chooses the recipients of flooded queries at every node. A result of `guardForward`. */
  forward?: Forward | undefined
}

/** A query message budget that no flood exhausts, but that is small enough for exact integer arithmetic. */
const NO_BOUND = 1e15

/** Limits under which a flood is bounded only by its ttl. */
export const UNBOUNDED_FLOOD_LIMITS: FloodLimits = {
  budget: NO_BOUND,
  classicBudget: NO_BOUND,
  rate: undefined
}

export const AUTO_STRATEGY: Strategy = { name: 'auto', session: { strategy: 'auto', ttl: MAX_QUERY_HOPS } }

/** The strategy of `search --wide`. */
export const WIDE_STRATEGY: Strategy = { name: 'wide', session: { ...AUTO_STRATEGY.session, wide: true } }

/** The strategy of `search --all`. */
export const EXHAUSTIVE_STRATEGY: Strategy = { ...WIDE_STRATEGY, name: 'exhaustive', isExhaustive: true }

export const INDEX_ONLY_STRATEGY: Strategy = {
  name: 'index',
  session: { strategy: 'index', ttl: MAX_QUERY_HOPS }
}

export function floodStrategy(ttl: number): Strategy {
  return { name: `flood-${ttl}`, session: { strategy: 'flood', ttl }, limits: UNBOUNDED_FLOOD_LIMITS }
}

export const ALL_STRATEGIES: readonly Strategy[] = [
  AUTO_STRATEGY,
  INDEX_ONLY_STRATEGY,
  floodStrategy(4),
  floodStrategy(MAX_QUERY_HOPS)
]

/**
 * Returns the strategy with a name such as `auto`, `index` or `flood-4`, or undefined if the name is unknown.
 */
export function strategyOf(name: string): Strategy | undefined {
  const named = [AUTO_STRATEGY, WIDE_STRATEGY, EXHAUSTIVE_STRATEGY, INDEX_ONLY_STRATEGY].find(
    strategy => strategy.name === name
  )
  if (named !== undefined) return named
  const ttl = Number(/^flood-([1-9])$/.exec(name)?.[1])
  return ttl >= 1 && ttl <= MAX_QUERY_HOPS ? floodStrategy(ttl) : undefined
}
