/**
 * Answers network-wide aggregate queries ("questions" in the protocol) with the echo algorithm. The first
 * neighbour to send a query becomes the parent. The node forwards the query to all other neighbours and, once
 * they have answered, sends the combined result to the parent. The same query arriving from a neighbour to
 * which it was forwarded counts as that neighbour's answer, since the neighbour is counted via another path.
 * So a query takes at most two messages per link, whatever the topology. After Chang, "Echo Algorithms: Depth
 * Parallel Operations on General Graphs" (1982).
 *
 * Pure: takes events and the time, and returns actions. Protocol rules: ../wire/SPEC.md, aggregates.
 */
import { Counters } from '../base/counters.ts'
import { SeenTable } from '../base/seen-table.ts'
import {
  type AggregateMessage,
  aggregateQueryId,
  bytesToSign,
  type LinkFailure,
  type SubtreeAnswer,
  type ValueSummary,
  type WireAggregateQuery
} from '../wire/aggregate-message.ts'
import { MAX_AGGREGATE_HOPS, QUERY_ID_BYTES } from '../wire/limits.ts'
import type {
  AggregateDropReason,
  AggregateOutcome,
  AggregateQuery,
  AggregateStrikeReason,
  AggregationAction,
  AggregationContext
} from './actions.ts'
import { AnswerAccumulator, type ParsedAnswer } from './answer-accumulator.ts'
import {
  DEFAULT_RTT_MS,
  DEPARTED_PEER_TTL_MS,
  MAX_DEPARTED_PEERS,
  MAX_PENDING_QUERIES,
  MAX_SEEN_QUERIES,
  PER_HOP_MARGIN_MS,
  SEEN_QUERY_TTL_MS
} from './constants.ts'
import { FailedLinks } from './failed-links.ts'
import { type LinkRateLimiters, linkRateLimiters } from './link-rate-limiters.ts'
import { addSummaryLists } from './value-summary.ts'

type DeclinedReason = Extract<AggregateMessage, { type: 'declined' }>['reason']

/**
 * An aggregate query in progress. It is answered once all neighbours have answered or its deadline passes,
 * and then only its `SeenQuestion` remains.
 */
interface OpenQuestion<Peer> {
  readonly id: string
  readonly names: readonly string[]
  readonly nonce: Uint8Array
  /** The neighbour that sent the aggregate query. Undefined if this node originated it. */
  readonly parent: Peer | undefined
  /** The number of links that the aggregate query traversed to reach this node. */
  readonly hops: number
  /** The deadline for this node's answer, in ms. */
  readonly endsAt: number
  /** This node's own value summaries. */
  readonly own: ValueSummary[]
  /** The neighbours that were sent the aggregate query and have not answered yet. */
  readonly waiting: Set<Peer>
  /** Answers whose signatures are being checked. */
  readonly checking: Map<Peer, { answer: SubtreeAnswer; reading: ParsedAnswer }>
  readonly tally: AnswerAccumulator
  readonly failed: FailedLinks
}

type QuestionInit<Peer> = Omit<OpenQuestion<Peer>, 'own' | 'waiting' | 'checking' | 'tally' | 'failed'>

interface SeenQuestion<Peer> {
  /**
   * Whether this node participates in the aggregate query. A node that declined it may still join when
   * another neighbour sends it.
   */
  isParticipating: boolean
  /** The neighbours that already have the aggregate query, because they sent it or were sent it. */
  readonly informed: Set<Peer>
}

/** @typeParam Peer - PeerKey in the daemon; a number in tests that run many engines */
export class AggregationEngine<Peer extends string | number> {
  /** Counts of dropped messages and aggregate queries, by reason. */
  readonly drops = new Counters<AggregateDropReason>()
  readonly #context: AggregationContext<Peer>
  readonly #neighbours = new Map<Peer, LinkRateLimiters>()
  readonly #departed: SeenTable<Peer, LinkRateLimiters>
  readonly #open = new Map<string, OpenQuestion<Peer>>()
  /** The recent aggregate queries that this node received or originated. */
  readonly #seen: SeenTable<string, SeenQuestion<Peer>>
  /** The actions that the current call will return. */
  #actions: AggregationAction<Peer>[] = []

  constructor(context: AggregationContext<Peer>, now: number) {
    this.#context = context
    this.#departed = new SeenTable({ lifetimeMs: DEPARTED_PEER_TTL_MS, capacity: MAX_DEPARTED_PEERS }, now)
    this.#seen = new SeenTable({ lifetimeMs: SEEN_QUERY_TTL_MS, capacity: MAX_SEEN_QUERIES }, now)
  }

  /**
   * The time at which `tick` must next be called, in ms on the caller's clock. Undefined if no aggregate
   * query is open.
   */
  get nextDeadline(): number | undefined {
    let next: number | undefined
    for (const { endsAt } of this.#open.values()) next = Math.min(next ?? endsAt, endsAt)
    return next
  }

  /** Returns the time until the rate limits allow sending an aggregate query to every neighbour, in ms. */
  rateLimitWaitMs(now: number): number {
    let wait = 0
    for (const rates of this.#neighbours.values()) wait = Math.max(wait, rates.sent.waitMs(1, now))
    return wait
  }

  addNeighbour(peer: Peer, now: number): void {
    if (!this.#neighbours.has(peer)) {
      this.#neighbours.set(peer, this.#departed.get(peer) ?? linkRateLimiters(now))
    }
  }

  removeNeighbour(peer: Peer, now: number): AggregationAction<Peer>[] {
    const rates = this.#neighbours.get(peer)
    if (rates === undefined) return []
    this.#neighbours.delete(peer)
    this.#departed.set(peer, rates, now)
    for (const question of [...this.#open.values()]) {
      if (question.parent === peer) {
        // The neighbour that sent this aggregate query has disconnected, so the query is abandoned. That
        // neighbour reports the link as failed, so the query's result does not appear complete.
        this.#open.delete(question.id)
        this.drops.add('parent-gone')
      }
    }
    return this.onLinkBroken(peer)
  }

  /** Records the link to `peer` as failed in every aggregate query that awaits its answer. */
  onLinkBroken(peer: Peer): AggregationAction<Peer>[] {
    for (const question of [...this.#open.values()]) {
      const wasPending = question.waiting.delete(peer) || question.checking.delete(peer)
      if (wasPending) this.#recordFailedLink(question, peer, 'gone')
      if (wasPending) this.#answerIfComplete(question)
    }
    return this.#takeActions()
  }

  /**
   * Sends an aggregate query to the whole network. An `answered` action follows when all neighbours have
   * answered, or at the deadline.
   */
  query({ names, timeMs }: AggregateQuery, now: number): { id: string; actions: AggregationAction<Peer>[] } {
    const nonce = this.#context.random.bytes(QUERY_ID_BYTES)
    const id = aggregateQueryId(nonce, names)
    const init = { id, names, nonce, parent: undefined, hops: 0, endsAt: now + timeMs }
    this.#openQuestion(init, this.#markQuestionSeen(id, now), now)
    return { id, actions: this.#takeActions() }
  }

  onMessage(from: Peer, message: AggregateMessage, now: number): AggregationAction<Peer>[] {
    if (!this.#neighbours.has(from)) this.drops.add('not-neighbour')
    else if (message.type === 'question') this.#onQuestion(from, message, now)
    else if (message.type === 'answer') this.#onAnswer(from, message, now)
    else this.#onDeclined(from, message.id, message.reason, now)
    return this.#takeActions()
  }

  /** Receives the result of a `check` action. `areValid` is false if at least one signature is invalid. */
  onSignaturesChecked(id: string, from: Peer, areValid: boolean): AggregationAction<Peer>[] {
    const question = this.#open.get(id)
    const checked = question?.checking.get(from)
    if (question === undefined || checked === undefined) {
      this.drops.add('late-answer')
      return this.#takeActions()
    }
    question.checking.delete(from)
    if (areValid) this.#mergeAnswer(question, checked.answer, checked.reading)
    else this.#rejectInvalidAnswer(question, from, 'bad-signature')
    this.#answerIfComplete(question)
    return this.#takeActions()
  }

  /** Handles a `send` action whose message the link could not send. */
  onSendFailed(to: Peer, message: AggregateMessage, now: number): AggregationAction<Peer>[] {
    this.drops.add('send-failed')
    const question = message.type === 'question' ? this.#open.get(message.id) : undefined
    if (question?.waiting.delete(to)) {
      this.#neighbours.get(to)?.sent.refund(1, now)
      this.#recordFailedLink(question, to, 'gone')
      this.#answerIfComplete(question)
    }
    return this.#takeActions()
  }

  /** Answers the aggregate queries whose deadline has passed. */
  tick(now: number): AggregationAction<Peer>[] {
    for (const question of [...this.#open.values()]) {
      if (now < question.endsAt) continue
      for (const peer of [...question.waiting, ...question.checking.keys()]) {
        this.#recordFailedLink(question, peer, 'silent')
      }
      question.waiting.clear()
      question.checking.clear()
      this.#answerIfComplete(question)
    }
    return this.#takeActions()
  }

  #onQuestion(from: Peer, question: WireAggregateQuery, now: number): void {
    const { id, names, nonce, hops, timeLeftMs } = question
    const seen = this.#seen.get(id) ?? this.#markQuestionSeen(id, now)
    if (seen.isParticipating) {
      this.#onDuplicateQuestion(from, id, seen, now)
    } else if (seen.informed.has(from)) {
      this.#rejectMessage(from, 'repeated', now)
    } else {
      seen.informed.add(from)
      if (!this.#neighbours.get(from)?.received.take(1, now)) {
        this.#rejectMessage(from, 'over-rate', now)
        this.#decline(from, id, 'over-rate')
      } else if (this.#open.size >= MAX_PENDING_QUERIES) {
        this.drops.add('busy')
        this.#decline(from, id, 'busy')
      } else {
        this.#openQuestion(
          { id, names, nonce, parent: from, hops: hops + 1, endsAt: now + timeLeftMs },
          seen,
          now
        )
      }
    }
  }

  /**
   * Handles a duplicate aggregate query. From a neighbour whose answer is pending, it counts as that answer.
   * A neighbour not yet known to have the query is declined with `counted`, and any other duplicate is
   * dropped.
   */
  #onDuplicateQuestion(from: Peer, id: string, { informed }: SeenQuestion<Peer>, now: number): void {
    const question = this.#open.get(id)
    if (question?.waiting.delete(from)) {
      this.#answerIfComplete(question)
    } else if (informed.has(from)) {
      this.#rejectMessage(from, 'repeated', now)
    } else {
      informed.add(from)
      question?.failed.remove(this.#context.self, this.#context.keyOf(from))
      this.#decline(from, id, 'counted')
    }
  }

  #markQuestionSeen(id: string, now: number): SeenQuestion<Peer> {
    const seen = { isParticipating: false, informed: new Set<Peer>() }
    this.#seen.set(id, seen, now)
    return seen
  }

  #openQuestion(init: QuestionInit<Peer>, seen: SeenQuestion<Peer>, now: number): void {
    seen.isParticipating = true
    const question: OpenQuestion<Peer> = {
      ...init,
      own: this.#context.summaries(init.names),
      waiting: new Set(),
      checking: new Map(),
      tally: new AnswerAccumulator(this.#context.self, init.names.length),
      failed: new FailedLinks()
    }
    this.#open.set(question.id, question)
    for (const [peer, rates] of this.#neighbours) {
      if (!seen.informed.has(peer) && this.#forwardTo(question, peer, rates, now)) seen.informed.add(peer)
    }
    this.#answerIfComplete(question)
  }

  /**
   * Forwards the aggregate query to a neighbour and returns true, or records the link as failed and returns
   * false.
   */
  #forwardTo(question: OpenQuestion<Peer>, peer: Peer, rates: LinkRateLimiters, now: number): boolean {
    const { id, names, nonce, hops, endsAt } = question
    const rttMs = this.#context.rttMs(peer) ?? DEFAULT_RTT_MS
    const timeLeftMs = Math.floor(endsAt - now - rttMs - PER_HOP_MARGIN_MS)
    if (hops >= MAX_AGGREGATE_HOPS) this.#recordFailedLink(question, peer, 'too-far')
    else if (timeLeftMs < 1) this.#recordFailedLink(question, peer, 'no-time')
    else if (!rates.sent.take(1, now)) this.#recordFailedLink(question, peer, 'unsent')
    else {
      question.waiting.add(peer)
      this.#send(peer, { type: 'question', id, nonce, names: [...names], hops, timeLeftMs })
      return true
    }
    return false
  }

  #onAnswer(from: Peer, answer: SubtreeAnswer, now: number): void {
    const question = this.#takePending(from, answer.id, now)
    if (question === undefined) return
    const reading = question.tally.parse(this.#context.keyOf(from), answer)
    if (reading === 'bad') {
      this.#rejectInvalidAnswer(question, from, 'bad-answer')
    } else if (reading === 'too-many') {
      // The answers together count too many nodes. This answer's sender is not penalised, because each answer
      // is plausible on its own and any of them may be the inflated one.
      this.drops.add('too-many')
      this.#recordFailedLink(question, from, 'bad')
    } else if (question.tally.reserveSpaceFor(reading) && reading.signed.length > 0) {
      question.checking.set(from, { answer, reading })
      this.#actions.push({ kind: 'check', id: answer.id, from, contributions: answer.contributions })
    } else {
      this.#mergeAnswer(question, answer, reading)
    }
    this.#answerIfComplete(question)
  }

  #onDeclined(from: Peer, id: string, reason: DeclinedReason, now: number): void {
    const question = this.#takePending(from, id, now)
    if (question === undefined) return
    if (reason !== 'counted') this.#recordFailedLink(question, from, 'declined')
    this.#answerIfComplete(question)
  }

  /**
   * Returns the aggregate query if it awaits an answer from `from`, and stops waiting for that answer.
   * Otherwise drops the message.
   */
  #takePending(from: Peer, id: string, now: number): OpenQuestion<Peer> | undefined {
    const question = this.#open.get(id)
    if (question?.waiting.delete(from)) return question
    const seen = this.#seen.get(id)
    const reason =
      seen === undefined ? 'unknown-question' : seen.informed.has(from) ? 'late-answer' : 'unasked-answer'
    this.#rejectMessage(from, reason, now)
    return undefined
  }

  #mergeAnswer({ tally, failed }: OpenQuestion<Peer>, answer: SubtreeAnswer, reading: ParsedAnswer): void {
    const duplicates = tally.merge(reading)
    if (duplicates > 0) this.drops.add('counted-twice', duplicates)
    for (const link of answer.failed) failed.add(link)
    failed.addOmitted(answer.moreFailed)
  }

  #rejectInvalidAnswer(
    question: OpenQuestion<Peer>,
    from: Peer,
    reason: 'bad-answer' | 'bad-signature'
  ): void {
    this.drops.add(reason)
    this.#strike(from, reason)
    this.#recordFailedLink(question, from, 'bad')
  }

  #recordFailedLink({ failed }: OpenQuestion<Peer>, peer: Peer, reason: LinkFailure): void {
    const { self, keyOf } = this.#context
    failed.add({ from: self, to: keyOf(peer), reason })
  }

  /** Answers the aggregate query once no answers or signature checks are pending. */
  #answerIfComplete(question: OpenQuestion<Peer>): void {
    const { id, parent, waiting, checking, tally, failed, own } = question
    if (waiting.size > 0 || checking.size > 0 || !this.#open.delete(id)) return
    const links = failed.linksToUncountedPeers(tally.counted)
    if (parent === undefined) {
      this.#actions.push({ kind: 'answered', id, outcome: this.#buildOutcome(question) })
      return
    }
    const { self, sign } = this.#context
    const ours = {
      peer: self,
      figures: own,
      sign: (statement: Uint8Array) => sign(bytesToSign(id, statement))
    }
    const counted = tally.buildAnswer(ours, links)
    this.#send(parent, { type: 'answer', id, ...counted, failed: links, moreFailed: failed.omittedCount })
  }

  #buildOutcome({ tally, failed, own }: OpenQuestion<Peer>): AggregateOutcome {
    const contributions = [
      { peer: this.#context.self, figures: own },
      ...tally.signedSummaries.map(({ peer, figures }) => ({ peer, figures }))
    ]
    const parts = contributions.map(({ figures }) => figures)
    if (tally.subtotal !== null) parts.push(tally.subtotal.figures)
    return {
      figures: parts.reduce(addSummaryLists),
      nodes: 1 + tally.nodeCount,
      trusted: tally.subtotal?.nodes ?? 0,
      contributions,
      failed: failed.linksToUncountedPeers(tally.counted),
      moreFailed: failed.omittedCount
    }
  }

  #decline(to: Peer, id: string, reason: DeclinedReason): void {
    this.#send(to, { type: 'declined', id, reason })
  }

  #rejectMessage(from: Peer, reason: AggregateDropReason, now: number): void {
    this.drops.add(reason)
    if (this.#neighbours.get(from)?.unwelcome.record(1, now)) this.#strike(from, 'flooding')
  }

  #strike(peer: Peer, reason: AggregateStrikeReason): void {
    this.#actions.push({ kind: 'strike', peer, reason })
  }

  #send(to: Peer, message: AggregateMessage): void {
    this.#actions.push({ kind: 'send', to, message })
  }

  #takeActions(): AggregationAction<Peer>[] {
    const actions = this.#actions
    this.#actions = []
    return actions
  }
}
