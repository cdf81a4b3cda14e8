/**
 * Runs this node's network-wide aggregate queries and responds to those of peers, by driving the aggregation
 * engine (an echo algorithm) in real time.
 */

import {
  type AggregateDropReason,
  type AggregationAction,
  AggregationEngine,
  summarize
} from '../../../aggregate/index.ts'
import { abortable } from '../../../base/abort.ts'
import { Counters } from '../../../base/counters.ts'
import type { Clock, PeerKey, Random } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import {
  type AggregateMessage,
  bytesToSign,
  type SignedContribution,
  type ValueSummary
} from '../../../wire/aggregate-message.ts'
import { MAX_AGGREGATE_NAMES } from '../../../wire/limits.ts'
import type { AggregateAnswer, AggregateRequest } from '../../api/api.ts'
import { conflictError, type NodeError } from '../../api/errors.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'
import {
  buildAggregateAnswer,
  type CheckedAggregate,
  checkAggregate,
  type ValueNameOutcome
} from './aggregate-answer.ts'
import type { AggregateLinks, AggregateNeighbours, StatementSigner } from './ports.ts'

/** The maximum number of concurrent queries started by this node. */
export const MAX_RUNNING_AGGREGATES = 64
/** How long a complete answer may be reused for an identical query, in ms. */
export const ANSWER_CACHE_MS = 10_000
/** The maximum number of value names whose answers are cached. */
const MAX_CACHED_ANSWERS = 256
/** The interval between deadline checks while a deadline is pending, in ms. */
const TICK_MS = 25

export interface AggregatesOptions {
  self: PeerKey
  neighbours: AggregateNeighbours
  /** Undefined if this node does not take part in aggregate queries. */
  links: AggregateLinks | undefined
  signer: StatementSigner
  /** Returns the summary of this node's values under `name`, which may be a built-in name. */
  summaryOf(name: string): ValueSummary
  clock: Clock
  random: Random
}

/** A query that is in flight or about to be sent, with a pending result for each value name. */
interface PendingQuery {
  readonly timeoutMs: number
  readonly askedAt: number
  /** The number of times this node's values had changed when the query was created. */
  readonly changes: number
  readonly names: Map<string, PromiseWithResolvers<ValueNameOutcome>>
}

export class Aggregates {
  readonly #options: AggregatesOptions
  readonly #engine: AggregationEngine<PeerKey>
  readonly #counts = new Counters()
  /** The queries in flight, by query id. */
  readonly #running = new Map<string, PendingQuery>()
  /** Queries that are sent in the next microtask, so that simultaneous requests are batched. */
  #batched: PendingQuery[] = []
  readonly #cache = new Map<string, ValueNameOutcome>()
  #changes = 0
  #rttMs: (peer: PeerKey) => number | null = () => null
  #stopTicking: (() => void) | undefined
  #ended = new AbortController()

  constructor(options: AggregatesOptions) {
    this.#options = options
    const { self, signer, random, clock } = options
    const engineOptions = {
      self,
      keyOf: (peer: PeerKey) => peer,
      rttMs: (peer: PeerKey) => this.#rttMs(peer),
      summaries: (names: readonly string[]) => names.map(name => options.summaryOf(name)),
      sign: (bytes: Uint8Array) => signer.sign(bytes),
      random
    }
    this.#engine = new AggregationEngine(engineOptions, clock.now())
  }

  async start(_signal?: AbortSignal): Promise<void> {
    this.#ended = new AbortController()
    const { links, neighbours } = this.#options
    if (links === undefined) return
    this.#rttMs = peer => neighbours.neighbours().find(neighbour => neighbour.peer === peer)?.rttMs ?? null
    for (const { peer } of neighbours.neighbours()) this.#engine.addNeighbour(peer, this.#now())
    neighbours.onJoin(peer => this.#engine.addNeighbour(peer, this.#now()))
    neighbours.onLeave(peer => this.#perform(this.#engine.removeNeighbour(peer, this.#now())))
    links.onLinkBroken(peer => this.#perform(this.#engine.onLinkBroken(peer)))
    links.onMessage((peer, message) => {
      this.#counts.add(`received-${message.type}`)
      this.#perform(this.#engine.onMessage(peer, message, this.#now()))
    })
  }

  /** Rejects all pending queries of this node and stops the timer. */
  async stop(): Promise<void> {
    const stopping = new Error('the node is stopping')
    this.#ended.abort(stopping)
    for (const { names } of [...this.#running.values(), ...this.#batched]) {
      for (const { reject } of names.values()) reject(stopping)
    }
    this.#running.clear()
    this.#batched = []
    this.#stopTicking?.()
    this.#stopTicking = undefined
  }

  /** Returns counts of the messages sent and received, and of dropped messages by reason. */
  stats(): Record<string, number> {
    const drops: Partial<Record<AggregateDropReason, number>> = this.#engine.drops.toJSON()
    return { ...this.#counts.toJSON(), ...drops }
  }

  /** Invalidates cached answers. Call it when this node's values have changed. */
  invalidateCache(): void {
    this.#changes++
    this.#cache.clear()
  }

  /**
   * Aggregates a named value over every reachable node. Concurrent identical requests share one query. If
   * this node has reached its query limit, a complete answer from the last ANSWER_CACHE_MS is reused.
   * @throws NodeError `bad-input`, or `conflict` if this node has aggregate queries turned off or has sent
   * too many
   */
  async aggregate(request: AggregateRequest, { signal }: { signal: AbortSignal }): Promise<AggregateAnswer> {
    const checked = checkAggregate(request)
    signal.throwIfAborted()
    this.#ended.signal.throwIfAborted()
    if (this.#options.links === undefined) {
      const message =
        'this node does not take part in aggregate queries, because it was started with --aggregate off'
      throw conflictError(message)
    }
    const earlier = this.#limitError() === undefined ? undefined : this.#cachedOutcome(checked.name)
    const nameOutcome = earlier ?? (await abortable(this.#query(checked), signal))
    return buildAggregateAnswer(checked, nameOutcome, this.#now())
  }

  #cachedOutcome(name: string): ValueNameOutcome | undefined {
    const nameOutcome = this.#cache.get(name)
    if (nameOutcome === undefined) return undefined
    const age = this.#now() - nameOutcome.at
    if (age >= 0 && age < ANSWER_CACHE_MS) {
      this.#counts.add('answered-from-memory')
      return nameOutcome
    }
    this.#cache.delete(name)
    return undefined
  }

  /**
   * Joins a matching query that is in flight or about to be sent, or else adds the name to the next batch.
   */
  #query({ name, timeoutMs }: CheckedAggregate): Promise<ValueNameOutcome> {
    const all = [...this.#running.values(), ...this.#batched]
    const same = all.find(
      running =>
        running.timeoutMs === timeoutMs && running.changes === this.#changes && running.names.has(name)
    )
    const known = same?.names.get(name)
    if (known !== undefined) return known.promise
    const waiting = Promise.withResolvers<ValueNameOutcome>()
    // Avoids an unhandled rejection, because every caller may have aborted by the time the query fails.
    waiting.promise.catch(() => undefined)
    this.#batchFor(timeoutMs).names.set(name, waiting)
    return waiting.promise
  }

  #batchFor(timeoutMs: number): PendingQuery {
    const open = this.#batched.find(
      running =>
        running.timeoutMs === timeoutMs &&
        running.changes === this.#changes &&
        running.names.size < MAX_AGGREGATE_NAMES
    )
    if (open !== undefined) return open
    const running: PendingQuery = {
      timeoutMs,
      askedAt: this.#now(),
      changes: this.#changes,
      names: new Map()
    }
    if (this.#batched.length === 0) queueMicrotask(() => this.#flush())
    this.#batched.push(running)
    return running
  }

  #flush(): void {
    for (const running of this.#batched.splice(0)) {
      const refusal = this.#limitError()
      if (refusal === undefined) this.#beginQuery(running)
      else for (const { reject } of running.names.values()) reject(refusal)
    }
  }

  #limitError(): NodeError | undefined {
    if (this.#running.size >= MAX_RUNNING_AGGREGATES) {
      const message = `${MAX_RUNNING_AGGREGATES} aggregate queries are already running; wait for one to finish`
      return conflictError(message)
    }
    const waitMs = this.#engine.rateLimitWaitMs(this.#now())
    if (waitMs === 0) return undefined
    const message = `too many aggregate queries: neighbours answer only one query per second; try again in ${Math.ceil(waitMs / 1_000)} s`
    return conflictError(message)
  }

  #beginQuery(running: PendingQuery): void {
    const { id, actions } = this.#engine.query(
      { names: [...running.names.keys()], timeMs: running.timeoutMs },
      this.#now()
    )
    this.#counts.add('asked')
    this.#running.set(id, running)
    this.#perform(actions)
  }

  /** Executes the engine's actions. */
  #perform(actions: readonly AggregationAction<PeerKey>[]): void {
    for (const action of actions) {
      if (action.kind === 'send') this.#send(action.to, action.message)
      else if (action.kind === 'strike') this.#options.neighbours.strike(action.peer, action.reason)
      else if (action.kind === 'check') void this.#verifyContributions(action)
      else this.#onAnswered(action)
    }
    this.#updateTimer()
  }

  #send(to: PeerKey, message: AggregateMessage): void {
    if (this.#options.links?.send(to, message) === true) this.#counts.add(`sent-${message.type}`)
    else this.#perform(this.#engine.onSendFailed(to, message, this.#now()))
  }

  async #verifyContributions({
    id,
    from,
    contributions
  }: Extract<AggregationAction<PeerKey>, { kind: 'check' }>): Promise<void> {
    const { signer } = this.#options
    const isValid = ({ peer, statement, signature }: SignedContribution): Promise<boolean> =>
      signer.verify(peer, bytesToSign(id, statement), signature)
    const verdicts = await Promise.all(contributions.map(isValid))
    if (this.#ended.signal.aborted) return
    this.#perform(this.#engine.onSignaturesChecked(id, from, verdicts.every(Boolean)))
  }

  #onAnswered({ id, outcome }: Extract<AggregationAction<PeerKey>, { kind: 'answered' }>): void {
    const running = this.#running.get(id)
    if (running === undefined) return
    this.#running.delete(id)
    const at = this.#now()
    const isComplete = outcome.failed.length + outcome.moreFailed === 0
    const isCurrent = running.changes === this.#changes
    let index = 0
    for (const [name, { resolve }] of running.names) {
      const nameOutcome = { outcome, index: index++, at, elapsedMs: at - running.askedAt }
      if (isComplete && isCurrent) setMostRecent(this.#cache, name, nameOutcome, MAX_CACHED_ANSWERS)
      resolve(nameOutcome)
    }
  }

  /** Runs a single timer, and only while the engine has a pending deadline. */
  #updateTimer(): void {
    if (this.#engine.nextDeadline === undefined || this.#ended.signal.aborted) {
      this.#stopTicking?.()
      this.#stopTicking = undefined
      return
    }
    this.#stopTicking ??= this.#options.clock.timers.every(
      TICK_MS,
      () => this.#perform(this.#engine.tick(this.#now())),
      KEEP_ALIVE
    )
  }

  #now(): number {
    return this.#options.clock.now()
  }
}

/**
 * Returns the summary of a built-in value, of which every node has exactly one. Undefined if `name` is not
 * built in.
 */
export function builtInSummary(
  name: string,
  totals: () => { files: number; bytes: number }
): ValueSummary | undefined {
  if (name === 'nodes') return integerSummary(1)
  if (name === 'files') return integerSummary(totals().files)
  if (name === 'bytes') return integerSummary(totals().bytes)
  return undefined
}

function integerSummary(number: number): ValueSummary {
  return summarize([{ unscaled: BigInt(number), scale: 0 }])
}
