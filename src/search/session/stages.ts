/**
 * The stages of a search: which are open, and what each cost.
 */
import type { Visit } from '../../wire/search-message.ts'
import { MAX_PROBE_MS, MIN_PROBE_MS, PROBE_RTTS, PROBE_SLACK_MS } from '../constants.ts'
import { type CopyDrop, type DropCounts, type HitDrop, withDrops } from '../flood/drops.ts'
import type { SearchStage } from './results.ts'

export interface StageReport {
  stage: SearchStage
  /** Messages over the whole network as far as it was reported: queries and answers. */
  messages: number
  bytes: number
  hits: number
  elapsedMs: number
  /** Queries that nothing fits, sent to peers that alone named some file. Part of messages and bytes. */
  decoys?: number
  /** Flood only: nodes that answered for themselves, and copies that came twice. */
  nodes?: number
  duplicates?: number
  /**
   * Of the catalog: the page ended before all entries were examined. Of a flood: some node did not send all its copies, left the
   * query unanswered or did not report; reports tell no more.
   */
  truncated?: true
  /**
   * Peers by links from here, from 1. Without `trace` only the neighbours that a copy went to, less those that owe a
   * report; with it what `visits` say.
   */
  peersByHop?: number[]
  /** Flood only: peers that answered, and whose distance in links is not known. */
  peersUntold?: number
  /** What came and is not shown, and copies that did not go out or of which nothing was heard: how often, by reason. */
  droppedHits?: DropCounts<HitDrop>
  droppedCopies?: DropCounts<CopyDrop>
  /** With `trace`: each copy, as the node says that it came to. A long list is cut. */
  visits?: Visit[]
}

/** In the order of reports. */
const STAGES: readonly SearchStage[] = ['catalogue', 'neighbours', 'index', 'flood']

export class Stages {
  /** Of all that began. */
  readonly #costs = new Map<SearchStage, StageReport>()
  readonly #startedAt = new Map<SearchStage, number>()
  readonly #open = new Set<SearchStage>()

  get all(): StageReport[] {
    return STAGES.flatMap(stage => this.#costs.get(stage) ?? [])
  }

  isOpen(stage: SearchStage): boolean {
    return this.#open.has(stage)
  }

  /** Undefined: it never began. */
  cost(stage: SearchStage | undefined): StageReport | undefined {
    return stage === undefined ? undefined : this.#costs.get(stage)
  }

  /** 0 for one that never began. */
  startedAt(stage: SearchStage): number {
    return this.#startedAt.get(stage) ?? 0
  }

  /** A stage that began before keeps its start and its costs. */
  begin(stage: SearchStage, now: number): void {
    this.#open.add(stage)
    if (this.#costs.has(stage)) return
    this.#costs.set(stage, { stage, messages: 0, bytes: 0, hits: 0, elapsedMs: 0 })
    this.#startedAt.set(stage, now)
  }

  charge(stage: SearchStage | undefined, messages: number, bytes: number): void {
    const cost = this.cost(stage)
    if (cost === undefined) return
    cost.messages += messages
    cost.bytes += bytes
  }

  /** `peers` more neighbours got the query; negative: fewer. */
  reach(stage: SearchStage | undefined, peers: number): void {
    const cost = this.cost(stage)
    if (cost !== undefined) cost.peersByHop = [Math.max(0, (cost.peersByHop?.[0] ?? 0) + peers)]
  }

  dropHits(stage: SearchStage | undefined, reason: HitDrop, count: number): void {
    const cost = this.cost(stage)
    if (cost !== undefined && count > 0) cost.droppedHits = withDrops(cost.droppedHits, reason, count)
  }

  dropCopies(stage: SearchStage | undefined, reason: CopyDrop, count: number): void {
    const cost = this.cost(stage)
    if (cost !== undefined && count > 0) cost.droppedCopies = withDrops(cost.droppedCopies, reason, count)
  }

  end(stage: SearchStage, now: number): void {
    const cost = this.#costs.get(stage)
    if (cost !== undefined && this.#open.delete(stage)) cost.elapsedMs = now - this.startedAt(stage)
  }

  endAll(now: number): void {
    for (const stage of [...this.#open]) this.end(stage, now)
  }
}

/** The reports of two pages of one search, as one. */
export function addStages(earlier: readonly StageReport[], later: readonly StageReport[]): StageReport[] {
  return STAGES.flatMap(stage => {
    const [a, b] = [earlier, later].map(reports => reports.find(each => each.stage === stage))
    if (a === undefined || b === undefined) return a ?? b ?? []
    const sum = { ...b, ...a }
    for (const field of ['messages', 'bytes', 'hits', 'elapsedMs'] as const) sum[field] = a[field] + b[field]
    return sum
  })
}

/** How long the neighbours have for their answer. */
export function probeMs(slowestRttMs: number | null): number {
  if (slowestRttMs === null) return MAX_PROBE_MS
  return Math.min(MAX_PROBE_MS, Math.max(MIN_PROBE_MS, PROBE_RTTS * slowestRttMs + PROBE_SLACK_MS))
}
