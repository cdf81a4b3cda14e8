/**
 * The results of a simulation, for every strategy and query class.
 */
import { DEFAULT_LIMIT } from '../search/index.ts'
import type { QueryOutcome } from './query-run.ts'
import type { ConnectionPath } from './routes.ts'
import { MESSAGE_KINDS, type MessageKind } from './virtual-network.ts'
import type { QueryClass } from './workload.ts'

export interface SimReport {
  nodes: number
  seed: number
  topology: string
  /**
   * The mean number of files per node, or `heavy`, and the file counts of the median and the largest
   * non-empty library.
   */
  libraries: { filesPerNode: number | 'heavy'; median: number; largest: number }
  /** The number of searches that ran concurrently. */
  together: number
  /** The mean session length of a node, in ms, or null if no node leaves. */
  sessionMs: number | null
  droppers: number
  spammers: number
  gang: boolean
  /** The NAT statistics. Only present if NAT is modelled. */
  nat?: NatReport
  strategies: StrategyReport[]
}

export interface NatReport {
  /** The fraction of nodes that are behind NAT. */
  share: number
  /** The assumed fraction of each router type among the nodes behind NAT. */
  routers: { mapping: number; punchable: number; symmetric: number }
  sharedAddresses: { share: number; guests: number }
  publicNodes: number
  guests: number
  neighbours: PublicNodeLoad
  reservations: PublicNodeLoad
  records: PublicNodeLoad
  /** The number of public nodes that refuse records because their store is full. */
  fullServers: number
  guestsWithoutNeighbour: number
  guestsWithoutReservation: number
}

/** The mean and the maximum of a value over the public nodes. */
export interface PublicNodeLoad {
  mean: number
  max: number
}

/**
 * The download outcomes, as fractions of all queries of a class. `none` includes the files that were not
 * found.
 */
export interface FetchReport extends Record<ConnectionPath, number> {
  /** The fraction of queries whose file can be fetched, directly or through a relay. */
  fetchable: number
  fetchableInterval: [low: number, high: number]
  /** The fraction of queries for which a provider confirmed during the search that it has the file. */
  confirmed: number
  /**
   * The fraction of queries whose file can be fetched although no index server returned an address for a
   * reachable provider.
   */
  needsDht: number
}

export interface FetchResult {
  path: ConnectionPath
  isConfirmed: boolean
  needsDht: boolean
}

export interface StrategyReport {
  strategy: string
  classes: QueryClassReport[]
}

export interface QueryClassReport {
  class: QueryClass
  queries: number
  /**
   * The fraction of queries that found their target or enough other real results. For queries that match
   * nothing, it is the fraction that showed nothing. Null if there were no queries.
   */
  success: number | null
  /** The 95 % confidence interval of `success` (Wilson score). */
  successInterval: [low: number, high: number] | null
  /** The fraction of queries that found their target file. Null if no query had a target. */
  targetFound: number | null
  /**
   * The expected `targetFound` of a perfect search. It can be below 1, because the matches of some queries do
   * not fit on one page.
   */
  targetFoundAtBest: number | null
  /**
   * The number of queries whose matches fit on one page, and the fraction of them that showed their target.
   */
  withinPage: { queries: number; targetFound: number | null }
  /** The fraction of queries that showed every match, or a full page of matches. */
  allFound: number | null
  /** The number of queries that missed a match without reporting that some providers were not searched. */
  silentMisses: number
  /** The mean number of messages per query, across the network. */
  messages: number
  /** The mean number of bytes per query, including connection setup. */
  bytes: number
  firstHitMs: Quantiles
  /** The time until the target file was shown. */
  targetMs: Quantiles
  elapsedMs: Quantiles
  messagesByKind: Record<MessageKind, number>
  messageBytes: number
  /** The mean number of connections opened per query and, in `dialBytes`, their setup cost. */
  dials: number
  dialBytes: number
  nodesReached: number
  /** The fraction of the top ten results that no honest node has. */
  fakesShown: number
  /** The number of queries whose search reported being truncated. */
  truncated: number
  /** The download outcomes. Only present if NAT is modelled and the queries have a target. */
  fetch?: FetchReport
}

/** The median and the 99th percentile, or null if there are no samples. */
export interface Quantiles {
  p50: number | null
  p99: number | null
}

/** The measurements of one query. */
export interface QueryResult
  extends Pick<
    QueryOutcome,
    'costs' | 'firstHitMs' | 'targetMs' | 'elapsedMs' | 'nodesReached' | 'truncated'
  > {
  succeeded: boolean
  /** The number of matching files that honest nodes have. */
  matches: number
  hasAll: boolean
  isSilentMiss: boolean
  fetch?: FetchResult | undefined
  /** The number of rows shown among the top ten and, in `fakesShown`, how many of them are fakes. */
  shown: number
  fakesShown: number
}

export function queryClassReport(queryClass: QueryClass, results: readonly QueryResult[]): QueryClassReport {
  const queries = results.length
  const sum = (of: (result: QueryResult) => number, some = results): number =>
    some.reduce((total, one) => total + of(one), 0)
  const mean = (of: (result: QueryResult) => number): number => (queries === 0 ? 0 : round(sum(of) / queries))
  const count = (of: (result: QueryResult) => boolean): number => results.filter(of).length
  const succeeded = count(result => result.succeeded)
  const withinPage = results.filter(({ matches }) => matches <= DEFAULT_LIMIT)
  const shareOf = (some: readonly QueryResult[], of: (result: QueryResult) => number): number | null =>
    some.length === 0 || queryClass === 'none' ? null : sum(of, some) / some.length
  const isFound = ({ targetMs }: QueryResult): number => Number(targetMs !== null)
  const fetches = results.flatMap(({ fetch }) => fetch ?? [])
  return {
    class: queryClass,
    queries,
    success: queries === 0 ? null : succeeded / queries,
    successInterval: queries === 0 ? null : wilsonInterval(succeeded, queries),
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
    fetchableInterval: wilsonInterval(fetchable, results.length),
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

/** Returns the 95 % Wilson score interval for `count` successes in `trials` trials (E. B. Wilson, 1927). */
export function wilsonInterval(count: number, trials: number): [low: number, high: number] {
  const z = 1.96
  const proportion = count / trials
  const middle = proportion + (z * z) / (2 * trials)
  const spread = z * Math.sqrt((proportion * (1 - proportion)) / trials + (z * z) / (4 * trials * trials))
  const scale = 1 + (z * z) / trials
  return [round(Math.max(0, (middle - spread) / scale), 4), round(Math.min(1, (middle + spread) / scale), 4)]
}

export function round(value: number, digits = 1): number {
  return Math.round(value * 10 ** digits) / 10 ** digits
}
