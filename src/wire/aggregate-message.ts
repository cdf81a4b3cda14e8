import { createHash } from 'node:crypto'
import {
  compareDecimals,
  type Decimal,
  DecimalError,
  formatDecimal,
  MAX_VALUE_DIGITS,
  multiplyDecimal,
  parseDecimal,
  ZERO
} from '../base/decimal.ts'
import type { PeerKey } from '../base/ports.ts'
import { WireError } from './errors.ts'
import { type Bytes, bytesToHex, checkCount, checkedInteger, textFromBytes, textToBytes } from './fields.ts'
import * as form from './form.ts'
import { codecOf, type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/aggregate.js'
import {
  MAX_AGGREGATE_HOPS,
  MAX_AGGREGATE_NAMES,
  MAX_AGGREGATE_WAIT_MS,
  MAX_CONTROL_FRAME_BYTES,
  MAX_FAILED_LINKS,
  MAX_NODE_VALUES,
  MAX_SIGNED_CONTRIBUTIONS,
  MAX_SUBTOTAL_NODES,
  MAX_SUBTOTAL_VALUES,
  MAX_SUM_DIGITS,
  MAX_VALUE_NAME_BYTES,
  MAX_VALUE_SUMMARIES_BYTES,
  QUERY_ID_BYTES,
  SIGNATURE_BYTES
} from './limits.ts'

/** A summary of the values stored under one name, on one node or across many. */
export interface ValueSummary {
  /** The number of values. */
  values: number
  sum: Decimal
  /** The smallest value, or null if there are no values. */
  min: Decimal | null
  max: Decimal | null
}

export interface WireAggregateQuery {
  /**
   * The aggregate query's id: the first 16 bytes of the sha2-256 of its nonce and names, in hex. The receiver
   * computes it; it is not sent.
   */
  id: string
  /** 16 random bytes chosen by the requester. */
  nonce: Uint8Array
  /** 1 to MAX_AGGREGATE_NAMES names. Answers list their value summaries in this order. */
  names: string[]
  /**
   * The number of hops that the aggregate query travelled before it reached this message's sender; 0 if the
   * sender is the requester.
   */
  hops: number
  /** The time that the receiver has to send its answer, counted from the aggregate query's arrival, in ms. */
  timeLeftMs: number
}

/** One node's value summaries for the names in an aggregate query, signed for that query. */
export interface SignedContribution {
  peer: PeerKey
  /** The node's value summaries, as encoded by `encodeValueSummaries`. */
  statement: Uint8Array
  signature: Uint8Array
}

/** The combined value summaries of several nodes. Unsigned, so the reporting node must be trusted. */
export interface Subtotal {
  nodes: number
  /** One summary for each name. */
  figures: ValueSummary[]
}

/**
 * The reason why the nodes behind a link may be missing from the answer. At the remote end: `silent` (timed
 * out), `gone` (disconnected), `declined` (overloaded), `bad` (sent an invalid answer). At the local end,
 * which did not send the aggregate query: `unsent` (rate limit), `too-far` (hop limit), `no-time` (no time
 * left).
 */
export type LinkFailure = (typeof FAILURES)[number]

export interface FailedLink {
  from: PeerKey
  to: PeerKey
  reason: LinkFailure
}

export interface SubtreeAnswer {
  id: string
  contributions: SignedContribution[]
  subtotal: Subtotal | null
  failed: FailedLink[]
  /** The number of failed links not listed in `failed`. */
  moreFailed: number
}

export type AggregateMessage =
  | ({ type: 'question' } & WireAggregateQuery)
  | ({ type: 'answer' } & SubtreeAnswer)
  /** The peer will not answer. `counted`: it has already been counted through another route. */
  | { type: 'declined'; id: string; reason: 'counted' | 'over-rate' | 'busy' }

const STATEMENT_RULES: FrameRules<pb.Statement> = {
  field: 'statement',
  maxBytes: MAX_VALUE_SUMMARIES_BYTES,
  lists: { figures: MAX_AGGREGATE_NAMES }
}

/** The link failures. Each is encoded on the wire as the 1-based position in the list. */
const FAILURES = ['silent', 'gone', 'declined', 'bad', 'unsent', 'too-far', 'no-time'] as const
const REASONS = ['counted', 'over-rate', 'busy'] as const

/**
 * A domain-separation prefix, so that no other signature by the same key is valid for a node's value
 * summaries.
 */
const SIGNED_PREFIX = new TextEncoder().encode('/p2pnode/aggregate/1.0.0\n')

const { queryId: id, peer } = form
const NAME = form.checked(form.text(MAX_VALUE_NAME_BYTES), name => name !== '')
const QUESTION = form.record<Omit<WireAggregateQuery, 'id'>, pb.Question>({
  nonce: form.fixedBytes(QUERY_ID_BYTES),
  names: form.checked(form.list(NAME, MAX_AGGREGATE_NAMES, 1), all => new Set(all).size === all.length),
  hops: form.integer(0, MAX_AGGREGATE_HOPS - 1),
  timeLeftMs: form.integer(1, MAX_AGGREGATE_WAIT_MS)
})
const CONTRIBUTION = form.record<SignedContribution, pb.Contribution>({
  peer,
  statement: form.bytes(MAX_VALUE_SUMMARIES_BYTES),
  signature: form.fixedBytes(SIGNATURE_BYTES)
})
const FAILED = form.record<FailedLink, pb.FailedLink>({ from: peer, to: peer, reason: form.enumOf(FAILURES) })

const MESSAGE = form.oneOf<AggregateMessage, pb.AggregateMessage>({
  question: {
    ...QUESTION,
    fromWire(wire, field) {
      const question = QUESTION.fromWire(wire, field)
      return { id: aggregateQueryId(question.nonce, question.names), ...question }
    }
  },
  answer: form.record(
    {
      id,
      contributions: form.list(CONTRIBUTION, MAX_SIGNED_CONTRIBUTIONS),
      subtotal: {
        toWire: subtotal => (subtotal === null ? undefined : subtotalToWire(subtotal)),
        fromWire: wire => (wire == null ? null : subtotalFromWire(wire)),
        limits: { figures: MAX_AGGREGATE_NAMES }
      },
      failed: form.list(FAILED, MAX_FAILED_LINKS),
      moreFailed: form.uint32
    },
    checkAnswer
  ),
  declined: form.record({ id, reason: form.enumOf(REASONS) })
})

/**
 * @throws WireError `too-long` with the field `frame` if the contributions do not fit; use `answerBytes` to
 * check in advance
 */
export const [encodeAggregateMessage, decodeAggregateMessage] = codecOf(
  pb.AggregateMessage,
  MESSAGE,
  MAX_CONTROL_FRAME_BYTES
)

/** Returns the id of an aggregate query. It hashes the names, so it cannot be reused for other names. */
export function aggregateQueryId(nonce: Uint8Array, names: readonly string[]): string {
  const hash = createHash('sha256').update(nonce)
  for (const name of names) {
    const bytes = NAME.toWire(name, 'names')
    hash.update(Uint8Array.of(bytes.length)).update(bytes)
  }
  return bytesToHex(hash.digest().subarray(0, QUERY_ID_BYTES))
}

/** Returns the bytes that a node signs for its statement (its encoded value summaries). */
export function bytesToSign(id: string, statement: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(SIGNED_PREFIX.length + QUERY_ID_BYTES + statement.length)
  bytes.set(SIGNED_PREFIX)
  bytes.set(form.queryId.toWire(id, 'id'), SIGNED_PREFIX.length)
  bytes.set(statement, SIGNED_PREFIX.length + QUERY_ID_BYTES)
  return bytes
}

export function encodeValueSummaries(figures: readonly ValueSummary[]): Uint8Array {
  checkCount(figures, 'figures', MAX_AGGREGATE_NAMES)
  const wire = { figures: figures.map(summary => summaryToWire(summary, MAX_NODE_VALUES)) }
  return writeFrame(pb.Statement, wire, STATEMENT_RULES)
}

/** Decodes a node's value summaries. The caller must check that there is one value summary for each name. */
export function decodeValueSummaries(bytes: Uint8Array): ValueSummary[] {
  const { figures } = parseFrame(pb.Statement, bytes, STATEMENT_RULES)
  return figures.map(summary => summaryFromWire(summary, MAX_NODE_VALUES))
}

/**
 * Returns an upper bound on a contribution's size in an answer, in bytes. A PeerId's text is longer than its
 * binary form.
 */
export function contributionBytes({ peer, statement }: SignedContribution): number {
  return peer.length + statement.length + SIGNATURE_BYTES + 16
}

/** Returns an upper bound on the size of an answer without its contributions, in bytes. */
export function answerBytes({ subtotal, failed }: Pick<SubtreeAnswer, 'subtotal' | 'failed'>): number {
  const links = failed.reduce((sum, { from, to }) => sum + from.length + to.length + 12, 0)
  const figures = subtotal?.figures.reduce((sum, summary) => sum + summaryBytes(summary), 0) ?? 0
  return 64 + links + figures
}

function summaryBytes({ sum, min, max }: ValueSummary): number {
  const digits = (decimal: Decimal | null): number => (decimal === null ? 0 : formatDecimal(decimal).length)
  return 32 + digits(sum) + digits(min) + digits(max)
}

function checkAnswer({ contributions, subtotal }: SubtreeAnswer): void {
  // An empty answer is invalid, because a node always includes its own contribution or counts itself in the
  // subtotal.
  if (contributions.length === 0 && subtotal === null) {
    throw new WireError({ code: 'out-of-range', field: 'contributions', limit: 1 })
  }
  const peers = new Set(contributions.map(({ peer }) => peer))
  if (peers.size < contributions.length) throw new WireError({ code: 'malformed', field: 'contributions' })
}

function subtotalToWire({ nodes, figures }: Subtotal): pb.Subtotal {
  checkSubtotal({ nodes, figures })
  return { nodes, figures: figures.map(summary => summaryToWire(summary, nodes * MAX_NODE_VALUES)) }
}

function subtotalFromWire(wire: pb.Subtotal): Subtotal {
  const { nodes } = wire
  checkSubtotal(wire)
  return { nodes, figures: wire.figures.map(summary => summaryFromWire(summary, nodes * MAX_NODE_VALUES)) }
}

function checkSubtotal({ nodes, figures }: { nodes: number; figures: readonly unknown[] }): void {
  checkedInteger(nodes, 'nodes', 1, MAX_SUBTOTAL_NODES)
  checkCount(figures, 'figures', MAX_AGGREGATE_NAMES)
}

function summaryToWire(summary: ValueSummary, maxValues: number): pb.Figure {
  checkSummary(summary, maxValues)
  const { values, sum, min, max } = summary
  const text = (decimal: Decimal | null): Bytes =>
    textToBytes(decimal === null || values === 0 ? '' : formatDecimal(decimal), 'figures', MAX_SUM_DIGITS + 2)
  return { values, sum: text(sum), min: text(min), max: text(max) }
}

function summaryFromWire(wire: pb.Figure, maxValues: number): ValueSummary {
  const { values } = wire
  if (values === 0) {
    if (wire.sum.length + wire.min.length + wire.max.length > 0) throw malformedSummaryError()
    return { values: 0, sum: ZERO, min: null, max: null }
  }
  const summary = {
    values,
    sum: decimalFromBytes(wire.sum, MAX_SUM_DIGITS),
    min: decimalFromBytes(wire.min, MAX_VALUE_DIGITS),
    max: decimalFromBytes(wire.max, MAX_VALUE_DIGITS)
  }
  checkSummary(summary, maxValues)
  return summary
}

/** Checks that the count, sum, minimum and maximum are consistent with one another. */
function checkSummary({ values, sum, min, max }: ValueSummary, maxValues: number): void {
  checkedInteger(values, 'values', 0, Math.min(maxValues, MAX_SUBTOTAL_VALUES))
  if (values === 0) {
    if (sum.unscaled !== 0n || min !== null || max !== null) throw malformedSummaryError()
    return
  }
  if (min === null || max === null || compareDecimals(min, max) > 0) throw malformedSummaryError()
  const isLow = compareDecimals(sum, multiplyDecimal(min, values)) < 0
  const isHigh = compareDecimals(sum, multiplyDecimal(max, values)) > 0
  if (isLow || isHigh) throw malformedSummaryError()
}

/** Parses a decimal. Only the shortest form is accepted, so that each number has exactly one encoding. */
function decimalFromBytes(bytes: Uint8Array, maxDigits: number): Decimal {
  const text = textFromBytes(bytes, 'figures', maxDigits + 3)
  try {
    const decimal = parseDecimal(text, maxDigits)
    if (formatDecimal(decimal) === text) return decimal
  } catch (cause) {
    if (!(cause instanceof DecimalError)) throw cause
    if (cause.fault.code === 'too-long') {
      throw new WireError({ code: 'too-long', field: 'figures', limit: cause.fault.limit }, { cause })
    }
  }
  throw malformedSummaryError()
}

function malformedSummaryError(): WireError {
  return new WireError({ code: 'malformed', field: 'figures' })
}
