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
import { type Bytes, bytesToHex, checkCount, integer, textFromBytes, textToBytes } from './fields.ts'
import * as form from './form.ts'
import { codecOf, type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/aggregate.js'
import {
  MAX_CONTROL_FRAME_BYTES,
  MAX_COUNTED_NODES,
  MAX_COUNTED_VALUES,
  MAX_FAILED_LINKS,
  MAX_NODE_VALUES,
  MAX_QUESTION_HOPS,
  MAX_QUESTION_MS,
  MAX_QUESTION_NAMES,
  MAX_SIGNED_NODES,
  MAX_STATEMENT_BYTES,
  MAX_SUM_DIGITS,
  MAX_VALUE_NAME_BYTES,
  QUERY_ID_BYTES,
  SIGNATURE_BYTES
} from './limits.ts'

/** What is known of the values under one name: of one node, or of many. */
export interface ValueSummary {
  /** How many. */
  values: number
  sum: Decimal
  /** Null when there are no values. */
  min: Decimal | null
  max: Decimal | null
}

export interface Question {
  /** First 16 bytes of sha2-256 over nonce and names, hex. Computed by the receiver, not on the wire. */
  id: string
  /** 16 random bytes of the asker. */
  nonce: Uint8Array
  /** 1 to MAX_QUESTION_NAMES. Figures of the answers are in this order. */
  names: string[]
  /** Links made before this one, 0 from the asker. */
  hops: number
  /** For the receiver's answer to leave, from the moment the question comes, ms. */
  timeLeftMs: number
}

/** What one node holds under the names of a question, signed for that question. */
export interface Contribution {
  peer: PeerKey
  /** As `encodeStatement` wrote it. */
  statement: Uint8Array
  signature: Uint8Array
}

/** What several nodes hold together, on the word of the one that says so. */
export interface Subtotal {
  nodes: number
  /** One for each name. */
  figures: ValueSummary[]
}

/**
 * Why the nodes behind a link may be missing. At its far end: `silent` did not answer in time, `gone` broke off,
 * `declined` had too much to do, `bad` sent what cannot be. At its near end, which did not ask: `unsent` over the rate,
 * `too-far` after too many hops, `no-time` was left.
 */
export type LinkFailure = (typeof FAILURES)[number]

export interface FailedLink {
  from: PeerKey
  to: PeerKey
  reason: LinkFailure
}

export interface SubtreeAnswer {
  id: string
  contributions: Contribution[]
  subtotal: Subtotal | null
  failed: FailedLink[]
  /** Failed links that are not named. */
  moreFailed: number
}

export type AggregateMessage =
  | ({ type: 'question' } & Question)
  | ({ type: 'answer' } & SubtreeAnswer)
  /** Nothing comes from there. `counted`: it is in the count already, by another way. */
  | { type: 'declined'; id: string; reason: 'counted' | 'over-rate' | 'busy' }

const STATEMENT_RULES: FrameRules<pb.Statement> = {
  field: 'statement',
  maxBytes: MAX_STATEMENT_BYTES,
  lists: { figures: MAX_QUESTION_NAMES }
}

/** Numbers on the wire: place in the list, from 1. */
const FAILURES = ['silent', 'gone', 'declined', 'bad', 'unsent', 'too-far', 'no-time'] as const
const REASONS = ['counted', 'over-rate', 'busy'] as const

/** What is signed begins with it, so that no other signature of the same key passes for one of a statement. */
const SIGNED_PREFIX = new TextEncoder().encode('/p2pnode/aggregate/1.0.0\n')

const { queryId: id, peer } = form
const NAME = form.checked(form.text(MAX_VALUE_NAME_BYTES), name => name !== '')
const QUESTION = form.record<Omit<Question, 'id'>, pb.Question>({
  nonce: form.fixedBytes(QUERY_ID_BYTES),
  names: form.checked(form.list(NAME, MAX_QUESTION_NAMES, 1), all => new Set(all).size === all.length),
  hops: form.integer(0, MAX_QUESTION_HOPS - 1),
  timeLeftMs: form.integer(1, MAX_QUESTION_MS)
})
const CONTRIBUTION = form.record<Contribution, pb.Contribution>({
  peer,
  statement: form.bytes(MAX_STATEMENT_BYTES),
  signature: form.fixedBytes(SIGNATURE_BYTES)
})
const FAILED = form.record<FailedLink, pb.FailedLink>({ from: peer, to: peer, reason: form.word(FAILURES) })

const MESSAGE = form.oneOf<AggregateMessage, pb.AggregateMessage>({
  question: {
    ...QUESTION,
    fromWire(wire, field) {
      const question = QUESTION.fromWire(wire, field)
      return { id: questionId(question.nonce, question.names), ...question }
    }
  },
  answer: form.record(
    {
      id,
      contributions: form.list(CONTRIBUTION, MAX_SIGNED_NODES),
      subtotal: {
        toWire: subtotal => (subtotal === null ? undefined : subtotalToWire(subtotal)),
        fromWire: wire => (wire == null ? null : subtotalFromWire(wire)),
        limits: { figures: MAX_QUESTION_NAMES }
      },
      failed: form.list(FAILED, MAX_FAILED_LINKS),
      moreFailed: form.uint32
    },
    checkAnswer
  ),
  declined: form.record({ id, reason: form.word(REASONS) })
})

/** @throws WireError `too-long` with the field `frame` for more contributions than fit; `answerBytes` tells before */
export const [encodeAggregateMessage, decodeAggregateMessage] = codecOf(
  pb.AggregateMessage,
  MESSAGE,
  MAX_CONTROL_FRAME_BYTES
)

/** Id of a question: it cannot be given to other names. */
export function questionId(nonce: Uint8Array, names: readonly string[]): string {
  const hash = createHash('sha256').update(nonce)
  for (const name of names) {
    const bytes = NAME.toWire(name, 'names')
    hash.update(Uint8Array.of(bytes.length)).update(bytes)
  }
  return bytesToHex(hash.digest().subarray(0, QUERY_ID_BYTES))
}

/** The bytes over which a node signs its statement. */
export function bytesToSign(id: string, statement: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(SIGNED_PREFIX.length + QUERY_ID_BYTES + statement.length)
  bytes.set(SIGNED_PREFIX)
  bytes.set(form.queryId.toWire(id, 'id'), SIGNED_PREFIX.length)
  bytes.set(statement, SIGNED_PREFIX.length + QUERY_ID_BYTES)
  return bytes
}

export function encodeStatement(figures: readonly ValueSummary[]): Uint8Array {
  checkCount(figures, 'figures', MAX_QUESTION_NAMES)
  const wire = { figures: figures.map(figure => figureToWire(figure, MAX_NODE_VALUES)) }
  return writeFrame(pb.Statement, wire, STATEMENT_RULES)
}

/** Whether there is a figure for each name is for the caller to check. */
export function decodeStatement(bytes: Uint8Array): ValueSummary[] {
  const { figures } = parseFrame(pb.Statement, bytes, STATEMENT_RULES)
  return figures.map(figure => figureFromWire(figure, MAX_NODE_VALUES))
}

/** Bytes that a contribution takes in an answer, at most: the text of a PeerId is longer than its bytes. */
export function contributionBytes({ peer, statement }: Contribution): number {
  return peer.length + statement.length + SIGNATURE_BYTES + 16
}

/** Bytes that the rest of an answer takes, at most. */
export function answerBytes({ subtotal, failed }: Pick<SubtreeAnswer, 'subtotal' | 'failed'>): number {
  const links = failed.reduce((sum, { from, to }) => sum + from.length + to.length + 12, 0)
  const figures = subtotal?.figures.reduce((sum, figure) => sum + figureBytes(figure), 0) ?? 0
  return 64 + links + figures
}

function figureBytes({ sum, min, max }: ValueSummary): number {
  const digits = (decimal: Decimal | null): number => (decimal === null ? 0 : formatDecimal(decimal).length)
  return 32 + digits(sum) + digits(min) + digits(max)
}

function checkAnswer({ contributions, subtotal }: SubtreeAnswer): void {
  // Who answers counts itself.
  if (contributions.length === 0 && subtotal === null) {
    throw new WireError({ code: 'out-of-range', field: 'contributions', limit: 1 })
  }
  const peers = new Set(contributions.map(({ peer }) => peer))
  if (peers.size < contributions.length) throw new WireError({ code: 'malformed', field: 'contributions' })
}

function subtotalToWire({ nodes, figures }: Subtotal): pb.Subtotal {
  checkSubtotal({ nodes, figures })
  return { nodes, figures: figures.map(figure => figureToWire(figure, nodes * MAX_NODE_VALUES)) }
}

function subtotalFromWire(wire: pb.Subtotal): Subtotal {
  const { nodes } = wire
  checkSubtotal(wire)
  return { nodes, figures: wire.figures.map(figure => figureFromWire(figure, nodes * MAX_NODE_VALUES)) }
}

function checkSubtotal({ nodes, figures }: { nodes: number; figures: readonly unknown[] }): void {
  integer(nodes, 'nodes', 1, MAX_COUNTED_NODES)
  checkCount(figures, 'figures', MAX_QUESTION_NAMES)
}

function figureToWire(figure: ValueSummary, maxValues: number): pb.Figure {
  checkFigure(figure, maxValues)
  const { values, sum, min, max } = figure
  const text = (decimal: Decimal | null): Bytes =>
    textToBytes(decimal === null || values === 0 ? '' : formatDecimal(decimal), 'figures', MAX_SUM_DIGITS + 2)
  return { values, sum: text(sum), min: text(min), max: text(max) }
}

function figureFromWire(wire: pb.Figure, maxValues: number): ValueSummary {
  const { values } = wire
  if (values === 0) {
    if (wire.sum.length + wire.min.length + wire.max.length > 0) throw badFigure()
    return { values: 0, sum: ZERO, min: null, max: null }
  }
  const figure = {
    values,
    sum: decimalFromBytes(wire.sum, MAX_SUM_DIGITS),
    min: decimalFromBytes(wire.min, MAX_VALUE_DIGITS),
    max: decimalFromBytes(wire.max, MAX_VALUE_DIGITS)
  }
  checkFigure(figure, maxValues)
  return figure
}

/** Whether there can be values with such a sum, minimum and maximum. */
function checkFigure({ values, sum, min, max }: ValueSummary, maxValues: number): void {
  integer(values, 'values', 0, Math.min(maxValues, MAX_COUNTED_VALUES))
  if (values === 0) {
    if (sum.unscaled !== 0n || min !== null || max !== null) throw badFigure()
    return
  }
  if (min === null || max === null || compareDecimals(min, max) > 0) throw badFigure()
  const isLow = compareDecimals(sum, multiplyDecimal(min, values)) < 0
  const isHigh = compareDecimals(sum, multiplyDecimal(max, values)) > 0
  if (isLow || isHigh) throw badFigure()
}

/** One number, one text: what is not in its shortest form is refused. */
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
  throw badFigure()
}

function badFigure(): WireError {
  return new WireError({ code: 'malformed', field: 'figures' })
}
