/**
 * Types for the engine that runs aggregate queries: its inputs, the actions that it returns, and its reasons
 * for dropping messages.
 */
import type { PeerKey, Random } from '../base/ports.ts'
import type {
  AggregateMessage,
  FailedLink,
  SignedContribution,
  ValueSummary
} from '../wire/aggregate-message.ts'

/** @typeParam Peer - PeerKey in the daemon; a number in tests that run many engines */
export interface AggregationContext<Peer> {
  self: PeerKey
  /** Returns the key that identifies a neighbour in messages. */
  keyOf(peer: Peer): PeerKey
  /** Returns the round-trip time to a neighbour, or null if it has not been measured yet. */
  rttMs(peer: Peer): number | null
  /** Returns this node's current value summary for each of `names`. */
  summaries(names: readonly string[]): ValueSummary[]
  /** Signs with this node's key. The signature is SIGNATURE_BYTES long. */
  sign(bytes: Uint8Array): Uint8Array
  random: Random
}

export interface AggregateQuery {
  /** The value names: 1 to MAX_AGGREGATE_NAMES, without duplicates. */
  names: readonly string[]
  /** The time limit, at most MAX_AGGREGATE_WAIT_MS. */
  timeMs: number
}

/** The value summaries that one node reported. */
export interface NodeSummaries {
  peer: PeerKey
  /** One summary for each value name in the aggregate query. */
  figures: ValueSummary[]
}

/** The result of an aggregate query that this node originated. */
export interface AggregateOutcome {
  /** One summary for each value name in the aggregate query, combined over all nodes. */
  figures: ValueSummary[]
  /** The number of nodes counted, including this one. */
  nodes: number
  /** The number of counted nodes that are known only from other nodes' unsigned subtotals. */
  trusted: number
  /**
   * The individually verified contributions of the counted nodes that are not in `trusted`, this node's own
   * first.
   */
  contributions: NodeSummaries[]
  /**
   * The neighbour connections over which no valid answer arrived, so that nodes behind them may be uncounted.
   * Empty if the result is complete.
   */
  failed: FailedLink[]
  /** The number of failed neighbour connections beyond those listed in `failed`. */
  moreFailed: number
}

export type AggregateStrikeReason = 'bad-answer' | 'bad-signature' | 'flooding'

export type AggregationAction<Peer> =
  | { kind: 'send'; to: Peer; message: AggregateMessage }
  /**
   * Asks the caller to verify signatures, each over `bytesToSign(id, statement)`, and then to call
   * `onSignaturesChecked` with the same `id` and `from`.
   */
  | { kind: 'check'; id: string; from: Peer; contributions: readonly SignedContribution[] }
  | { kind: 'answered'; id: string; outcome: AggregateOutcome }
  /** The peer violated the protocol. The caller closes the link to a peer after three violations. */
  | { kind: 'strike'; peer: Peer; reason: AggregateStrikeReason }

/** The reason why a message or aggregate query was dropped. */
export type AggregateDropReason =
  | 'not-neighbour'
  | 'over-rate'
  | 'busy'
  | 'repeated'
  | 'counted-twice'
  | 'unknown-question'
  | 'unasked-answer'
  | 'late-answer'
  | 'bad-answer'
  | 'bad-signature'
  | 'too-many'
  | 'parent-gone'
  | 'send-failed'
