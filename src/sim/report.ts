/**
 * What a simulation found out, for every strategy and class of queries.
 */
import { DEFAULT_LIMIT } from '../search/index.ts'
import type { QueryOutcome } from './query-run.ts'
import type { Path } from './routes.ts'
import { MESSAGE_KINDS, type MessageKind } from './virtual-network.ts'
import type { QueryClass } from './workload.ts'

export interface SimReport {
  nodes: number
  seed: number
  topology: string
  /** The mean, or `heavy`; and the files of the median and of the largest library that is not empty. */
  libraries: { filesPerNode: number | 'heavy'; median: number; largest: number }
  /** Searches that ran at the same time. */
  together: number
  /** Mean stay of a node, ms; null: nobody leaves. */
  sessionMs: number | null
  droppers: number
  spammers: number
  gang: boolean
  /** Only with NAT. */
  nat?: NatReport
  strategies: StrategyReport[]
}

export interface NatReport {
  /** Share of the nodes that are behind NAT. */
  share: number
  /** The assumed shares of the guests. */
  routers: { mapping: number; punchable: number; symmetric: number }
  sharedAddresses: { share: number; guests: number }
  publicNodes: number
  guests: number
  neighbours: Load
  reservations: Load
  records: Load
  /** Public nodes that refuse records because their store is full. */
  fullServers: number
  guestsWithoutNeighbour: number
  guestsWithoutReservation: number
}

/** Per public node. */
export interface Load {
  mean: number
  max: number
}

/** Shares of all queries of a class. `none` includes the files that were not found. */
export interface FetchReport extends Record<Path, number> {
  /** Direct or relayed. */
  fetchable: number
  fetchableInterval: [low: number, high: number]
  /** A provider confirmed the result during the search. */
  confirmed: number
  /** Fetchable, but no index server returned an address for a reachable provider. */
  needsDht: number
}

export interface FetchResult {
  path: Path
  isConfirmed: boolean
  needsDht: boolean
}

export interface StrategyReport {
  strategy: string
  classes: ClassReport[]
}

export interface ClassReport {
  class: QueryClass
  queries: number
  /**
   * Part of the queries that found their target, or enough other results that are true; of those that match nothing the
   * part that showed nothing. Null without queries.
   */
  success: number | null
  /** Where the true value lies with 95 % probability (Wilson). */
  successInterval: [low: number, high: number] | null
  /** Part of the queries that showed the very file that was meant. Null without such queries. */
  targetFound: number | null
  /** The expected `targetFound` of a perfect search. A page cannot hold all matches of some queries. */
  targetFoundAtBest: number | null
  /** The queries whose matches fit on one page, and the part of them that showed the very file. */
  withinPage: { queries: number; targetFound: number | null }
  /** Part of the queries that showed every match, or a full page of them. */
  allFound: number | null
  /** Queries that reported no gap, and lacked a match. */
  silentMisses: number
  /** Per query, over the whole network. */
  messages: number
  /** Per query, with those of the connections that were made for it. */
  bytes: number
  firstHitMs: Quantiles
  /** Time to the result that was meant. */
  targetMs: Quantiles
  elapsedMs: Quantiles
  messagesByKind: Record<MessageKind, number>
  messageBytes: number
  /** Connections made, and their bytes. */
  dials: number
  dialBytes: number
  nodesReached: number
  /** Part of the first ten results shown that nobody has. */
  fakesShown: number
  /** Queries whose search says that it is truncated. */
  truncated: number
  /** Only with NAT, and for queries with a target. */
  fetch?: FetchReport
}

/** Null: there is nothing to take them of. */
export interface Quantiles {
  p50: number | null
  p99: number | null
}

/** What counts of one query. */
export interface QueryResult
  extends Pick<
    QueryOutcome,
    'costs' | 'firstHitMs' | 'targetMs' | 'elapsedMs' | 'nodesReached' | 'truncated'
  > {
  succeeded: boolean
  /** Matching files in the whole network. */
  matches: number
  hasAll: boolean
  isSilentMiss: boolean
  fetch?: FetchResult | undefined
  /** Of the first ten rows. */
  shown: number
  fakesShown: number
}

export function classReport(queryClass: QueryClass, results: readonly QueryResult[]): ClassReport {
  const queries = results.length
  const mean = (of: (result: QueryResult) => number): number =>
    queries === 0 ? 0 : round(results.reduce((sum, result) => sum + of(result), 0) / queries)
  const count = (of: (result: QueryResult) => boolean): number => results.filter(of).length
  const succeeded = count(result => result.succeeded)
  const sum = (of: (result: QueryResult) => number): number =>
    results.reduce((total, one) => total + of(one), 0)
  const withinPage = results.filter(({ matches }) => matches <= DEFAULT_LIMIT)
  const shareOf = (some: readonly QueryResult[], of: (result: QueryResult) => number): number | null =>
    some.length === 0 || queryClass === 'none'
      ? null
      : some.reduce((total, one) => total + of(one), 0) / some.length
  const isFound = ({ targetMs }: QueryResult): number => Number(targetMs !== null)
  const fetches = results.flatMap(({ fetch }) => fetch ?? [])
  return {
    class: queryClass,
    queries,
    success: queries === 0 ? null : succeeded / queries,
    successInterval: queries === 0 ? null : wilson(succeeded, queries),
    targetFound: shareOf(results, isFound),
    targetFoundAtBest: shareOf(results, ({ matches }) => Math.min(1, DEFAULT_LIMIT / matches)),
    withinPage: { queries: withinPage.length, targetFound: shareOf(withinPage, isFound) },
    allFound: queries === 0 ? null : count(({ hasAll }) => hasAll) / queries,
    silentMisses: count(({ isSilentMiss }) => isSilentMiss),
    messages: mean(({ costs }) => MESSAGE_KINDS.reduce((all, kind) => all + costs.messages[kind], 0)),
    bytes: mean(({ costs }) => costs.bytes + costs.dialBytes),
    firstHitMs: quantiles(results.map(({ firstHitMs }) => firstHitMs)),
    targetMs: quantiles(results.map(({ targetMs }) => targetMs)),
    elapsedMs: quantiles(results.map(({ elapsedMs }) => elapsedMs)),
    messagesByKind: Object.fromEntries(
      MESSAGE_KINDS.map(kind => [kind, mean(({ costs }) => costs.messages[kind])])
    ) as Record<MessageKind, number>,
    messageBytes: mean(({ costs }) => costs.bytes),
    dials: mean(({ costs }) => costs.dials),
    dialBytes: mean(({ costs }) => costs.dialBytes),
    nodesReached: mean(({ nodesReached }) => nodesReached),
    fakesShown: round(
      sum(({ fakesShown }) => fakesShown) /
        Math.max(
          1,
          sum(({ shown }) => shown)
        ),
      4
    ),
    truncated: count(({ truncated }) => truncated),
    ...(fetches.length > 0 && { fetch: fetchReport(fetches) })
  }
}

function fetchReport(results: readonly FetchResult[]): FetchReport {
  const share = (of: (result: FetchResult) => boolean): number => results.filter(of).length / results.length
  const fetchable = results.filter(({ path }) => path !== 'none').length
  return {
    fetchable: fetchable / results.length,
    fetchableInterval: wilson(fetchable, results.length),
    direct: share(({ path }) => path === 'direct'),
    relayed: share(({ path }) => path === 'relayed'),
    none: share(({ path }) => path === 'none'),
    confirmed: share(({ isConfirmed }) => isConfirmed),
    needsDht: share(({ needsDht }) => needsDht)
  }
}

export function quantiles(values: ReadonlyArray<number | null>): Quantiles {
  const sorted = values.filter(value => value !== null).sort((a, b) => a - b)
  const at = (part: number): number | null => {
    const value = sorted[Math.max(0, Math.ceil(part * sorted.length) - 1)]
    return value === undefined ? null : round(value)
  }
  return { p50: at(0.5), p99: at(0.99) }
}

/** 95 % interval of a part of which `count` of `of` were seen (E. B. Wilson, 1927). */
export function wilson(count: number, of: number): [low: number, high: number] {
  const z = 1.96
  const part = count / of
  const middle = part + (z * z) / (2 * of)
  const spread = z * Math.sqrt((part * (1 - part)) / of + (z * z) / (4 * of * of))
  const scale = 1 + (z * z) / of
  return [round(Math.max(0, (middle - spread) / scale), 4), round(Math.min(1, (middle + spread) / scale), 4)]
}

export function round(value: number, digits = 1): number {
  return Math.round(value * 10 ** digits) / 10 ** digits
}
