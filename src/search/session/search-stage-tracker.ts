/**
 * Tracks which stages of a search are open, and the cost of each.
 */
import type { Visit } from '../../wire/search-message.ts'
import { MAX_PROBE_MS, MIN_PROBE_MS, PROBE_SLACK_MS, PROBE_TIMEOUT_RTTS } from '../constants.ts'
import { addDropCount, type DropCounts, type HitDropReason, type QueryDropReason } from '../flood/drops.ts'
import type { SearchStage } from './results.ts'

/**
 * Why an explicit flood may have missed nodes within its ttl. `not-forwarded`: a `forward` option has pruned
 * it, or a node has left or sent no report.
 */
export type FloodLimit = 'busy' | 'old-version' | 'not-forwarded' | 'timeout'

/** The extent and cost of one round of a repeated flood. */
export interface FloodRoundReport {
  nodes: number
  duplicates: number
  messages: number
  bytes: number
}

export interface StageReport {
  stage: SearchStage
  /** The number of queries and responses across the network, as far as they were reported. */
  messages: number
  bytes: number
  hits: number
  elapsedMs: number
  /**
   * The number of decoys (queries that match nothing) sent to peers that were the only source of a hit.
   * Included in `messages` and `bytes`.
   */
  decoys?: number
  /**
   * The number of nodes that handled a flood and, in `duplicates`, the number of query messages that reached
   * a node again. Only set for a flood.
   */
  nodes?: number
  duplicates?: number
  /**
   * Set on the catalog stage if the result page ended before all entries were examined. Set on a flood if
   * some node did not forward the query to all recipients, did not respond or did not report; reports do not
   * specify which.
   */
  truncated?: true
  limit?: FloodLimit
  /** Set if a flood was repeated as a full sweep. The stage's messages and bytes include both rounds. */
  firstRound?: FloodRoundReport
  fullSweep?: FloodRoundReport
  /**
   * The number of peers at each hop count, starting at 1. With `trace` it is derived from `visits`. Otherwise
   * it counts only the neighbours that were sent the query, minus those whose report is missing.
   */
  peersByHop?: number[]
  /** The number of responding peers whose hop count is unknown. Only set for a flood. */
  peersUntold?: number
  /**
   * Counts, by reason, of received hits that are not shown and, in `droppedCopies`, of queries that were not
   * sent or got no report.
   */
  droppedHits?: DropCounts<HitDropReason>
  droppedCopies?: DropCounts<QueryDropReason>
  /**
   * Each delivery of the query, as reported by the receiving node. Only set with `trace`. A long list is
   * truncated.
   */
  visits?: Visit[]
}

/** The stages in the order in which they are reported. */
const STAGES: readonly SearchStage[] = ['catalogue', 'neighbours', 'index', 'flood']

export class SearchStageTracker {
  /** The report of each stage that has begun. */
  readonly #costs = new Map<SearchStage, StageReport>()
  readonly #startedAt = new Map<SearchStage, number>()
  readonly #open = new Set<SearchStage>()

  get all(): StageReport[] {
    return STAGES.flatMap(stage => this.#costs.get(stage) ?? [])
  }

  isOpen(stage: SearchStage): boolean {
    return this.#open.has(stage)
  }

  /** Returns the report of a stage, or undefined if it never began. */
  reportOf(stage: SearchStage): StageReport | undefined {
    return this.#costs.get(stage)
  }

  /** Returns the start time of a stage, or 0 if it never began. */
  startedAt(stage: SearchStage): number {
    return this.#startedAt.get(stage) ?? 0
  }

  /** Opens a stage. A reopened stage keeps its start time and its costs. */
  begin(stage: SearchStage, now: number): void {
    this.#open.add(stage)
    if (this.#costs.has(stage)) return
    this.#costs.set(stage, { stage, messages: 0, bytes: 0, hits: 0, elapsedMs: 0 })
    this.#startedAt.set(stage, now)
  }

  addCost(stage: SearchStage, messages: number, bytes: number): void {
    const cost = this.reportOf(stage)
    if (cost === undefined) return
    cost.messages += messages
    cost.bytes += bytes
  }

  /** Adds `peers`, which may be negative, to the number of neighbours that received the query. */
  addRecipients(stage: SearchStage, peers: number): void {
    const cost = this.reportOf(stage)
    if (cost !== undefined) cost.peersByHop = [Math.max(0, (cost.peersByHop?.[0] ?? 0) + peers)]
  }

  countDroppedHits(stage: SearchStage, reason: HitDropReason, count: number): void {
    const cost = this.reportOf(stage)
    if (cost !== undefined && count > 0) cost.droppedHits = addDropCount(cost.droppedHits, reason, count)
  }

  countDroppedQueries(stage: SearchStage, reason: QueryDropReason, count: number): void {
    const cost = this.reportOf(stage)
    if (cost !== undefined && count > 0) cost.droppedCopies = addDropCount(cost.droppedCopies, reason, count)
  }

  end(stage: SearchStage, now: number): void {
    const cost = this.#costs.get(stage)
    if (cost !== undefined && this.#open.delete(stage)) cost.elapsedMs = now - this.startedAt(stage)
  }

  endAll(now: number): void {
    for (const stage of [...this.#open]) this.end(stage, now)
  }
}

/** Merges the stage reports of two pages of one search. */
export function mergeStageReports(
  earlier: readonly StageReport[],
  later: readonly StageReport[]
): StageReport[] {
  return STAGES.flatMap(stage => {
    const [a, b] = [earlier, later].map(reports => reports.find(each => each.stage === stage))
    if (a === undefined || b === undefined) return a ?? b ?? []
    const sum = { ...b, ...a }
    for (const field of ['messages', 'bytes', 'hits', 'elapsedMs'] as const) sum[field] = a[field] + b[field]
    return sum
  })
}

/** Returns how long to wait for the neighbours to respond to a probe, in ms. */
export function probeTimeoutMs(slowestRttMs: number | null): number {
  if (slowestRttMs === null) return MAX_PROBE_MS
  return Math.min(MAX_PROBE_MS, Math.max(MIN_PROBE_MS, PROBE_TIMEOUT_RTTS * slowestRttMs + PROBE_SLACK_MS))
}
