/**
 * Questions of this node to the whole network, and answers to those of others: drives the engine with real time.
 */

import { type AggregateDrop, type EchoAction, EchoEngine, summarize } from '../../aggregate/index.ts'
import { abortable } from '../../base/abort.ts'
import { Counters } from '../../base/counters.ts'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import {
  type AggregateMessage,
  bytesToSign,
  type Contribution,
  type ValueSummary
} from '../../wire/aggregate-message.ts'
import { MAX_QUESTION_NAMES } from '../../wire/limits.ts'
import type { AggregateAnswer, AggregateRequest } from '../api/api.ts'
import { conflict, type NodeError } from '../api/errors.ts'
import { KEEP_ALIVE } from '../timing/timers.ts'
import {
  aggregateAnswer,
  type CheckedAggregate,
  checkAggregate,
  type NameOutcome
} from './aggregate-answer.ts'
import type { AggregateLinks, AggregateNeighbours, StatementSeal } from './ports.ts'

/** Questions of ours at the same time. */
export const MAX_RUNNING_QUESTIONS = 64
/** For so long a complete answer is given again to the same question, ms. */
export const REMEMBER_ANSWER_MS = 10_000
/** Names whose answers are remembered. */
const MAX_REMEMBERED = 256
/** How often deadlines are looked at while something waits for one, ms. */
const TICK_MS = 25

export interface AggregatesOptions {
  self: PeerKey
  neighbours: AggregateNeighbours
  /** Undefined: this node takes no part. */
  links: AggregateLinks | undefined
  seal: StatementSeal
  /** What this node holds under a name; facts about itself included. */
  figure(name: string): ValueSummary
  clock: Clock
  random: Random
}

/** A question that is out, or about to go: for each name, who waits for it. */
interface Running {
  readonly timeoutMs: number
  readonly askedAt: number
  /** How often this node's values had changed by then. */
  readonly changes: number
  readonly names: Map<string, PromiseWithResolvers<NameOutcome>>
}

export class Aggregates {
  readonly #options: AggregatesOptions
  readonly #engine: EchoEngine<PeerKey>
  readonly #counts = new Counters()
  /** By the id of the question. */
  readonly #running = new Map<string, Running>()
  /** Questions that go out when all who ask at the same moment have done so. */
  #gathering: Running[] = []
  readonly #remembered = new Map<string, NameOutcome>()
  #changes = 0
  #rttMs: (peer: PeerKey) => number | null = () => null
  #stopTicking: (() => void) | undefined
  #ended = new AbortController()

  constructor(options: AggregatesOptions) {
    this.#options = options
    const { self, seal, random, clock } = options
    const facts = {
      self,
      keyOf: (peer: PeerKey) => peer,
      rttMs: (peer: PeerKey) => this.#rttMs(peer),
      figures: (names: readonly string[]) => names.map(name => options.figure(name)),
      sign: (bytes: Uint8Array) => seal.sign(bytes),
      random
    }
    this.#engine = new EchoEngine(facts, clock.now())
  }

  async start(_signal?: AbortSignal): Promise<void> {
    this.#ended = new AbortController()
    const { links, neighbours } = this.#options
    if (links === undefined) return
    this.#rttMs = peer => neighbours.neighbours().find(neighbour => neighbour.peer === peer)?.rttMs ?? null
    for (const { peer } of neighbours.neighbours()) this.#engine.addNeighbour(peer, this.#now())
    neighbours.onJoin(peer => this.#engine.addNeighbour(peer, this.#now()))
    neighbours.onLeave(peer => this.#perform(this.#engine.removeNeighbour(peer, this.#now())))
    links.onBroken(peer => this.#perform(this.#engine.onBroken(peer)))
    links.onMessage((peer, message) => {
      this.#counts.add(`received-${message.type}`)
      this.#perform(this.#engine.onMessage(peer, message, this.#now()))
    })
  }

  /** Ends what this node has asked; those who wait for it get an error. */
  async stop(): Promise<void> {
    const stopping = new Error('the node is stopping')
    this.#ended.abort(stopping)
    for (const { names } of [...this.#running.values(), ...this.#gathering]) {
      for (const { reject } of names.values()) reject(stopping)
    }
    this.#running.clear()
    this.#gathering = []
    this.#stopTicking?.()
    this.#stopTicking = undefined
  }

  /** Messages sent and received, and what was dropped, by reason. */
  stats(): Record<string, number> {
    const drops: Partial<Record<AggregateDrop, number>> = this.#engine.drops.toJSON()
    return { ...this.#counts.toJSON(), ...drops }
  }

  /** What this node holds has changed: an answer that it has remembered is wrong by now. */
  forget(): void {
    this.#changes++
    this.#remembered.clear()
  }

  /**
   * Asks every node that can be reached. Concurrent identical requests share one question. When no further question
   * may be sent, a complete answer of the last REMEMBER_ANSWER_MS is reused.
   *
   * @throws NodeError `bad-input`, or `conflict` when this node takes no part or has asked too much
   */
  async aggregate(request: AggregateRequest, { signal }: { signal: AbortSignal }): Promise<AggregateAnswer> {
    const asked = checkAggregate(request)
    signal.throwIfAborted()
    this.#ended.signal.throwIfAborted()
    if (this.#options.links === undefined) {
      const message =
        'this node does not take part in aggregate queries, because it was started with --aggregate off'
      throw conflict(message)
    }
    const earlier = this.#refusal() === undefined ? undefined : this.#recall(asked.name)
    const answered = earlier ?? (await abortable(this.#ask(asked), signal))
    return aggregateAnswer(asked, answered, this.#now())
  }

  #recall(name: string): NameOutcome | undefined {
    const answered = this.#remembered.get(name)
    if (answered === undefined) return undefined
    const age = this.#now() - answered.at
    if (age >= 0 && age < REMEMBER_ANSWER_MS) {
      this.#counts.add('answered-from-memory')
      return answered
    }
    this.#remembered.delete(name)
    return undefined
  }

  /** Joins a question that is out already, or one that is about to go. */
  #ask({ name, timeoutMs }: CheckedAggregate): Promise<NameOutcome> {
    const all = [...this.#running.values(), ...this.#gathering]
    const same = all.find(
      running =>
        running.timeoutMs === timeoutMs && running.changes === this.#changes && running.names.has(name)
    )
    const known = same?.names.get(name)
    if (known !== undefined) return known.promise
    const waiting = Promise.withResolvers<NameOutcome>()
    // Everybody who waits for it may be gone when it fails.
    waiting.promise.catch(() => undefined)
    this.#gather(timeoutMs).names.set(name, waiting)
    return waiting.promise
  }

  #gather(timeoutMs: number): Running {
    const open = this.#gathering.find(
      running =>
        running.timeoutMs === timeoutMs &&
        running.changes === this.#changes &&
        running.names.size < MAX_QUESTION_NAMES
    )
    if (open !== undefined) return open
    const running: Running = { timeoutMs, askedAt: this.#now(), changes: this.#changes, names: new Map() }
    if (this.#gathering.length === 0) queueMicrotask(() => this.#flush())
    this.#gathering.push(running)
    return running
  }

  #flush(): void {
    for (const running of this.#gathering.splice(0)) {
      const refusal = this.#refusal()
      if (refusal === undefined) this.#begin(running)
      else for (const { reject } of running.names.values()) reject(refusal)
    }
  }

  #refusal(): NodeError | undefined {
    if (this.#running.size >= MAX_RUNNING_QUESTIONS) {
      const message = `${MAX_RUNNING_QUESTIONS} aggregate queries are already running; wait for one to finish`
      return conflict(message)
    }
    const waitMs = this.#engine.waitMs(this.#now())
    if (waitMs === 0) return undefined
    const message = `too many aggregate queries: neighbours answer only one query per second; try again in ${Math.ceil(waitMs / 1_000)} s`
    return conflict(message)
  }

  #begin(running: Running): void {
    const { id, actions } = this.#engine.ask(
      { names: [...running.names.keys()], timeMs: running.timeoutMs },
      this.#now()
    )
    this.#counts.add('asked')
    this.#running.set(id, running)
    this.#perform(actions)
  }

  /** Carries out what the engine decided. */
  #perform(actions: readonly EchoAction<PeerKey>[]): void {
    for (const action of actions) {
      if (action.kind === 'send') this.#send(action.to, action.message)
      else if (action.kind === 'strike') this.#options.neighbours.strike(action.peer, action.reason)
      else if (action.kind === 'check') void this.#check(action)
      else this.#onAnswered(action)
    }
    this.#keepTicking()
  }

  #send(to: PeerKey, message: AggregateMessage): void {
    if (this.#options.links?.send(to, message) === true) this.#counts.add(`sent-${message.type}`)
    else this.#perform(this.#engine.onSendFailed(to, message, this.#now()))
  }

  async #check({ id, from, contributions }: Extract<EchoAction<PeerKey>, { kind: 'check' }>): Promise<void> {
    const { seal } = this.#options
    const isRight = ({ peer, statement, signature }: Contribution): Promise<boolean> =>
      seal.verify(peer, bytesToSign(id, statement), signature)
    const verdicts = await Promise.all(contributions.map(isRight))
    if (this.#ended.signal.aborted) return
    this.#perform(this.#engine.onChecked(id, from, verdicts.every(Boolean)))
  }

  #onAnswered({ id, outcome }: Extract<EchoAction<PeerKey>, { kind: 'answered' }>): void {
    const running = this.#running.get(id)
    if (running === undefined) return
    this.#running.delete(id)
    const at = this.#now()
    const isComplete = outcome.failed.length + outcome.moreFailed === 0
    const isCurrent = running.changes === this.#changes
    let index = 0
    for (const [name, { resolve }] of running.names) {
      const answered = { outcome, index: index++, at, elapsedMs: at - running.askedAt }
      if (isComplete && isCurrent) setMostRecent(this.#remembered, name, answered, MAX_REMEMBERED)
      resolve(answered)
    }
  }

  /** One timer, and only while something waits for the time. */
  #keepTicking(): void {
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

/** What every node has by itself, as one value under a name of its own; undefined for all other names. */
export function builtInSummary(
  name: string,
  totals: () => { files: number; bytes: number }
): ValueSummary | undefined {
  if (name === 'nodes') return whole(1)
  if (name === 'files') return whole(totals().files)
  if (name === 'bytes') return whole(totals().bytes)
  return undefined
}

function whole(number: number): ValueSummary {
  return summarize([{ unscaled: BigInt(number), scale: 0 }])
}
